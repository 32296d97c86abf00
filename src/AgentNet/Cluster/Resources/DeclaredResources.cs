using System.Collections.Concurrent;
using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.State;
using AgentNet.Storage;

namespace AgentNet.Resources;

/// <summary>
/// The resources that nodes declare. Those of a node that has left are kept for <see cref="HealthOptions.ForgetAfter"/>, since it may only be restarting.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DeclaredResources([OfNode] ActorSystem system, AgentNetOptions options, SharedState state) : BackgroundService
{
    // All nodes have this map, and it survives when all of them stop.
    private const string Key = SystemNames.NodeResourcesKey;

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly Cluster _cluster = Cluster.Get(system);
    private readonly ConcurrentDictionary<string, long> _goneSince = [];
    private readonly TaskCompletionSource _anyDeclared = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IReadOnlyDictionary<string, string> _known = new Dictionary<string, string>();

    /// <summary>Returns the resources of each node that has any, including those that have left recently.</summary>
    internal IReadOnlyList<IReadOnlyList<ResourceAmount>> FindAll()
    {
        var members = _cluster.State.Members;
        var names = members.Select(NodeId.NameOf).ToHashSet();
        var away = _known.Where(node => !names.Contains(node.Key)).Select(node => ResourceAmount.ReadAll(node.Value.Split(' ')));
        // The member of a test network has no resources in its role.
        return [.. members.Select(NodeId.ResourcesOf).Concat(away).Append(options.ReadResources()).Where(resources => resources.Count > 0)];
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var watching = WatchAsync(stoppingToken);

        // Most networks have no resources, and their nodes need not wake up for them.
        if (options.ReadResources().Count == 0) await _anyDeclared.Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await UpdateAsync(stoppingToken);
            }
            catch (AgentNetException)
            {
                // The state is not available yet. The next round tries again.
            }

            await Task.Delay(LookInterval, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        // There is no shared state before the node has joined, which may take any time.
        await Retry.WhileAsync(
            () => state.FindAsync(Key, cancellationToken: cancellationToken), failure => failure is AgentNetException, LookInterval, cancellationToken);
        await foreach (var entry in state.WatchAsync(Key, cancellationToken))
        {
            _known = entry?.Names.ToDictionary(name => name, name => entry.Get<string>(name) ?? "") ?? [];
            if (_known.Count > 0) _anyDeclared.TrySetResult();
        }
    }

    /// <summary>Writes what this node declares, and forgets nodes that have been away for too long.</summary>
    private async Task UpdateAsync(CancellationToken cancellationToken)
    {
        var own = string.Join(' ', options.ReadResources());
        if (own != _known.GetValueOrDefault(options.Name, ""))
        {
            if (own == "") await state.DeleteFieldAsync(Key, options.Name, cancellationToken: cancellationToken);
            else await state.SetFieldAsync(Key, options.Name, own, durable: true, cancellationToken: cancellationToken);
        }

        var present = _cluster.State.Members.Select(NodeId.NameOf).ToHashSet();
        foreach (var name in present) _goneSince.TryRemove(name, out _);
        foreach (var name in _known.Keys.Where(name => !present.Contains(name)))
            if (Stopwatch.GetElapsedTime(_goneSince.GetOrAdd(name, Stopwatch.GetTimestamp())) >= options.Health.ForgetAfter)
                await state.DeleteFieldAsync(Key, name, cancellationToken: cancellationToken);
    }
}
