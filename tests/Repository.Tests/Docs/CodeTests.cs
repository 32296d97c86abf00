using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace AgentNet.Repository.Tests.Docs;

public sealed class CodeTests
{
    private const string Usings = """
        global using System; global using System.Threading.Tasks; global using Microsoft.AspNetCore.Builder; global using Microsoft.Extensions.AI;
        global using System.IO; global using System.Net.Http; global using AgentNet;
        """;

    // Each page is compiled against the same files, which are read once.
    internal static readonly List<MetadataReference> References =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(file => MetadataReference.CreateFromFile(file))];

    /// <summary>A page shows whole programs, methods of agents, and parts of a program.</summary>
    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/README.zh-CN.md")]
    [InlineData("docs/ai/replay.md")]
    [InlineData("docs/durable/retrying.md")]
    [InlineData("docs/durable/durable-code.md")]
    [InlineData("docs/durable/failures.md")]
    [InlineData("docs/durable/questions.md")]
    [InlineData("docs/durable/sagas.md")]
    [InlineData("docs/agents/messages.md")]
    [InlineData("docs/ai/model-agents.md")]
    [InlineData("docs/ai/teams.md")]
    [InlineData("docs/agents/calls.md")]
    [InlineData("docs/ai/chat.md")]
    [InlineData("docs/ai/conversations.md")]
    [InlineData("docs/start/existing-app.md")]
    [InlineData("docs/ai/models.md")]
    [InlineData("docs/durable/outbox.md")]
    [InlineData("docs/secure/sealed-values.md")]
    [InlineData("docs/start/tutorial.md")]
    [InlineData("src/AgentNet/README.md")]
    [InlineData("src/AgentNet.Agents/README.md")]
    [InlineData("src/AgentNet.Cli/README.md")]
    [InlineData("src/AgentNet.Client/README.md")]
    [InlineData("src/AgentNet.Dashboard/README.md")]
    [InlineData("src/AgentNet.Embeddings/README.md")]
    [InlineData("src/AgentNet.EntityFrameworkCore/README.md")]
    [InlineData("src/AgentNet.Gateway/README.md")]
    public void The_code_of_a_page_compiles(string page)
    {
        foreach (var code in new Page(page).Blocks("csharp"))
        {
            var isMethod = code.StartsWith('[');
            var program = isMethod ? $"class Reporter {{ {code} }}"
                : code.Contains("CreateBuilder") ? code
                : !code.Contains("builder.") && code.IndexOf("app.", StringComparison.Ordinal) is >= 0 and var at ? code.Insert(at, "WebApplication app = null!; ")
                : code.IndexOf("builder.", StringComparison.Ordinal) is >= 0 and var first
                    ? code.Insert(first, "var builder = WebApplication.CreateBuilder(); IChatClient model = null!, chatClient = null!; ")
                : code;
            var compilation = CSharpCompilation.Create(
                "page", [CSharpSyntaxTree.ParseText(Usings), CSharpSyntaxTree.ParseText(program)], References,
                new CSharpCompilationOptions(isMethod ? OutputKind.DynamicallyLinkedLibrary : OutputKind.ConsoleApplication));

            compilation.GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error).ShouldBeEmpty();
        }
    }
}
