using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Telemetry;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.HostedWorkers;

/// <summary>Shows the hosted workers of all nodes, and what their programs print.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HostedWorkerClient([OfNode] ActorSystem system)
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns the reports of all nodes that have hosted workers in their settings, and the names of nodes that did not answer.</summary>
    public async Task<(IReadOnlyList<HostReport> Hosts, IReadOnlyList<string> SilentNodes)> FindAsync(CancellationToken cancellationToken = default)
    {
        var (hosts, silent) = await AskNodesAsync<HostReport>(new GetHostReport(), cancellationToken);
        return ([.. hosts.Where(host => host.Workers.Count > 0).OrderBy(host => host.NodeName, StringComparer.Ordinal)], silent);
    }

    /// <summary>Returns the last lines that the instances of a worker have printed, the oldest first.</summary>
    /// <param name="limit">The number of lines of each node, at most 1000.</param>
    public async Task<LogLinesFound> ReadOutputAsync(string worker, int limit = RecentLogs.MaxLines, CancellationToken cancellationToken = default)
    {
        var (found, silent) = await AskNodesAsync<LogLinesFound>(new GetWorkerOutput { Worker = worker, Limit = limit }, cancellationToken);
        if (found.TrueForAll(one => one.Lines.Count == 0))
        {
            var (hosts, _) = await FindAsync(cancellationToken);
            var names = hosts.SelectMany(host => host.Workers).Select(one => one.Name).Distinct().ToList();
            if (!names.Contains(worker)) throw Unknown(worker, names);
        }

        return new LogLinesFound
        {
            Lines = { found.SelectMany(one => one.Lines).OrderBy(line => line.At).ThenBy(line => line.Node, StringComparer.Ordinal).ThenBy(line => line.Number) },
            SilentNodes = { silent },
        };
    }

    public static AgentNetException Unknown(string worker, IReadOnlyCollection<string> known) => new(
        "unknown-worker", $"There is no hosted worker '{worker}'{(known.Count == 0 ? ". AgentNet:HostedWorkers has none." : NearestName.Suggest(worker, [.. known]))}");

    private async Task<(List<T> Answers, List<string> SilentNodes)> AskNodesAsync<T>(object question, CancellationToken cancellationToken)
        where T : class
    {
        var answers = await Task.WhenAll(Cluster.Get(system).State.Members.Select(async Task<(T? Answer, string Node)> (member) =>
            (await system.ActorOn(member, HostedWorkerActor.Name).AskOrNullAsync<T>(question, NodeTimeout, cancellationToken), NodeId.NameOf(member))));
        return ([.. answers.Select(one => one.Answer).OfType<T>()], [.. answers.Where(one => one.Answer is null).Select(one => one.Node).Order(StringComparer.Ordinal)]);
    }
}
