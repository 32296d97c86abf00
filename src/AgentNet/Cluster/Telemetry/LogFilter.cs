using AgentNet.Messages;

namespace AgentNet.Telemetry;

/// <summary>The conditions of a search in the logs. A line must meet all of them.</summary>
internal static class LogFilter
{
    public static bool IsSearch(this GetLogLines wanted) =>
        wanted is not { Text: "", MinLevel: 0, TraceId: "", TaskId: "", Since: 0, Until: 0 };

    public static bool Matches(this GetLogLines wanted, LogLine line) =>
        line.At >= wanted.Since
        && (wanted.Until == 0 || line.At < wanted.Until)
        && (wanted.MinLevel == 0 || (Enum.TryParse<LogLevel>(line.Level, out var level) && (int)level >= wanted.MinLevel))
        && (wanted.TraceId == "" || line.TraceId == wanted.TraceId)
        && (wanted.TaskId == "" || line.TaskId == wanted.TaskId || line.TaskId.StartsWith($"{wanted.TaskId}.", StringComparison.Ordinal))
        && (line.Text.Contains(wanted.Text, StringComparison.OrdinalIgnoreCase) || line.Source.Contains(wanted.Text, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the newest matching lines, and says if older ones may have been dropped.</summary>
    /// <param name="kept">All lines of one node, the oldest first.</param>
    public static LogLinesFound Search(this GetLogLines wanted, IReadOnlyList<LogLine> kept)
    {
        var found = new LogLinesFound { IsSearched = true, Lines = { kept.Where(wanted.Matches).TakeLast(wanted.MaxMatches) } };
        if (kept is [{ Number: > 1 } oldest, ..] && oldest.At >= wanted.Since && found.Lines.Count < wanted.MaxMatches) found.CompleteSince = oldest.At;
        return found;
    }

    /// <summary>Searches the answer of a node of an earlier release, which ignores the conditions, and whose lines have neither trace nor task.</summary>
    public static LogLinesFound Complete(this GetLogLines wanted, LogLinesFound answer, string node) =>
        answer.IsSearched ? answer
        : wanted is { TraceId: "", TaskId: "" } ? wanted.Search(answer.Lines)
        : new LogLinesFound { OutdatedNodes = { node } };
}
