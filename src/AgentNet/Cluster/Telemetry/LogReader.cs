using AgentNet.Messages;

namespace AgentNet.Telemetry;

/// <summary>Sends the latest log lines of this node to others that request them.</summary>
internal sealed class LogReader : ReceiveActor
{
    public const string Name = "logs";

    // Below the frame size, see node.conf.
    private const int MaxBytes = 2 << 20;

    public LogReader(RecentLogs logs) => Receive<GetLogLines>(wanted => Sender.Tell(Read(logs, wanted.Limit)));

    /// <summary>Returns the newest lines that fit into a message to another node.</summary>
    public static LogLinesFound Read(RecentLogs logs, int limit)
    {
        var bytes = 0;
        return new LogLinesFound { Lines = { logs.Find(limit).Reverse().TakeWhile(line => (bytes += line.CalculateSize()) < MaxBytes).Reverse() } };
    }
}
