using System.Net.Sockets;
using AgentNet.Storage;
using Akka.Remote;

namespace AgentNet.Joining;

/// <summary>
/// Removes a node at once if its process has ended, since nothing of it can still run. That needs two signs: its <see cref="ProcessLock"/> is free, and
/// its port is closed. A restart of the database gives only the first one, and a firewall only the second. A sidecar that restarts gives both,
/// so a node that has one is left to the <see cref="NodeRemover"/>.
/// </summary>
internal sealed class CrashWatcher : ReceiveActor
{
    // The connections and locks of a process do not all close at the same moment.
    private const int Checks = 5;
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    // Windows tries a closed port again for 2 s, before it reports it.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly HashSet<UniqueAddress> _suspects = [];
    private readonly ProcessLock _locks;
    private readonly NodeStore _nodes;

    public CrashWatcher(ProcessLock locks, NodeStore nodes, ILogger<CrashWatcher> logger)
    {
        (_locks, _nodes) = (locks, nodes);

        // Akka.NET connects again every second, so a check that the store could not answer is repeated.
        Receive<DisassociatedEvent>(closed => Suspect(closed.RemoteAddress));
        Receive<AssociationErrorEvent>(failed => Suspect(failed.RemoteAddress));
        Receive<Checked>(result =>
        {
            _suspects.Remove(result.Node);
            if (!result.IsRemoved || FindMember(result.Node.Address) is not { } member || member.UniqueAddress != result.Node) return;

            logger.LogWarning("The process of {Node} has ended without leaving the cluster.", NodeId.NameOf(member));
            _cluster.Down(member.Address);

            // The leader removes only members that are unreachable, and missing heartbeats would take seconds to show that.
            Context.System.EventStream.Publish(new QuarantinedEvent(member.Address, result.Node.Uid));
        });
    }

    /// <summary>Whether nothing listens at an address. A proxy, such as that of Docker, accepts the connection and then closes it.</summary>
    public static async Task<bool> IsClosedAsync(string host, int port, TimeSpan timeout)
    {
        using var time = new CancellationTokenSource(timeout);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(host, port, time.Token);
            return await socket.ReceiveAsync(new byte[1], time.Token) == 0;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            return error is SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.ConnectionReset };
        }
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
    }

    private void Suspect(Address address)
    {
        if (FindMember(address) is not { UniqueAddress: var node } || !_suspects.Add(node)) return;

        Task.Run(() => TryRemoveAsync(node)).PipeTo(Self, success: isRemoved => new Checked(node, isRemoved), failure: _ => new Checked(node, false));
    }

    // Members that are still joining have no lock.
    private Member? FindMember(Address address) => _cluster.State.Members.FirstOrDefault(member =>
        member.Address.Equals(address) && member.Status == MemberStatus.Up);

    private async Task<bool> TryRemoveAsync(UniqueAddress node)
    {
        for (var check = 1; await _locks.IsHeldAsync(node, CancellationToken.None); check++)
        {
            if (check == Checks) return false;
            await Task.Delay(CheckInterval);
        }

        return !await _nodes.HasSidecarAsync(NodeId.Of(node))
            && await IsClosedAsync(node.Address.Host!, node.Address.Port!.Value, ConnectTimeout)
            && await _nodes.TryRemoveAsync(NodeId.Of(_cluster.SelfUniqueAddress), [NodeId.Of(node)]);
    }

    private sealed record Checked(UniqueAddress Node, bool IsRemoved);
}
