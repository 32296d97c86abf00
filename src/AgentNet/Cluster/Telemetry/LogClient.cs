using AgentNet.Common;
using AgentNet.Messages;

namespace AgentNet.Telemetry;

/// <summary>Reads the latest log lines of all nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LogClient([OfNode] ActorSystem system)
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    /// <param name="node">The name of a node; null for all.</param>
    /// <param name="limit">The number of lines of each node, at most 1000.</param>
    /// <returns>The lines, oldest first, and the names of nodes that did not answer.</returns>
    public Task<LogLinesFound> FindAsync(string? node = null, int limit = RecentLogs.MaxLines, CancellationToken cancellationToken = default) =>
        SearchAsync(node, new GetLogLines { MaxMatches = limit }, cancellationToken);

    /// <summary>Has each node search its own lines.</summary>
    internal async Task<LogLinesFound> SearchAsync(string? node, GetLogLines search, CancellationToken cancellationToken)
    {
        var members = Cluster.Get(system).State.Members.Where(member => node is null || NodeId.NameOf(member) == node).ToList();
        if (members.Count == 0) throw new AgentNetException("unknown-member", $"There is no node '{node}'. `agentnet cluster` lists them.");

        var wanted = search.IsSearch() ? new GetLogLines(search) { Limit = RecentLogs.MaxLines } : new GetLogLines { Limit = search.MaxMatches };
        var found = await Task.WhenAll(members.Select(member => AskAsync(member, wanted, cancellationToken)));
        return new LogLinesFound
        {
            Lines = { found.SelectMany(one => one.Lines).OrderBy(line => line.At).ThenBy(line => line.Node, StringComparer.Ordinal).ThenBy(line => line.Number) },
            SilentNodes = { found.SelectMany(one => one.SilentNodes).Order(StringComparer.Ordinal) },
            OutdatedNodes = { found.SelectMany(one => one.OutdatedNodes).Order(StringComparer.Ordinal) },
            CompleteSince = found.Max(one => one.CompleteSince),
        };
    }

    private async Task<LogLinesFound> AskAsync(Member member, GetLogLines wanted, CancellationToken cancellationToken)
    {
        var answer = await system.ActorOn(member, LogReader.Name).AskOrNullAsync<LogLinesFound>(wanted, NodeTimeout, cancellationToken);
        if (answer is null) return new LogLinesFound { SilentNodes = { NodeId.NameOf(member) } };

        return wanted.IsSearch() ? wanted.Complete(answer, NodeId.NameOf(member)) : answer;
    }
}
