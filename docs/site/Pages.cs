using System.Text.RegularExpressions;

namespace AgentNet.Site;

/// <summary>Copies a page and all that it links to. A linked source file or sample becomes a page that shows its code.</summary>
internal sealed partial class Pages(string repository, string target)
{
    private static readonly string[] Pictures = [".png", ".svg"];
    private static readonly string[] SampleFiles = [".cs", ".cshtml", ".csproj", ".mjs", ".py"];

    private readonly HashSet<string> _added = [];

    /// <summary>Adds a file or folder of the repository, and returns its path in the site.</summary>
    public string Add(string path)
    {
        var file = Path.Combine(repository, path);
        if (File.Exists(Path.Combine(file, "README.md"))) return Add($"{path}/README.md");

        var name = NameOf(path);
        if (!_added.Add(name)) return name;

        // docfx reports the link to a missing file, with its page and line.
        if (!Path.Exists(file)) return name;

        if (IsPicture(path)) File.Copy(file, Prepare(target, name));
        else Write(name, IsPage(path) ? Relink(File.ReadAllText(file), path) : ShowCode(path));
        return name;
    }

    public void Write(string name, string text) => File.WriteAllText(Prepare(target, name), text);

    /// <summary>Turns the paths by which XML comments name a page into links.</summary>
    public void LinkManualIn(string folder)
    {
        foreach (var file in Directory.GetFiles(Path.Combine(target, folder), "*.yml"))
            File.WriteAllText(file, PathOfPage().Replace(File.ReadAllText(file), "[$0](~/$0)"));
    }

    /// <summary>llms.txt links to the Markdown of each page.</summary>
    public void CopyMarkdownTo(string site)
    {
        foreach (var name in _added.Where(IsPage)) File.Copy(Path.Combine(target, name), Prepare(site, name));
    }

    /// <summary>Returns the path in the site. Web servers hide folders whose names begin with a dot.</summary>
    public static string NameOf(string path) =>
        path == "README.md" ? "index.md" : path.TrimStart('.') + (IsPage(path) || IsPicture(path) ? "" : ".md");

    /// <summary>Returns the path of a page's link, from the root of the repository.</summary>
    public static string Resolve(string page, string link) =>
        new Uri(new Uri($"http://site/{page}"), link).AbsolutePath.Trim('/');

    private static bool IsPage(string path) => Path.GetExtension(path) == ".md";

    private static bool IsPicture(string path) => Pictures.Contains(Path.GetExtension(path));

    private static string Prepare(string folder, string name)
    {
        var file = Path.Combine(folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        return file;
    }

    private string Relink(string text, string page) => CodeOrLink().Replace(text, found =>
    {
        // The site would guess a language for plain output, and colour some of its words.
        if (found.Groups["plain"] is { Success: true } plain) return found.Value.Insert(plain.Index - found.Index, "text");
        if (found.Groups["file"] is not { Success: true, Value: var link }) return found.Value;

        var folder = Path.GetDirectoryName(Path.Combine(target, NameOf(page)))!;
        var linked = Path.Combine(target, Add(Resolve(page, link)));
        return $"]({Path.GetRelativePath(folder, linked).Replace('\\', '/')}";
    });

    private string ShowCode(string path)
    {
        var source = Path.Combine(repository, path);
        if (File.Exists(source)) return $"# {path}\n\n{Block(source)}";

        var sections = Directory.GetFiles(source, "*", SearchOption.AllDirectories)
            .Where(file => SampleFiles.Contains(Path.GetExtension(file))).Order(StringComparer.Ordinal)
            .Select(file => $"## {Path.GetRelativePath(source, file).Replace('\\', '/')}\n\n{Block(file)}");
        return $"# {path}\n\n{string.Join('\n', sections)}";

        static string Block(string file) => $"`````{Path.GetExtension(file).TrimStart('.')}\n{File.ReadAllText(file)}\n`````\n";
    }

    [GeneratedRegex(@"^ *```(?<plain>\r?\n)?.*?^ *```|\]\((?!\w+:)(?<file>[^)#\s]+)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeOrLink();

    [GeneratedRegex(@"(?<= )docs/[\w./-]+\.md(#[\w-]+)?")]
    private static partial Regex PathOfPage();
}
