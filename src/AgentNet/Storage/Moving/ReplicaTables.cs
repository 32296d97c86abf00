using System.Net;
using System.Net.Sockets;
using AgentNet.Security;
using AgentNet.Storage.Replication;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Storage.Moving;

/// <summary>
/// The tables of a replicated store, through the replica of a node that has stopped. Its file alone would not do: it may lack the last writes, and the
/// other replicas could continue without it. So this process runs the replica, and a majority confirms what it reads and writes.
/// </summary>
internal sealed class ReplicaTables(Database database, AgentNetOptions options, ILogger log, CancellationToken cancellationToken)
    : SqliteTables(database.Path)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    private ReplicatedStore? _replicas;
    private ReplicaLock? _lock;

    public override bool TryLock()
    {
        if (!IsReplica) return base.TryLock();
        if (!TryStart("This needs a majority of the replicas. On the machines of the others, run: agentnet move assist")) return false;
        if ((_lock ??= ReplicaLock.TryTake(database, formsNetwork: true)) is null) return false;

        Task.Run(() => database.CatchUpAsync(cancellationToken), cancellationToken).GetAwaiter().GetResult();
        return true;
    }

    public override void Write(IReadOnlyList<Statement> statements)
    {
        if (_replicas is null) base.Write(statements);
        else database.Write(statements);
    }

    /// <summary>Runs the replica until the command on another one has changed the mark and has ended.</summary>
    /// <returns>False if the node of this replica runs.</returns>
    public bool TryAssist()
    {
        var before = Mark;
        if (!TryStart("This replica runs until `agentnet move` has ended on another machine.")) return false;

        // This may be the leader, which the command needs until it has its answer.
        while (Mark == before || Task.Run(() => _replicas!.AreOthersInNetworkAsync(cancellationToken), cancellationToken).GetAwaiter().GetResult())
        {
            cancellationToken.WaitHandle.WaitOne(PollInterval);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return true;
    }

    public override void Dispose()
    {
        _lock?.Dispose();
        if (_replicas is { } replicas) Task.Run(() => replicas.DisposeAsync().AsTask(), CancellationToken.None).GetAwaiter().GetResult();
        base.Dispose();
    }

    private static bool IsListening(ReplicaSettings settings)
    {
        var address = Dns.GetHostAddresses(ReplicaDisk.Split(settings.Self).Host)[0];
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, settings.ListenPort));
            return false;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return true;
        }
    }

    private bool TryStart(string advice)
    {
        if (_replicas is not null) return true;

        var certificate = options.Certificate is null ? null : new NodeCertificate(options, TimeProvider.System, NullLogger<NodeCertificate>.Instance);
        var settings = ReplicaSettings.Read(options, certificate);

        // A replica changes its folder before it listens.
        if (IsListening(settings)) return false;

        log.LogInformation("{Advice}", advice);
        _replicas = new ReplicatedStore(settings, log);
        database.Connect(_replicas, cancellationToken);
        return true;
    }
}
