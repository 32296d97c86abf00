using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Compiles the C# of all pages. A block is a whole program, members of an agent, or a fragment.</summary>
public sealed partial class CodeTests
{
    /// <summary>The namespaces that no page needs to show.</summary>
    private const string ProjectUsings = """
        System System.Collections.Generic System.IO System.Linq System.Net.Http System.Threading System.Threading.Tasks
        Microsoft.AspNetCore.Builder Microsoft.AspNetCore.Http Microsoft.Extensions.DependencyInjection Microsoft.Extensions.Logging
        Microsoft.Extensions.AI AgentNet
        """;

    /// <summary>What a block gets in addition, unless it is a whole program or shows its own usings.</summary>
    private const string FragmentUsings = """
        AgentNet.Messages AgentNet.People AgentNet.Tenants AgentNet.Testing Akka.Hosting Azure.Core Microsoft.Agents.AI.Workflows Xunit
        MessageHandlerAttribute=AgentNet.MessageHandlerAttribute
        """;

    /// <summary>The variables and types that a fragment may use without declaring them, beside the agents of the template.</summary>
    private const string Surroundings = """
        public static class Given
        {
            public static WebApplicationBuilder builder;
            public static WebApplication app;
            public static IChatClient model, chatClient;
            public static TaskContext context;
            public static AgentNet.Tasks.TaskClient tasks;
            public static AgentNet.Messages.TaskRequest request;
            public static AgentNet.Agents.ConversationClient conversations;
            public static AgentNet.People.InboxClient inbox;
            public static AgentNet.People.PersonTokens tokens;
            public static AgentNet.Testing.TestNetwork network;
            public static Microsoft.Agents.AI.Workflows.Run run;
            public static System.Security.Claims.ClaimsPrincipal User;
            public static IOrderService bank, post;
            public static IMailer mailer;
            public static string id;
            public static decimal amount;
            public static object Questions;
            public static Task RefundAsync() => Task.CompletedTask;
        }

        public interface IMailer { Task SendAsync(string text); }
        public interface IOrderService { ValueTask<Order> ChargeAsync(Order order); ValueTask<string> ShipAsync(Order order); }
        """;

    /// <summary>Types of packages that this project lacks. WebApplicationTests runs the code with the first one.</summary>
    private static readonly string[] Unavailable = ["WebApplicationFactory", "PetabridgeCmdOptions"];

    // Each page is compiled against the same files, which are read once.
    internal static readonly List<MetadataReference> Libraries =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(file => MetadataReference.CreateFromFile(file))];

    // A library of its own, so that a block can declare types of the same names.
    private static readonly MetadataReference Given = Compile(
        "given", OutputKind.DynamicallyLinkedLibrary, Libraries,
        [Import(ProjectUsings), Surroundings, .. ReadCode("src/AgentNet.Templates").Where(code => code.Contains("[Agent("))]).ToMetadataReference();

    private static readonly List<string> Samples = [.. ReadCode("src/samples").Concat(ReadCode("tests/SupportDesk.Tests")).Select(Page.Unindent)];

    public static TheoryData<string> Pages => [.. Page.Paths.Where(path => new Page(path).Blocks("csharp").Any())];

    /// <summary>The build compiles the samples, so a block that quotes one need not be complete.</summary>
    [Theory]
    [MemberData(nameof(Pages))]
    public void The_code_of_a_page_compiles(string page) => new Page(page).Blocks("csharp")
        .Where(code => !Unavailable.Any(code.Contains) && !Samples.Exists(sample => sample.Contains(Page.Unindent(code), StringComparison.Ordinal)))
        .SelectMany(FindErrors).ShouldBeEmpty();

    [Theory]
    [InlineData("await context.DelayAsync(days: 3);")]
    [InlineData("var builder = WebApplication.CreateBuilder(args); builder.AddAgentNet(net => net.AddAgent(chatClient.AsAIAgent()));")]
    public void A_mistake_is_found(string code) => FindErrors(code).ShouldNotBeEmpty();

    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/README.zh-CN.md")]
    public void The_programs_of_the_README_need_only_the_usings_of_a_web_project(string page)
    {
        const string usings = "System System.Linq System.Threading.Tasks Microsoft.AspNetCore.Builder Microsoft.Extensions.DependencyInjection";
        var programs = new Page(page).Blocks("csharp").Where(code => code.Contains("AddAgentNet(")).ToList();

        programs.Count.ShouldBe(2);
        programs.SelectMany(code => Compile("page", OutputKind.ConsoleApplication, Libraries, [Import(usings), code]).GetDiagnostics())
            .Where(found => found.Severity == DiagnosticSeverity.Error).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("builder.AddAgentNet(null);")]
    [InlineData("((Microsoft.Extensions.Hosting.IHostApplicationBuilder)builder).AddAgentNet(default);")]
    [InlineData("await AgentNetClient.JoinAsync(id, null, null);")]
    [InlineData("await AgentNetClient.JoinAsync(id, null, key: id);")]
    public void A_call_without_defaults_is_not_ambiguous(string code) => FindErrors(code).ShouldBeEmpty();

    internal static IEnumerable<string> FindErrors(string code)
    {
        var isMember = code.StartsWith('[');
        var isProgram = code.Contains("CreateBuilder(");
        string[] files =
        [
            Import(isProgram || Using().IsMatch(code) ? ProjectUsings : $"{ProjectUsings} {FragmentUsings}"),
            isProgram ? "" : "global using static Given;",
            isMember ? $"class Reporter {{ {code} }}" : code,
        ];
        return Compile("page", isMember ? OutputKind.DynamicallyLinkedLibrary : OutputKind.ConsoleApplication, [.. Libraries, Given], files)
            .GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error).Select(error => $"{code.Split('\n')[0]} {error}");
    }

    private static CSharpCompilation Compile(string name, OutputKind kind, IEnumerable<MetadataReference> references, IEnumerable<string> files) =>
        CSharpCompilation.Create(name, files.Select(file => CSharpSyntaxTree.ParseText(file)), references, new CSharpCompilationOptions(kind));

    private static string Import(string namespaces) =>
        string.Concat(namespaces.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(name => $"global using {name};"));

    private static IEnumerable<string> ReadCode(string folder) => Directory.GetFiles(RepositoryRoot.Find(folder), "*", SearchOption.AllDirectories)
        .Where(file => Path.GetExtension(file) is ".cs" or ".cshtml").Select(File.ReadAllText);

    [GeneratedRegex(@"^using [\w.]+;", RegexOptions.Multiline)]
    private static partial Regex Using();
}
