using System.Diagnostics;
using AgentNet.Messages;
using DotNext.Net.Cluster.Consensus.Raft;

namespace AgentNet.Storage.Replication;

/// <summary>Makes a starting replica a member of the store: it joins the other replicas, or forms a new store with them.</summary>
internal sealed class ReplicaJoiner(
    ReplicaSettings settings, ReplicaMembers members, ReplicaFile file, CopyReceiver copy, ReplicaTransport transport, ReplicaPeers peers, ILogger log)
{
    private static readonly TimeSpan AdmissionTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(5);

    private long _loggedAt = Stopwatch.GetTimestamp();

    private bool IsMember => members.Disks.Contains(transport.Disk);

    /// <summary>Deletes the log of a replica, and with it the replica's identity and its list of members.</summary>
    public static void DeleteLog(string folder, ReplicaMembers members)
    {
        File.Delete(Path.Combine(folder, "disk"));
        members.Clear();
        if (Directory.Exists(Path.Combine(folder, "log"))) Directory.Delete(Path.Combine(folder, "log"), recursive: true);
    }

    /// <summary>Waits until there is a store to join, or this replica has formed one. Raft can start then.</summary>
    /// <exception cref="AgentNetException">The folder contains other data than the other replicas have.</exception>
    public async Task FindStoreAsync(CancellationToken cancellationToken)
    {
        while (!IsMember && !await TryFindStoreAsync(cancellationToken)) await Task.Delay(PollInterval, cancellationToken);
    }

    /// <summary>Waits until this replica is a member, and a majority of the replicas has the store and a leader.</summary>
    public async Task JoinAsync(RaftCluster raft, CancellationToken cancellationToken)
    {
        while (!IsMember || members.Disks.Count < settings.Majority || raft.Leader is null)
        {
            await AskToJoinAsync(raft, cancellationToken);
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Finds out whether to join the other replicas, or to form a network with them.</summary>
    private async Task<bool> TryFindStoreAsync(CancellationToken cancellationToken)
    {
        var others = await AskOthersAsync(cancellationToken);
        if (others.FirstOrDefault(other => other.Reply is { } reply && !reply.Members.SequenceEqual(settings.Members)) is { Address: { } different })
        {
            throw new AgentNetException(
                "invalid-setting",
                $"{different} has another list of replicas than this node. All need the same list, in the same order.");
        }

        if (others.FirstOrDefault(other => other.Reply is { IsMember: true }) is { Reply: { } member })
        {
            if (file.HasData && file.Network != member.Network)
            {
                throw new AgentNetException(
                    file.Network is null ? "store-exists" : "store-mismatch",
                    $"The other replicas have a store, and {settings.Folder} contains another one. Move agentnet.db and the folder replica elsewhere, "
                    + "so that this node gets a copy.");
            }

            return true;
        }

        if (others.All(other => other.Reply is not null))
        {
            if (file.HasData && others.FirstOrDefault(other => other.Reply!.HasData) is { Address: { } rival })
            {
                // The other replica refuses this too, if it still gets an answer.
                await Task.Delay(ReplicaPeers.TimeToAnswer, cancellationToken);
                throw new AgentNetException(
                    "store-exists",
                    $"Both this node and {rival} already have a store. Keep the one that you need, "
                    + "and move agentnet.db and the folder replica of the other node elsewhere.");
            }

            if (file.HasData || (settings.Members[0] == settings.Self && !others.Any(other => other.Reply!.HasData)))
            {
                await FormAsync();
                return true;
            }
        }

        LogWait($"Waiting for the first replica, which begins once all have answered. No answer from: {ReplicaPeers.Silent(others)}");
        return false;
    }

    private async Task FormAsync()
    {
        log.LogInformation("This node begins the replicated store{Origin}.", file.HasData ? " with the data that it has" : "");

        // If the folder has a log, it comes from replicas that no longer exist.
        DeleteLog(settings.ReplicaFolder, members);
        transport.Disk = ReplicaDisk.Open(settings.ReplicaFolder, settings.Self);
        await file.FormAsync();
        members.Form(transport.Disk);
    }

    private async Task AskToJoinAsync(RaftCluster raft, CancellationToken cancellationToken)
    {
        var others = await AskOthersAsync(cancellationToken);
        var strangers = others.Where(other => other.Reply is { IsMember: true } reply && file.Network is { } network && reply.Network != network);
        if (strangers.FirstOrDefault() is { Address: { } stranger })
        {
            throw new AgentNetException(
                "store-mismatch",
                $"{stranger} belongs to another cluster than {settings.Folder}. Check the folders and the addresses of the replicas.");
        }

        var lost = members.Disks.Count(disk => others.Any(other => other.Address == disk.Address && other.Reply is { } reply && reply.Disk != disk.Id));
        var isCopying = copy.Progress is not null && others.Count(other => other.Reply is { IsMember: true }) >= settings.Majority;
        if (lost >= settings.Majority)
        {
            LogWait($"{lost} of {settings.Members.Count} replicas have lost their data. To continue with the data of this node, "
                + $"which may lack the last writes, delete the folder {settings.ReplicaFolder} and start the node again.");
        }
        else if (!isCopying)
        {
            LogWait($"Waiting for a majority of the replicas. {members.Disks.Count} of {settings.Members.Count} have the store. "
                + $"No answer from: {ReplicaPeers.Silent(others)}");
        }

        // The leader would answer with another copy.
        if ((IsMember && raft.Leader is not null) || copy.LacksRoom) return;

        // Only the leader does it, and continues if this takes longer. It also takes back a disk that was replaced meanwhile.
        foreach (var other in others.Where(other => other.Reply is { IsMember: true }))
        {
            var request = new ReplicaRequest { Join = $"{transport.Disk}" };
            if (await peers.AskAsync(other.Address, request, AdmissionTimeout, cancellationToken) is { IsDone: true }) return;
        }
    }

    private async Task<(string Address, ReplicaReply? Reply)[]> AskOthersAsync(CancellationToken cancellationToken)
    {
        // An old replica that is only starting is no obstacle: it will refuse the store once this release has raised its format.
        var others = await peers.AskAllAsync(cancellationToken);
        return others.FirstOrDefault(other => other.Reply is { CanFetch: false, IsInNetwork: true }) is { Address: { } old }
            ? throw new AgentNetException("release-too-old", Releases.ExplainTooOld($"The replica at {old}"))
            : others;
    }

    private void LogWait(string reason)
    {
        if (Stopwatch.GetElapsedTime(_loggedAt) < LogInterval) return;
        _loggedAt = Stopwatch.GetTimestamp();
        log.LogInformation("{Reason}", reason);
    }
}
