using AgentNet.Messages;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace AgentNet.Storage.Replication;

/// <summary>
/// A store that three or five nodes keep together, each with a copy of all data. An acknowledged write survives as long as a majority of their disks does.
/// Writes are the entries of a log, which DotNext replicates by Raft, and each node applies them to its own SQLite file.
/// </summary>
internal sealed class ReplicatedStore(ReplicaSettings settings, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TimeoutWithoutMajority = TimeSpan.FromSeconds(2);

    /// <summary>A request may carry much of the log.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan DiskPollInterval = TimeSpan.FromMilliseconds(300);

    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private ReplicaMembers? _members;
    private ReplicaFile? _file;
    private CopyReceiver? _copy;
    private CopySender? _copies;
    private ReplicaTransport? _transport;
    private ReplicaPeers? _peers;
    private ReplicaServer? _server;
    private ReplicaLog? _entries;
    private RaftCluster? _raft;
    private WriteSender? _sender;
    private ReadBarrier? _barrier;
    private ReplicaHealth? _health;

    // After one call has waited in vain, the next ones give up sooner, so that a node without the others can stop.
    private volatile bool _hasNoMajority;

    public ReplicaStatus Status => new(
        _raft?.AuditTrail.Term ?? 0,
        _raft?.Leader is { } leader ? ReplicaDisk.Of(leader.EndPoint).Address : null,
        _raft?.Leader is { IsRemote: false },
        _entries?.LastEntryIndex ?? 0,
        _entries?.LastCommittedEntryIndex ?? 0,
        _entries?.LastAppliedIndex ?? 0,
        [.. settings.Members.Select(FindMember)]);

    /// <inheritdoc cref="ReplicaHealth.Ended"/>
    public Task<string> Ended => _health!.Ended;

    /// <inheritdoc cref="ReplicaHealth.Problem"/>
    public string? Problem => _health?.Problem;

    public DataDisk Disk { get; } = new(settings.Folder);

    /// <summary>Whether this node is in a network, which <see cref="AreOthersInNetworkAsync"/> tells the other nodes.</summary>
    public bool IsInNetwork { get; set; }

    private TimeSpan CurrentTimeout => _hasNoMajority || Problem is not null ? TimeoutWithoutMajority : AnswerTimeout;

    /// <summary>Returns once a majority of the replicas has the store and this one has caught up. Logs every few seconds what it waits for.</summary>
    /// <exception cref="AgentNetException">The folder contains other data than the other replicas have.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (settings.Members.Count is not (3 or 5) || settings.Members.Distinct().Count() < settings.Members.Count || !settings.Members.Contains(settings.Self))
        {
            throw new AgentNetException(
                "invalid-setting",
                $"A replicated store needs three or five nodes, each with its own address. {settings.Self} must be one of them, "
                + $"and the list is: {string.Join(", ", settings.Members)}.");
        }

        Directory.CreateDirectory(settings.ReplicaFolder);
        _copy = new CopyReceiver(settings.ReplicaFolder, Disk, (address, stop) => _transport!.ConnectAsync(address, stop), log);

        // Part of a copy is worth keeping only if it leaves the node enough space to start.
        if (Disk.FindProblem(2 * ReplicaFile.MaxLog) is not null) await _copy.DiscardAsync();
        await WaitForSpaceAsync(cancellationToken);
        _members = new ReplicaMembers(settings.ReplicaFolder);
        _file = new ReplicaFile(settings.Folder, Disk, _copy, _members, log) { FindOtherEntries = () => _peers!.FindEntries() };

        // The log continues the file. A replica that has lost it must not vote as if it still had what it acknowledged.
        if (_file.Network is null) ReplicaJoiner.DeleteLog(settings.ReplicaFolder, _members);

        var disk = ReplicaDisk.Open(settings.ReplicaFolder, settings.Self);
        if (_members.Disks.FirstOrDefault(member => member.Id == disk.Id && member != disk) is { Address: var former })
        {
            throw new AgentNetException(
                "invalid-setting",
                $"The replica in {settings.Folder} had the address {former}, and the others know it by that. Use the same address again, "
                + "preferably a name.");
        }

        _transport = new ReplicaTransport(disk, settings.ListenPort, settings.Certificate, (connection, stop) => _server!.ServeAsync(connection, stop), log);
        _peers = new ReplicaPeers(settings, _transport, log);
        _copies = new CopySender(settings.Self, _file, Disk);
        _server = new ReplicaServer(settings, Disk, _members, _file, _copy, _copies, _transport, _peers, () => IsInNetwork, log);
        await _transport.ListenAsync();

        var joiner = new ReplicaJoiner(settings, _members, _file, _copy, _transport, _peers, log);
        await joiner.FindStoreAsync(cancellationToken);
        await StartRaftAsync(cancellationToken);
        await joiner.JoinAsync(_raft!, cancellationToken);
        await _barrier!.WaitAsync().WaitAsync(cancellationToken);
        _file.IsInUse = true;
        log.LogInformation("The replica at {Address} has caught up.", settings.Self);
    }

    /// <inheritdoc cref="Database.WriteAsync"/>
    public async Task<int> WriteAsync(IReadOnlyList<Statement> statements, CancellationToken cancellationToken)
    {
        if (statements.Count == 0) return 0;

        if (Problem is { } problem) throw new ReplicaException(problem);
        try
        {
            var result = await _sender!.WriteAsync(statements, CurrentTimeout, cancellationToken);
            _hasNoMajority = false;
            return result.Error switch
            {
                0 => result.Changed,
                raw.SQLITE_BUSY => throw new ReplicaException(result.Message),
                _ => throw new SqliteException(result.Message, result.Error, result.ExtendedError),
            };
        }
        catch (TimeoutException)
        {
            throw await ExplainAsync();
        }
    }

    /// <summary>Returns once this node's file has everything that was acknowledged anywhere before the call.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A replica that can store nothing more never catches up.
            var caughtUp = _barrier!.WaitAsync();
            if (await Task.WhenAny(caughtUp, Ended).WaitAsync(CurrentTimeout, cancellationToken) != caughtUp) throw new ReplicaException(await Ended);

            await caughtUp;
            _hasNoMajority = false;
        }
        catch (TimeoutException)
        {
            throw await ExplainAsync();
        }
        catch (OperationCanceledException stopped) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ReplicaException("The node stops.", stopped);
        }
    }

    /// <summary>Asks all other replicas whether their <see cref="IsInNetwork"/> is true. Those that do not answer count as no.</summary>
    public async Task<bool> AreOthersInNetworkAsync(CancellationToken cancellationToken) =>
        (await _peers!.AskAllAsync(cancellationToken)).Any(other => other.Reply is { IsInNetwork: true });

    public async Task<bool> AnswersAsync(string address, CancellationToken cancellationToken) =>
        await _peers!.AskAsync(address, new ReplicaRequest(), ReplicaPeers.TimeToAnswer, cancellationToken) is not null;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (_barrier is not null) await _barrier.DisposeAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_transport is not null) await _transport.DisposeAsync();
        if (_raft is not null) await _raft.DisposeAsync();
        if (_entries is not null) await _entries.DisposeAsync();
        if (_copy is not null) await _copy.DisposeAsync();
        _file?.Dispose();
    }

    private ReplicaMember FindMember(string address) =>
        _server is null ? new(address, IsReachable: null, AppliedEntry: null)
        : address == settings.Self ? ReplicaMember.From(address, _server.Describe())
        : _peers!.Find(address);

    /// <summary>Waits until the log can grow to its full size, so that the node does not end again soon.</summary>
    private async Task WaitForSpaceAsync(CancellationToken cancellationToken)
    {
        if (Disk.FindProblem(2 * ReplicaFile.MaxLog) is not { } problem) return;

        log.LogError("The node waits before it joins the others. {Problem}", problem);
        while (Disk.FindProblem(2 * ReplicaFile.MaxLog) is not null) await Task.Delay(DiskPollInterval, cancellationToken);
    }

    private async Task StartRaftAsync(CancellationToken cancellationToken)
    {
        try
        {
            // The log is initialized first. Otherwise members could change between the moment when DotNext reads them and the moment when it expects changes.
            _entries = new ReplicaLog(
                new WriteAheadLog.Options
                {
                    Location = Path.Combine(settings.ReplicaFolder, "log"),
                    ChunkSize = 1 << 20,
                    HashAlgorithm = WriteAheadLog.IntegrityHashAlgorithm.XxHash3,
                },
                _file!,
                Disk,
                _copies);
            _server!.Entries = _entries;
            await _entries.InitializeAsync(cancellationToken);
        }
        catch (IntegrityException damage)
        {
            throw new AgentNetException(
                "store-unavailable",
                $"The log in {settings.ReplicaFolder} is damaged: {damage.Message} If the other replicas work, "
                + "move agentnet.db and the folder replica elsewhere, so that this node gets a copy.",
                damage);
        }

        _raft = new RaftCluster(new RaftCluster.CustomTransportConfiguration(_transport!.EndPoint, _transport, _transport)
        {
            ConfigurationStorage = _members!,
            ColdStart = false,

            // A busy machine would lose its leader with shorter ones. A leader that has ended is replaced earlier, see EarlyElection.
            LowerElectionTimeout = 3000,
            UpperElectionTimeout = 5000,
            RequestTimeout = RequestTimeout,
            LoggerFactory = new RaftLogger(log),
        })
        {
            AuditTrail = _entries,
        };
        var writer = new EntryWriter(_raft, _members!, settings.Majority, log);
        _sender = new WriteSender(_raft, writer, _transport, _file!);
        _barrier = new ReadBarrier(_raft, _entries, _transport);
        _health = new ReplicaHealth(settings, settings.Majority, Disk, _file!, _copy!, _entries, _peers!, _raft, _sender, log);
        _server.Attach(_raft, writer, _barrier, _health);
        await _raft.StartAsync(cancellationToken);
        _running.AddRange(
            [writer.RunAsync(_stop.Token), _sender.RunAsync(_stop.Token), _peers!.WatchAsync(_raft, _stop.Token), _health.RunAsync(_stop.Token)]);
    }

    private async Task<ReplicaException> ExplainAsync()
    {
        if (Problem is { } problem) return new(problem);

        _hasNoMajority = true;
        var others = await _peers!.AskAllAsync(_stop.Token);
        var answering = 1 + others.Count(other => other.Reply is { IsMember: true });
        return new(
            $"The replicated store does not answer. {answering} of {settings.Members.Count} replicas have the store and answer, "
            + $"and {settings.Majority} are needed. No answer from: {ReplicaPeers.Silent(others)}");
    }
}
