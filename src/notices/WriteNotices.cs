using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>A task of the build: lists restored packages with their copyrights, followed by each distinct text of a licence or notice.</summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private readonly List<string> _texts = new List<string>();
    private readonly StringBuilder _notices = new StringBuilder();

    /// <summary>Each package as ID/VERSION, or as its folder.</summary>
    public string[] Packages { get; set; }

    public string[] PackageFolders { get; set; }

    /// <summary>Packages by their ids, with a License that replaces the declared one, or a Note.</summary>
    public ITaskItem[] Additions { get; set; }

    public string LicenseFolder { get; set; }

    public string OutputFile { get; set; }

    public override bool Execute()
    {
        _notices.AppendLine("This part of AkkaAgentNet contains the following works of others. The numbered texts follow the list.");
        foreach (var folder in Packages.Select(FindFolder).Distinct().OrderBy(path => path, StringComparer.Ordinal)) Describe(folder);
        for (var index = 0; index < _texts.Count; index++)
            _notices.AppendLine().AppendLine($"========== Text {index + 1} ==========").AppendLine(_texts[index]);

        File.WriteAllText(OutputFile, _notices.ToString());
        return !Log.HasLoggedErrors;
    }

    private string FindFolder(string package) => Path.GetFullPath(Path.IsPathRooted(package)
        ? package
        : PackageFolders.Select(root => Path.Combine(root, package.ToLowerInvariant())).FirstOrDefault(Directory.Exists)
            ?? throw new DirectoryNotFoundException($"The package {package} is not restored. Run dotnet restore."));

    private void Describe(string folder)
    {
        var fields = XDocument.Load(Directory.GetFiles(folder, "*.nuspec").Single()).Descendants().ToLookup(field => field.Name.LocalName);
        string Read(string name) => fields[name].FirstOrDefault()?.Value.Trim();

        var addition = Additions.FirstOrDefault(item => item.ItemSpec.Equals(Read("id"), StringComparison.OrdinalIgnoreCase));
        var license = string.IsNullOrEmpty(addition?.GetMetadata("License")) ? Read("license") : addition.GetMetadata("License");
        var licenseFile = Path.Combine(LicenseFolder, $"{license}.txt");
        if (!File.Exists(licenseFile))
        {
            Log.LogError(
                "The package {0} has an unknown licence: {1}. If it may be shipped, add its text to {2}, or a PackageNotice to Notices.targets.",
                Read("id"), license ?? "none", LicenseFolder);
            return;
        }

        var ownFiles = Directory.GetFiles(folder).Where(file => Regex.IsMatch(Path.GetFileName(file), "(?i)^(licen[cs]e|copying|notice|third.?party)"));
        var numbers = ownFiles.OrderBy(file => file, StringComparer.Ordinal).Prepend(licenseFile).Select(AddText).Distinct();
        string[] lines =
        {
            Read("copyright") ?? $"Copyright {Read("authors")}",
            Read("projectUrl") ?? fields["repository"].FirstOrDefault()?.Attribute("url")?.Value,
            $"{license}, see text {string.Join(", ", numbers)}",
            addition?.GetMetadata("Note"),
        };
        _notices.AppendLine().AppendLine($"{Read("id")} {Read("version")}");
        foreach (var line in lines.Where(text => !string.IsNullOrEmpty(text))) _notices.AppendLine($"    {line}");
    }

    private int AddText(string file)
    {
        var text = string.Join(Environment.NewLine, File.ReadAllLines(file)).TrimEnd();
        if (!_texts.Contains(text)) _texts.Add(text);
        return _texts.IndexOf(text) + 1;
    }
}
