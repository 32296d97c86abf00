using System.Data.Common;
using System.Diagnostics;

namespace AgentNet.Storage.Standby;

/// <summary>
/// Keeps a node from working while another region may have taken over. The lease counts from the last moment at which the standby provably was not
/// promoted. It has threads of its own, so that agents which block the thread pool cannot delay the end of the process.
/// </summary>
internal sealed class LeaseKeeper(Database database, ILogger<LeaseKeeper> logger) : IDisposable
{
    /// <summary>How long a process may take to end after its lease, before it kills itself.</summary>
    public static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    public static readonly TimeSpan RenewInterval = TimeSpan.FromMilliseconds(500);

    // Well below the shortest lease, which begins at the last reading that found none.
    public static readonly TimeSpan IntervalWithoutLease = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(5);

    private readonly StandbyStore _store = new(database);
    private readonly List<(long At, SlotPosition Position)> _probes = [];
    private readonly CancellationTokenSource _disposed = new();
    private readonly CancellationTokenSource _ended = new();
    private long? _renewedAt;
    private TimeSpan? _lease;
    private bool _isAcquired;
    private bool _isWatched;

    /// <summary>Cancelled when the node must stop.</summary>
    public CancellationToken Ended => _ended.Token;

    private bool IsLate => _lease is not null && (_renewedAt is not { } renewedAt || Stopwatch.GetElapsedTime(renewedAt) > _lease / 2);

    /// <summary>Waits without a limit until this node may use the store, and then keeps its lease.</summary>
    public void Acquire(CancellationToken cancellationToken)
    {
        if (!database.IsPostgres || _isAcquired) return;

        var (clock, logged) = (Stopwatch.StartNew(), "");
        for (var obstacle = FindObstacle(isFirstTry: true); obstacle is not null; obstacle = FindObstacle(isFirstTry: false))
        {
            if (obstacle != logged && clock.Elapsed > WarningDelay)
            {
                logger.LogWarning("This node waits. {Obstacle}", obstacle);
                logged = obstacle;
            }

            cancellationToken.WaitHandle.WaitOne(RenewInterval);
            cancellationToken.ThrowIfCancellationRequested();
        }

        _isAcquired = true;
        Apply();
        StartThread(KeepRenewing);
    }

    public void Dispose() => _disposed.Cancel();

    private static void StartThread(ThreadStart run) => new Thread(run) { IsBackground = true, Name = "AgentNet lease" }.Start();

    private string? FindObstacle(bool isFirstTry)
    {
        var now = Stopwatch.GetTimestamp();
        try
        {
            if (_store.IsInRecovery()) return "Its database is a standby. Run `agentnet standby take-over`, or name the primary in AgentNet:Database.";
            if (isFirstTry && !database.Schema.HasStore) return BeginWithNewStore();

            var state = Renew();
            if (state.IsStandby) return "Its database was promoted, and `agentnet standby take-over` has not finished.";
            return IsLate ? $"The standby '{state.Slot}' confirms no writes, and may have taken over. Run `agentnet standby`." : null;
        }
        catch (DbException missing) when (missing.SqlState == StandbyStore.TableIsMissing)
        {
            return BeginWithNewStore();
        }
        catch (DbException failure)
        {
            var problem = $"The database cannot be opened: {failure.Message}";
            return isFirstTry ? throw new AgentNetException("store-unavailable", problem, failure) : problem;
        }

        string? BeginWithNewStore()
        {
            _renewedAt = now;
            return null;
        }
    }

    private StandbyState Renew()
    {
        var now = Stopwatch.GetTimestamp();
        var state = _store.Read();
        _lease = state.Lease;
        if (_lease is null) _renewedAt = now;

        // A new lease must apply even if the probe fails.
        Apply();
        _probes.RemoveAll(probe => probe.At <= _renewedAt || Stopwatch.GetElapsedTime(probe.At) > _lease);
        if (_lease is null || state.IsStandby || _store.Probe(state.Slot!) is not { } position) return state;

        _renewedAt = _probes.Where(probe => position.Confirms(probe.Position)).Max(probe => (long?)probe.At) ?? _renewedAt;
        _probes.Add((now, position));
        Apply();
        return state;
    }

    private void Apply()
    {
        if (!_isAcquired || _ended.IsCancellationRequested) return;

        database.Lease.Set(_renewedAt ?? 0, _lease);
        if (_lease is null || _isWatched) return;

        _isWatched = true;
        StartThread(WatchForEnd);
    }

    private void KeepRenewing()
    {
        var wasLate = false;
        while (!_disposed.Token.WaitHandle.WaitOne(_lease is null ? IntervalWithoutLease : RenewInterval))
        {
            try
            {
                Renew();
            }
            catch (Exception failure)
            {
                // The database health check reports this. On this thread, any exception would end the process.
                logger.LogDebug(failure, "The lease was not renewed.");
            }

            var isLate = IsLate;
            if (isLate && !wasLate)
                logger.LogWarning("The standby confirms no writes. If that continues, this node stops in {Time}. Run `agentnet standby`.", _lease / 2);
            wasLate = isLate;
        }
    }

    private void WatchForEnd()
    {
        while (!database.Lease.HasEnded)
        {
            if (_disposed.Token.WaitHandle.WaitOne(WatchInterval)) return;
        }

        _ = _ended.CancelAsync();

        // The code of agents may ignore its cancellation, and the other region will run the same tasks.
        Thread.Sleep(ExitTimeout);
        Process.GetCurrentProcess().Kill();
    }
}
