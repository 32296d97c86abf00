using AgentNet.Messages;

namespace AgentNet.Telemetry;

/// <summary>Sends the latest log lines of this node to others that request them.</summary>
internal sealed class LogReader : ReceiveActor
{
    public const string Name = "logs";

    // Below the frame size, see node.conf.
    private const int MaxBytes = 2 << 20;

    public LogReader(RecentLogs logs) => Receive<GetLogLines>(wanted => Sender.Tell(wanted.IsSearch() ? Search(logs, wanted) : Read(logs, wanted.Limit)));

    /// <summary>Returns the newest lines that fit into a message to another node.</summary>
    public static LogLinesFound Read(RecentLogs logs, int limit) => new() { Lines = { TakeNewest(logs.Find(limit)) } };

    private static LogLinesFound Search(RecentLogs logs, GetLogLines wanted)
    {
        var found = wanted.Search(logs.Find(RecentLogs.MaxLines));
        var fitting = TakeNewest(found.Lines).ToList();
        return fitting.Count == found.Lines.Count ? found : new LogLinesFound { IsSearched = true, Lines = { fitting }, CompleteSince = fitting[0].At };
    }

    private static IEnumerable<LogLine> TakeNewest(IEnumerable<LogLine> lines)
    {
        var bytes = 0;
        return lines.Reverse().TakeWhile(line => (bytes += line.CalculateSize()) < MaxBytes).Reverse();
    }
}
