using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Compiles the tests in docs/durable/testing.md with the agents of the template, which that page is about.</summary>
public sealed class TestingGuideTests
{
    private const string Common = """
        global using System; global using System.Threading.Tasks; global using Microsoft.Extensions.Logging;
        global using AgentNet; global using AgentNet.Testing; global using Xunit;
        public interface IMailer { Task SendAsync(string text); }
        """;

    [Fact]
    public void The_tests_of_the_page_compile()
    {
        var template = RepositoryRoot.Find("src/AgentNet.Templates/templates/agentnet");
        string[] agents = [File.ReadAllText(Path.Combine(template, "Shop.cs")), File.ReadAllText(Path.Combine(template, "Mailer.cs"))];

        // WebApplicationTests runs the test of a whole application, which needs another package.
        var tests = new Page("docs/durable/testing.md").Blocks("csharp").Where(code => !code.StartsWith('[') && !code.Contains("WebApplicationFactory")).ToList();
        var classes = tests.Select((code, index) => $"class Test{index} {{ TestNetwork network = null!; async Task RunAsync() {{ {code} }} }}");
        var files = agents.Append(Common).Concat(classes).Select(text => CSharpSyntaxTree.ParseText(text));
        var compilation = CSharpCompilation.Create("page", files, CodeTests.References, new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));

        tests.ShouldNotBeEmpty();
        compilation.GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error).ShouldBeEmpty();
    }
}
