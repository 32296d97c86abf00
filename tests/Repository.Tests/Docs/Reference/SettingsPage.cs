using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using AgentNet.Dashboard;
using AgentNet.Gateway;
using AgentNet.Gateway.Connections;
using AgentNet.ReadyAgents;
using AgentNet.ReadyAgents.Models;

namespace AgentNet.Repository.Tests.Docs.Reference;

/// <summary>Generates docs/reference/settings.md from the classes of options: their properties, defaults and doc comments.</summary>
internal static partial class SettingsPage
{
    private static readonly Type[] OnePerPackage =
    [
        typeof(AgentNetOptions), typeof(GatewayOptions), typeof(DashboardOptions), typeof(ReadyAgentsOptions), typeof(ModelAgentOptions),
        typeof(AgentNetHttpClientOptions),
    ];

    private static readonly Type[] WithNamedEntries = [typeof(ModelOptions), typeof(ModelAgentOptions), typeof(ConnectionOptions)];

    // Their defaults come from the program that runs, as their descriptions say.
    private static readonly string[] WithoutFixedDefault = ["AgentNet:Service", "AgentNet:Version"];

    private static readonly Dictionary<Assembly, XDocument> Comments = [];

    public static Markdown Create()
    {
        var sections = (
            from package in OnePerPackage
            from type in package.Assembly.GetExportedTypes().OrderBy(type => type != package).ThenBy(type => type.Name, StringComparer.Ordinal)
            let name = type.GetField("Section")?.GetRawConstantValue()
            where name is not null
            from section in FindSections(WithNamedEntries.Contains(type) ? $"{name}:NAME" : $"{name}", type, FindSummary(type))
            select section).ToList();
        var page = new Markdown()
            .Add("# Settings")
            .Add("""
                [Configuration](configuration.md) explains where settings come from, and how to write durations and lists. `NAME` stands for a name that
                you choose, and `:0` for the first item of a list. `agentnet config show` prints the values that are in effect.
                These defaults hold for a program that names no release. [Later defaults](../releases/defaults.md) change some of them.
                """)
            .Add(string.Join(",\n", sections.Select(section => $"[{section.Path}](#{section.Path.Replace(":", "").ToLowerInvariant()})")));
        foreach (var (path, type, summary) in sections)
        {
            var defaults = Activator.CreateInstance(type);
            page.Add($"## {path}").Add(summary).AddTable(
                ["setting", "default", "meaning"],
                type.GetProperties().Where(property => IsValue(property.PropertyType)).Select(property => RowOf(path, property, defaults)));
        }

        return page;
    }

    private static IEnumerable<(string Path, Type Type, string Summary)> FindSections(string path, Type type, string summary) =>
    [
        (path, type, summary),
        .. from property in type.GetProperties()
           let entry = FindEntryType(property.PropertyType)
           let options = entry ?? property.PropertyType
           where IsOptions(options)
           let about = FindSummary(property) is { Length: > 0 } own ? own : FindSummary(options)
           from section in FindSections($"{path}:{property.Name}{(entry is null ? "" : ":NAME")}", options, about)
           select section,
    ];

    private static string[] RowOf(string path, PropertyInfo property, object? defaults)
    {
        var key = $"{path}:{property.Name}";
        var type = property.PropertyType;
        var meaning = FindSummary(property);
        meaning.ShouldNotBeEmpty($"The setting {key} needs a <summary> at {property.DeclaringType!.Name}.{property.Name}.");
        if (type.IsEnum) meaning += $" One of {string.Join(", ", Enum.GetNames(type).Select(name => $"`{name.ToLowerInvariant()}`"))}.";

        var value = WithoutFixedDefault.Contains(key) ? "" : Format(property.GetValue(defaults));
        var suffix = FindEntryType(type) is not null ? ":NAME" : IsList(type) ? ":0" : "";
        return [$"`{property.Name}{suffix}`", value == "" ? "" : $"`{value}`", meaning];
    }

    private static Type? FindEntryType(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Dictionary<,>) ? type.GenericTypeArguments[1] : null;

    private static bool IsOptions(Type type) => type.IsClass && type.Namespace?.StartsWith(nameof(AgentNet), StringComparison.Ordinal) == true;

    private static bool IsList(Type type) => type.IsAssignableTo(typeof(IEnumerable<object>));

    /// <summary>Other properties are sections, or can be set only in code.</summary>
    private static bool IsValue(Type type) => FindEntryType(type) is { } entry
        ? IsValue(entry)
        : type.IsValueType || type == typeof(string) || type == typeof(Uri) || IsList(type);

    private static string Format(object? value) => value switch
    {
        TimeSpan time when time.Ticks % TimeSpan.TicksPerSecond != 0 => $"{(long)time.TotalMilliseconds}ms",
        TimeSpan time when time.Seconds != 0 || time == TimeSpan.Zero => $"{(long)time.TotalSeconds}s",
        TimeSpan time when time.Minutes != 0 => $"{(long)time.TotalMinutes}m",
        TimeSpan time => time.Hours != 0 ? $"{(long)time.TotalHours}h" : $"{time.Days}d",
        bool or Enum => $"{value}".ToLowerInvariant(),
        string text => text,
        System.Collections.IEnumerable items => string.Join(", ", items.Cast<object>()),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    /// <summary>Reads a summary from the file of doc comments that the compiler writes beside each assembly.</summary>
    private static string FindSummary(MemberInfo member)
    {
        var assembly = member.Module.Assembly;
        if (!Comments.TryGetValue(assembly, out var comments)) Comments[assembly] = comments = XDocument.Load(Path.ChangeExtension(assembly.Location, "xml"));

        var id = member is Type type ? $"T:{type.FullName}" : $"P:{member.DeclaringType!.FullName}.{member.Name}";
        var parts = comments.Descendants("member").FirstOrDefault(comment => (string?)comment.Attribute("name") == id)?.Element("summary")?.Nodes() ?? [];
        var text = string.Concat(parts.Select(part => part switch
        {
            XText plain => plain.Value,
            XElement code => $"`{((string?)code.Attribute("cref"))?.Split('(')[0].Split('.')[^1] ?? code.Value}`",
            _ => "",
        }));
        return Markdown.Escape(Spaces().Replace(text, " ").Trim());
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
