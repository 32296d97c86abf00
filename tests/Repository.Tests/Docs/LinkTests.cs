using System.Text.RegularExpressions;

namespace AgentNet.Repository.Tests.Docs;

[Trait("Suite", "Smoke")]
public sealed partial class LinkTests
{
    [Fact]
    public void Every_link_leads_to_a_file_and_its_heading() => (
        from page in Page.Paths.Select(PathOf)
        from link in LinksOf(page)
        where !Exists(link.File, link.Anchor)
        select $"{NameOf(page)}: {NameOf(link.File)}#{link.Anchor}").ShouldBeEmpty();

    [Fact]
    public void Every_page_that_the_code_names_exists() => (
        from file in FindFiles("*.cs", "src")
        from named in NamedPage().Matches(File.ReadAllText(file))
        where !Exists(PathOf(named.Groups["file"].Value), named.Groups["anchor"].Value)
        select $"{NameOf(file)}: {named.Value}").ShouldBeEmpty();

    [Fact]
    public void The_index_has_one_line_for_each_page()
    {
        var index = PathOf("docs/README.md");
        var listed = File.ReadLines(index).Where(line => line.StartsWith("* [", StringComparison.Ordinal))
            .Select(line => Path.GetFullPath(Link().Match(line).Groups["file"].Value, PathOf("docs"))).ToList();

        listed.ShouldBeUnique();
        FindFiles("*.md", "docs").Except([index, .. listed]).Select(NameOf).ShouldBeEmpty("Give each page a line in docs/README.md.");
    }

    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/README.zh-CN.md")]
    public void The_readme_leads_to_the_index(string readme) => LinksOf(PathOf(readme)).ShouldContain((PathOf("docs/README.md"), ""));

    private static string PathOf(string name) => Path.GetFullPath(name, RepositoryRoot.Path);

    private static string NameOf(string path) => Path.GetRelativePath(RepositoryRoot.Path, path).Replace('\\', '/');

    private static IEnumerable<string> FindFiles(string pattern, params string[] folders) => folders
        .SelectMany(folder => Directory.GetFiles(PathOf(folder), pattern, SearchOption.AllDirectories)).Where(file => !file.Contains("node_modules"));

    private static IEnumerable<(string File, string Anchor)> LinksOf(string page) =>
        from link in Link().Matches(ReadText(page))
        let file = link.Groups["file"].Value
        select (file == "" ? page : Path.GetFullPath(file, Path.GetDirectoryName(page)!), link.Groups["anchor"].Value);

    /// <summary>Anchors are made from headings as GitHub does it.</summary>
    private static bool Exists(string file, string anchor) => Path.Exists(file) && (anchor == "" || Heading().Matches(ReadText(file))
        .Any(heading => Punctuation().Replace(heading.Groups["text"].Value, "").Replace(' ', '-').Equals(anchor, StringComparison.OrdinalIgnoreCase)));

    private static string ReadText(string page) => CodeBlock().Replace(File.ReadAllText(page), "");

    [GeneratedRegex(@"\]\((?!\w+:)(?<file>[^)#\s]*)(#(?<anchor>[^)\s]+))?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"(?<![\w/])(?<file>docs/[\w/-]+\.md)(#(?<anchor>[\w-]+))?")]
    private static partial Regex NamedPage();

    [GeneratedRegex("^#+ (?<text>.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex("^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
