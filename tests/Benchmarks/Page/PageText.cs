using System.Text.RegularExpressions;

namespace Benchmarks;

/// <summary>
/// Finds the commands of the page, and replaces their figures. A command is either a line of its own, with its output in the text block below, or a cell in
/// the row "command" of a table, with the figures that it has printed in its column.
/// </summary>
internal static partial class PageText
{
    private const string PageCommand = "page CONNECTION";

    /// <summary>Returns the section with this heading of the second level, or the whole page for null.</summary>
    public static string FindSection(string page, string? heading) => heading is null
        ? page
        : page.Split("\n## ").SelectMany(section => section.Split("\n### ").Prepend(section))
            .FirstOrDefault(section => section.StartsWith($"{heading}\n", StringComparison.Ordinal))
            ?? throw new ArgumentException($"The page has no heading '{heading}'.");

    public static List<string> FindCommands(string page) =>
    [
        .. Output.Matches(page).Concat(Table.Matches(page))
            .OrderBy(match => match.Index).SelectMany(CommandsOf).Where(command => command != PageCommand).Distinct(),
    ];

    /// <param name="machine">Stands below the command that writes the page.</param>
    public static string Fill(string page, IReadOnlyDictionary<string, string> outputs, string machine)
    {
        page = Output.Replace(page, match => $"{match.Groups["kept"]}{string.Join("\n\n", CommandsOf(match).Select(OutputOf))}\n");
        return Table.Replace(page, match => match.Groups["kept"] + FormatRows([.. CommandsOf(match).Select(OutputOf)]));

        string OutputOf(string command) => command == PageCommand ? machine : outputs[command];
    }

    private static IEnumerable<string> CommandsOf(Match match) => match.Groups["command"].Captures.Select(command => command.Value);

    private static string FormatRows(List<string> outputs)
    {
        var columns = outputs.ConvertAll(output => Figure.Matches(output).ToLookup(line => line.Groups["name"].Value, line => line.Groups["value"].Value));
        if (columns.Exists(column => column.Count == 0)) throw new InvalidOperationException("A command of a table has printed no figures.");

        var names = columns.SelectMany(column => column.Select(figure => figure.Key)).Distinct();
        return string.Concat(names.Select(name => $"| {name} |{string.Concat(columns.Select(column => FormatCell(column[name])))}\n"));

        static string FormatCell(IEnumerable<string> values) => values.SingleOrDefault() is { } value ? $" {value} |" : " |";
    }

    [GeneratedRegex(@"(?<kept>(?:^dotnet run -c Release --project tests/Benchmarks -- (?<command>.+)\n)+```\n\n```text\n)(?:(?!```).*\n)*", RegexOptions.Multiline)]
    private static partial Regex Output { get; }

    [GeneratedRegex(@"(?<kept>^\| command \|(?: `(?<command>[^`]+)` \|)+\n)(?:\|.*\n)*", RegexOptions.Multiline)]
    private static partial Regex Table { get; }

    [GeneratedRegex(@"^(?<name>\S.*?)  +(?<value>\S.*)$", RegexOptions.Multiline)]
    private static partial Regex Figure { get; }
}
