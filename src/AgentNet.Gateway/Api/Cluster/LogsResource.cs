using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Cluster;

/// <summary>Log lines of nodes, the oldest first.</summary>
/// <param name="SilentNodes">Nodes that did not answer, so that their lines are missing.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LogsResource(IReadOnlyList<LogLineResource> Lines, IReadOnlyList<string> SilentNodes)
{
    /// <summary>Nodes whose release cannot search by trace or task, so that their lines are missing.</summary>
    public IReadOnlyList<string>? OutdatedNodes { get; init; }

    /// <summary>Set if a search may lack lines before this time, since a node no longer keeps them.</summary>
    public DateTimeOffset? CompleteSince { get; init; }

    internal static LogsResource Of(LogLinesFound found) => new([.. found.Lines.Select(LogLineResource.Of)], found.SilentNodes)
    {
        OutdatedNodes = found.OutdatedNodes.Count == 0 ? null : found.OutdatedNodes,
        CompleteSince = found.CompleteSince.ToTime(),
    };
}

/// <param name="Number">Counts up on each node until it stops.</param>
/// <param name="Source">The class that wrote the line.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LogLineResource(DateTimeOffset? At, string Node, long Number, string Level, string Source, string Text)
{
    public string? TraceId { get; init; }

    /// <summary>The task that the line names, or whose code wrote it.</summary>
    public string? TaskId { get; init; }

    internal static LogLineResource Of(LogLine line) => new(line.At.ToTime(), line.Node, line.Number, line.Level.ToLowerInvariant(), line.Source, line.Text)
    {
        TraceId = line.TraceId.OrNull(),
        TaskId = line.TaskId.OrNull(),
    };
}
