using System.Collections.Concurrent;
using System.Net.Sockets;
using AgentNet.Messages;
using DotNext.Net.Cluster.Consensus.Raft;

namespace AgentNet.Storage.Replication;

/// <summary>The other replicas: sends them requests, and watches which of them answer.</summary>
internal sealed class ReplicaPeers(ReplicaSettings settings, ReplicaTransport transport, ILogger log)
{
    public static readonly TimeSpan TimeToAnswer = TimeSpan.FromSeconds(2);

    // A busy machine may need seconds for a reply, and without connections to a majority the leader resigns.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, ReplicaMember> _seen = [];

    public IEnumerable<ReplicaMember> All => Addresses.Select(Find);

    private IEnumerable<string> Addresses => settings.Members.Where(member => member != settings.Self);

    public static string Silent(IEnumerable<(string Address, ReplicaReply? Reply)> others) =>
        string.Join(", ", others.Where(other => other.Reply is null).Select(other => other.Address)) is { Length: > 0 } silent ? silent : "none";

    /// <summary>Returns what the last request to a replica has shown.</summary>
    public ReplicaMember Find(string address) => _seen.GetValueOrDefault(address) ?? new(address, IsReachable: null, AppliedEntry: null);

    /// <summary>Returns the last entry that each working replica has, or will have once its copy is installed.</summary>
    public IEnumerable<long> FindEntries() =>
        All.Where(other => other is { IsReachable: true, IsFull: false }).Select(other => Math.Max(other.AppliedEntry ?? 0, other.Copy?.Entry ?? 0));

    public async Task<(string Address, ReplicaReply? Reply)[]> AskAllAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(Addresses.Select(async address => (address, await AskAsync(address, new ReplicaRequest(), TimeToAnswer, cancellationToken))));

    /// <summary>Returns null if the other replica does not answer.</summary>
    public async Task<ReplicaReply?> AskAsync(string address, ReplicaRequest request, TimeSpan patience, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(patience);
        try
        {
            await using var connection = await transport.ConnectAsync(address, limit.Token);
            return await connection.AskAsync(request, limit.Token);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    public Task WatchAsync(RaftCluster raft, CancellationToken cancellationToken)
    {
        var election = new EarlyElection(raft);
        return Task.WhenAll(Addresses.Select(address => WatchAsync(address, raft, election, cancellationToken)));
    }

    private async Task WatchAsync(string address, RaftCluster raft, EarlyElection election, CancellationToken cancellationToken)
    {
        while (true)
        {
            var hasAnswered = false;
            try
            {
                await using var connection = await transport.ConnectAsync(address, cancellationToken);
                while (true)
                {
                    using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                    limit.CancelAfter(Patience);
                    var reply = await connection.AskAsync(new ReplicaRequest(), limit.Token);
                    _seen[address] = ReplicaMember.From(address, reply);
                    if (!hasAnswered && !reply.CanFetch) log.LogError("{Problem}", Releases.ExplainTooOld($"The replica at {address}"));
                    hasAnswered = true;
                    await Task.Delay(AskAgainAfter, cancellationToken);
                }
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                _seen[address] = Find(address) with { IsReachable = false };
                await DisconnectAsync(address, raft);

                // A connection may break for many reasons. If the next one is refused, or closed by a proxy, the process has ended.
                if (hasAnswered) continue;
                if (failure is SocketException or IOException) await election.ReplaceAsync(address, cancellationToken);
            }

            await Task.Delay(AskAgainAfter, cancellationToken);
        }
    }

    /// <summary>
    /// Closes DotNext's connections to a replica that does not answer. DotNext gives its requests much time, since some contain much of the log, and it would
    /// wait that long for the vote of a replica that is frozen.
    /// </summary>
    private async Task DisconnectAsync(string address, RaftCluster raft)
    {
        transport.Abort(address);
        try
        {
            // Otherwise the next request would fail too, since DotNext would try it on the closed connection.
            foreach (var member in raft.Members.Where(member => member.IsRemote && ReplicaDisk.Of(member.EndPoint).Address == address)) await member.CancelPendingRequestsAsync();
        }
        catch (ObjectDisposedException)
        {
            // It is no longer a member.
        }
    }
}
