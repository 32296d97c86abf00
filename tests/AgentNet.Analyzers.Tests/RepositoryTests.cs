using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace AgentNet.Analyzers.Tests;

/// <summary>Runs the analyzer over the samples and the manual. The projects of this repository are built without it, which saves time.</summary>
public sealed partial class RepositoryTests
{
    [Fact]
    public async Task The_samples_get_no_finding()
    {
        // TestedOrder has a mistake on purpose.
        var samples = Directory.GetDirectories(RepositoryRoot.Find("src/samples"), "*", SearchOption.AllDirectories)
            .Where(folder => Path.GetFileName(folder) != "TestedOrder")
            .Select(folder => FilesOf(folder).ToDictionary(file => file, File.ReadAllText))
            .Where(files => files.Values.Any(text => text.Contains("TaskContext"))).ToList();

        samples.ShouldNotBeEmpty();
        foreach (var files in samples)
        {
            var program = files.Select(file => CSharpSyntaxTree.ParseText(file.Value, path: file.Key));
            (await Code.AnalyzeAsync(program, OutputKind.ConsoleApplication)).ShouldBeEmpty();
        }
    }

    [Fact]
    public async Task Each_rule_has_a_section_whose_example_it_reports()
    {
        var sections = Section().Matches(await File.ReadAllTextAsync(RepositoryRoot.Find("docs/durable/analyzer.md")));

        sections.Select(section => section.Groups["id"].Value).ShouldBe(new DurableCodeAnalyzer().SupportedDiagnostics.Select(rule => rule.Id));
        foreach (Match section in sections)
        {
            var example = $"class Shop {{ {section.Groups["code"].Value} }}";
            var marked = example.Split('\n').Index().Where(line => line.Item.Contains($"// {section.Groups["id"]}")).Select(line => line.Index);

            var findings = await Code.AnalyzeAsync([CSharpSyntaxTree.ParseText(example)]);

            findings.Select(finding => finding.Id).ShouldBe([section.Groups["id"].Value]);
            findings.Select(finding => finding.Location.GetLineSpan().StartLinePosition.Line).ShouldBe(marked);
        }
    }

    [Fact]
    public void No_rule_breaks_a_build_that_treats_warnings_as_errors()
    {
        var rules = new DurableCodeAnalyzer().SupportedDiagnostics;

        rules.ShouldAllBe(rule => rule.DefaultSeverity == DiagnosticSeverity.Info);

        // Projects from a released template make this whole category a warning.
        rules.Where(rule => rule.Category == "AgentNet").Select(rule => rule.Id).ShouldBe(["AGN001", "AGN002", "AGN003", "AGN004", "AGN005", "AGN006"]);
    }

    /// <summary>The samples of guides also link the files that lie beside their folders.</summary>
    private static IEnumerable<string> FilesOf(string sample) => Directory.GetParent(sample) is { Name: "Guides" } guides
        ? Directory.GetFiles(sample, "*.cs").Concat(Directory.GetFiles(guides.FullName, "*.cs"))
        : Directory.GetFiles(sample, "*.cs");

    [GeneratedRegex(@"^## (?<id>AGN\d+):.*?^```csharp\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Section();
}
