using System.Collections.Immutable;
using System.Data.Common;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Node.Diagnosis;
using AgentNet.Registry;
using AgentNet.Schedules;
using AgentNet.Storage;
using AgentNet.Storage.Moving;
using AgentNet.Storage.Replication;
using AgentNet.Tasks;

namespace AgentNet.Diagnosis;

/// <summary>Finds what is wrong with the network. It counts the tasks all the time, and so notices capabilities that have begun to fail.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkDiagnosis([OfNode] ActorSystem system, AgentRegistry registry, TaskClient tasks, ScheduleClient? schedules, TimeProvider clock) : BackgroundService
{
    private const int MaxSamples = 120;
    private const int MaxSchedules = 20;
    private static readonly TimeSpan TimeBetweenSamples = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CoordinatorTimeout = TimeSpan.FromSeconds(3);

    private readonly Database? _database;
    private ImmutableList<WorkSample> _history = [];
    private NetworkHealth _last = NetworkHealth.Unknown;

    // Readings can overlap, and the one that ends last may have begun first. So the lists are replaced only together with their turn.
    private TroubledTasks _troubled = TroubledTasks.Unknown;

    public NetworkDiagnosis([OfNode] ActorSystem system, AgentRegistry registry, TaskClient tasks, TimeProvider clock)
        : this(system, registry, tasks, schedules: null, clock)
    {
    }

    /// <summary>Creates a diagnosis that includes the replicas of this database in its checks.</summary>
    internal NetworkDiagnosis(
        [OfNode] ActorSystem system, AgentRegistry registry, TaskClient tasks, TimeProvider clock, Database database, ScheduleClient? schedules = null)
        : this(system, registry, tasks, schedules, clock) => _database = database;

    /// <summary>Returns the worst findings first; none when nothing is wrong.</summary>
    public async Task<IReadOnlyList<Finding>> FindAsync(CancellationToken cancellationToken = default) => (await ReadAsync(cancellationToken)).Findings;

    /// <param name="withFailures">Whether to search the database for held tasks and for failures. Otherwise those of the last reading are returned.</param>
    internal async Task<NetworkHealth> ReadAsync(CancellationToken cancellationToken, bool withFailures = true)
    {
        var (last, (statistics, problem)) = (_last, await AskCoordinatorAsync(cancellationToken));
        var found = withFailures && problem is null ? await FindTasksAsync(statistics!, cancellationToken) : _troubled;
        var state = Cluster.Get(system).State;
        return _last = new NetworkHealth(
            clock.GetUtcNow(),
            [.. state.Members.Select(member => Describe(member, !state.Unreachable.Contains(member))).OrderBy(node => node.Name, StringComparer.Ordinal)],
            [.. registry.View.Agents.Select(agent => (agent, registry.StatusOf(agent)))],
            statistics,
            problem,
            _history,
            found.Failures,
            found.Crashing)
        {
            Fitness = NodeFitness.Of(system).View,
            Held = found.Held,
            FailedEvents = found.Events,
            Pending = found.Pending,
            DatabaseProblem = NodeFitness.Of(system).HasSteppedAside ? null : _database?.ServerProblem,
            LostWritesAt = withFailures && problem is null ? await FindLostWritesAsync(cancellationToken) : last.LostWritesAt,
            UnusedStore = withFailures && _database is not null ? UnusedStore.Explain(_database, _database.StoreId) : last.UnusedStore,
            Replicas = _database?.Replication?.Members ?? [],
            Schedules = withFailures && problem is null && schedules is not null ? await FindSchedulesAsync(schedules, cancellationToken) : last.Schedules,
        };
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeBetweenSamples, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (_history.Count > 0 && clock.GetUtcNow() - _history[^1].At < TimeBetweenSamples) continue;

            try
            {
                await AskCoordinatorAsync(stoppingToken);
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                // A missing sample does no harm, and an error here would stop the whole program.
            }
        }
    }

    private NodeHealth Describe(Member member, bool isReachable) =>
        new(NodeId.NameOf(member), NodeId.ServiceOf(member), member.AppVersion.Version, isReachable, NodeId.HasSealKeys(member))
        {
            Location = NodeId.LocationOf(member),
            ReplicaAddress = _database?.Replication is null ? "" : ReplicaSettings.AddressOf(member.Address),
        };

    /// <summary>Returns the last statistics when the coordinator does not answer, and why.</summary>
    private async Task<(Statistics? Statistics, Problem? Problem)> AskCoordinatorAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(CoordinatorTimeout);
        try
        {
            var statistics = await tasks.GetStatisticsAsync(limit.Token);
            Keep(WorkSample.Of(clock.GetUtcNow(), statistics));
            return (statistics, null);
        }
        catch (AgentNetException refused)
        {
            return (_last.Statistics, refused.Problem);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (_last.Statistics, new Problem { Code = "coordinator-timeout", Message = "It does not answer. If its node has died, another one takes over within 15 s." });
        }
    }

    /// <summary>The newest sample is replaced until it is old enough.</summary>
    private void Keep(WorkSample sample) => ImmutableInterlocked.Update(ref _history, history =>
    {
        if (history.Count > 1 && sample.At - history[^2].At < TimeBetweenSamples) history = history.RemoveAt(history.Count - 1);
        return history.Add(sample).RemoveRange(0, Math.Max(0, history.Count + 1 - MaxSamples));
    });

    private async Task<DateTimeOffset?> FindLostWritesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return _database is { ServerProblem: null } ? await _database.ReadAsync(db => LostWrites.FindLastAsync(db, cancellationToken)) : _last.LostWritesAt;
        }
        catch (DbException)
        {
            return _last.LostWritesAt;
        }
    }

    private async Task<IReadOnlyList<ScheduleInfo>> FindSchedulesAsync(ScheduleClient schedules, CancellationToken cancellationToken)
    {
        try
        {
            return await schedules.FindTroubledAsync(MaxSchedules, cancellationToken);
        }
        catch (Exception unavailable) when (unavailable is AgentNetException or DbException)
        {
            return _last.Schedules;
        }
    }

    private async Task<TroubledTasks> FindTasksAsync(Statistics statistics, CancellationToken cancellationToken)
    {
        try
        {
            return _troubled = await _troubled.FindAgainAsync(tasks, statistics, cancellationToken);
        }
        catch (Exception unavailable) when (unavailable is AgentNetException or DbException)
        {
            // The other findings do not need the database.
            return _troubled;
        }
    }
}
