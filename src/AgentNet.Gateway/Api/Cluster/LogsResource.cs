using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Cluster;

/// <summary>Log lines of nodes, the oldest first.</summary>
/// <param name="SilentNodes">Nodes that did not answer, so that their lines are missing.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LogsResource(IReadOnlyList<LogLineResource> Lines, IReadOnlyList<string> SilentNodes)
{
    internal static LogsResource Of(LogLinesFound found) =>
        new([.. found.Lines.Select(line => new LogLineResource(line.At.ToTime(), line.Node, line.Number, line.Level.ToLowerInvariant(), line.Source, line.Text))], found.SilentNodes);
}

/// <param name="Number">Counts up on each node until it stops.</param>
/// <param name="Source">The class that wrote the line.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LogLineResource(DateTimeOffset? At, string Node, long Number, string Level, string Source, string Text);
