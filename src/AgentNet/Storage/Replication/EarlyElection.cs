using System.Reflection;
using DotNext.Net.Cluster.Consensus.Raft;

namespace AgentNet.Storage.Replication;

/// <summary>
/// Replaces a leader whose process has ended, without the seconds of patience that a busy leader needs. Only a timeout changes, so the rules of Raft
/// still decide: a replica that reaches the leader keeps its timeout, and votes for no other.
/// </summary>
internal sealed class EarlyElection(RaftCluster raft)
{
    // Votes may be split, or the other replica may not have noticed yet. After the last round, the usual timeout applies.
    private const int Rounds = 3;

    private static readonly TimeSpan RoundLength = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(10);

    // DotNext takes the timeout from its options once, and has no method that begins an election. Its version is fixed in Directory.Packages.props.
    private readonly FieldInfo _timeout = typeof(RaftCluster<RaftClusterMember>).GetField("electionTimeout", BindingFlags.Instance | BindingFlags.NonPublic)
        ?? throw new MissingFieldException(nameof(RaftCluster), "electionTimeout");

    private readonly TimeSpan _usualTimeout = raft.ElectionTimeout;

    /// <summary>Does nothing unless the replica at this address is the leader.</summary>
    public async Task ReplaceAsync(string address, CancellationToken cancellationToken)
    {
        var term = raft.AuditTrail.Term;
        if (raft.Leader is not { IsRemote: true } leader || ReplicaDisk.Of(leader.EndPoint).Address != address) return;

        for (var round = 0; round < Rounds && !HasSuccessor(); round++)
        {
            await SetTimeoutAsync(TimeSpan.FromMilliseconds(Random.Shared.Next(150, 450)), cancellationToken);
            for (var waited = TimeSpan.Zero; waited < RoundLength && !HasSuccessor(); waited += LookAgainAfter)
                await Task.Delay(LookAgainAfter, cancellationToken);
        }

        await SetTimeoutAsync(_usualTimeout, cancellationToken);

        bool HasSuccessor() => raft.AuditTrail.Term > term && raft.Leader is not null;
    }

    private async Task SetTimeoutAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        _timeout.SetValue(raft, (int)timeout.TotalMilliseconds);

        // A replica reads the timeout when it becomes a follower.
        if (raft.Leader is not { IsRemote: false } && await raft.EnableStandbyModeAsync(cancellationToken)) await raft.RevertToNormalModeAsync(cancellationToken);
    }
}
