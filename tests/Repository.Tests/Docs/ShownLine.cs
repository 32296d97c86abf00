using System.Text.RegularExpressions;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Compares a line of output in a guide with the printed line. Numbers count, and "..." stands for any text.</summary>
internal static partial class ShownLine
{
    public static bool Matches(string shown, string printed) =>
        Regex.IsMatch(Normalize(printed), $"^{string.Join(".*", Normalize(shown).Split("...").Select(Regex.Escape))}$");

    /// <summary>Returns the first line that the output lacks in this order, or null.</summary>
    public static string? FindMissing(string[] shown, string output)
    {
        var found = 0;
        foreach (var printed in output.Split('\n'))
        {
            if (found < shown.Length && Matches(shown[found], printed)) found++;
        }

        return shown.ElementAtOrDefault(found);
    }

    private static string Normalize(string line) => Varying().Replace(Blanks().Replace(line, " "), "#").Trim();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();

    // Ids, dates, times of day, durations and process ids.
    [GeneratedRegex(@"\b[0-9a-f]{32}\b|\d{4}-\d\d-\d\d|\d\d:\d\d(:\d\d(\.\d+)?)?|\b\d+([.,]\d+)? m?s\b|(?<=[Pp]rocess )\d+")]
    private static partial Regex Varying();
}
