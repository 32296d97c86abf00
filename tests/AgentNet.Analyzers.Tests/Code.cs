using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AgentNet.Analyzers.Fixes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace AgentNet.Analyzers.Tests;

/// <summary>Analyzes statements of an agent's method. The code that a rule must report stands between « and ».</summary>
internal static partial class Code
{
    private const string Usings = """
        global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq; global using System.Net.Http;
        global using System.Text.Json.Serialization; global using System.Threading; global using System.Threading.Tasks; global using AgentNet;
        global using Microsoft.AspNetCore.Builder; global using Microsoft.Extensions.DependencyInjection; global using Microsoft.Extensions.Hosting;
        global using Microsoft.AspNetCore.Http; global using Microsoft.Extensions.Configuration; global using Microsoft.Extensions.Logging;
        global using System.Net.Http.Json; global using Microsoft.AspNetCore.Hosting;
        """;

    // All tests derive from this compilation, so the libraries are read once.
    private static readonly CSharpCompilation Libraries = CSharpCompilation.Create(
        "Agents",
        [CSharpSyntaxTree.ParseText(Usings)],
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => Library().IsMatch(Path.GetFileName(file))).Select(file => MetadataReference.CreateFromFile(file)),
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));

    private static readonly Lazy<Project> EmptyProject = new(() => new AdhocWorkspace().AddProject("Agents", LanguageNames.CSharp)
        .WithCompilationOptions(Libraries.Options).AddMetadataReferences(Libraries.References).AddDocument("Usings.cs", Usings).Project);

    /// <summary>Checks that the analyzer reports the marked code with this rule, and nothing else.</summary>
    /// <param name="members">Further members of the agent.</param>
    /// <param name="otherFile">Another file of the project.</param>
    public static async Task<ImmutableArray<Diagnostic>> CheckAsync(string rule, string statements, string members = "", string otherFile = "")
    {
        var marked = InAgent(statements, members);
        var text = Unmark(marked);
        var findings = await AnalyzeAsync([CSharpSyntaxTree.ParseText(text), CSharpSyntaxTree.ParseText(otherFile)]);

        findings.Where(finding => finding.Id != rule).ShouldBeEmpty();
        foreach (var span in findings.Select(finding => finding.Location.SourceSpan).OrderByDescending(span => span.Start))
            text = text.Insert(span.End, "»").Insert(span.Start, "«");
        text.ShouldBe(marked);
        return findings;
    }

    /// <summary>Returns the findings in files that must compile.</summary>
    public static async Task<ImmutableArray<Diagnostic>> AnalyzeAsync(IEnumerable<SyntaxTree> files, OutputKind kind = OutputKind.DynamicallyLinkedLibrary) =>
        await AnalyzeAsync(Libraries.WithOptions(Libraries.Options.WithOutputKind(kind)).AddSyntaxTrees(files));

    /// <summary>Applies the fix of the only finding. Returns all files, which must then have no finding, or null if no fix is offered.</summary>
    public static async Task<string?> FixAsync(string statements, string otherFile = "")
    {
        var document = EmptyProject.Value.AddDocument("Other.cs", otherFile).Project.AddDocument("Shop.cs", InAgent(statements, members: ""));
        var finding = (await AnalyzeAsync((await document.Project.GetCompilationAsync())!)).ShouldHaveSingleItem();
        var fixes = new List<CodeAction>();
        await new DurableCodeFixes().RegisterCodeFixesAsync(new CodeFixContext(document, finding, (fix, _) => fixes.Add(fix), default));
        if (fixes.Count == 0) return null;

        var change = (await fixes.Single().GetOperationsAsync(default)).OfType<ApplyChangesOperation>().Single();
        var corrected = (await change.ChangedSolution.Projects.Single().GetCompilationAsync())!;
        (await AnalyzeAsync(corrected)).ShouldBeEmpty();
        return string.Concat(corrected.SyntaxTrees.Skip(1));
    }

    public static string Unmark(string marked) => marked.Replace("«", "").Replace("»", "");

    private static async Task<ImmutableArray<Diagnostic>> AnalyzeAsync(Compilation compilation)
    {
        var all = await compilation.WithAnalyzers([new DurableCodeAnalyzer()]).GetAllDiagnosticsAsync();

        // AD0001 says that an analyzer has thrown an exception.
        all.Where(found => found.Severity == DiagnosticSeverity.Error || found.Id == "AD0001").ShouldBeEmpty();
        return [.. all.Where(found => found.Id.StartsWith("AGN", StringComparison.Ordinal))];
    }

    private static string InAgent(string statements, string members) => $$"""
        class Shop(TimeProvider clock, HttpClient http)
        {
            [Capability("run")]
            public async Task RunAsync(string id, string[] people, TaskContext context)
            {
                {{statements}}
            }

            static readonly TimeSpan Day = TimeSpan.FromDays(1);
            static Task<int> Send(object what) => Task.FromResult(1);
            static void Log(object what) { }
            record Bill(string Id, DateTime At);
            {{members}}
        }
        """;

    [GeneratedRegex(
        @"^(System\.|netstandard|AgentNet(\.(Rules|Agents|Gateway|Models|Entity\w+))?\.dll|"
        + @"Akka|Google\.Protobuf|Microsoft\.(AspNetCore|Extensions|Agents|Entity|Net\.))")]
    private static partial Regex Library();
}
