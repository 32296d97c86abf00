using AgentNet.Messages;
using static AgentNet.Messages.ModelOutcome.Types;

namespace AgentNet.Outages;

/// <summary>
/// The circuit breaker of one model. It opens when several tasks have failed with no answer in between, and then lets one probe through at a time.
/// After an outage or a Retry-After, requests begin at a low rate that grows with each answer. Times are milliseconds of a monotonic clock.
/// </summary>
internal sealed class ModelBreaker
{
    // Fewer tasks may just have requests that the model cannot handle.
    private const int TasksToOpen = 3;

    private const long FirstProbeDelay = 1_000;
    private const long LongestProbeDelay = 10_000;

    // In requests a second. A tenth of a request for each answer raises the rate by a tenth each second.
    private const double SlowestPace = 2;
    private const double PacePerAnswer = 0.1;
    private const double FastestPace = 1_000;

    // The coordinator checks its tasks twice a second, so requests may catch up by this much.
    private const long CatchUpTime = 500;

    private const double RateTime = 10_000;

    private readonly HashSet<long> _failedTasks = [];
    private long? _probe;
    private long _probeDelay;
    private long _nextProbeAt;
    private double _pace = double.PositiveInfinity;
    private double _nextStartAt;
    private (double PerSecond, long At) _answerRate;

    /// <summary>Null while the breaker is closed.</summary>
    public long? OpenSince { get; private set; }

    public bool IsOpen => OpenSince is not null;

    /// <summary>The end of the last Retry-After.</summary>
    public long HeldUntil { get; private set; }

    /// <summary>Whether the breaker is open for another reason than a rate limit.</summary>
    public bool IsDown => IsOpen && LastFailure?.Result != ModelResult.Limited;

    public ModelOutcome? LastFailure { get; private set; }

    public bool Allows(long now) => now >= HeldUntil && (IsOpen ? _probe is null && now >= _nextProbeAt : now >= _nextStartAt);

    /// <summary>Notes that a task may send a request.</summary>
    public void Pass(long task, long now)
    {
        if (IsOpen) _probe = task;
        else if (_pace < FastestPace) _nextStartAt = Math.Max(_nextStartAt, now - CatchUpTime) + (1000 / _pace);
    }

    public bool IsProbe(long task) => _probe == task;

    /// <summary>Lets another task probe, since this one will report nothing.</summary>
    public void Forget(long task)
    {
        if (IsProbe(task)) _probe = null;
    }

    public void Succeed(long now)
    {
        if (IsOpen) SlowDown(now);
        OpenSince = _probe = null;
        _failedTasks.Clear();
        _pace += PacePerAnswer;
        _answerRate = (RateAt(now) + (1000 / RateTime), now);
    }

    /// <param name="hold">How long no task may send a request.</param>
    public void Fail(long task, ModelOutcome failure, long hold, long now)
    {
        LastFailure = failure;
        if (IsProbe(task))
        {
            _probe = null;
            _probeDelay = Math.Min(2 * _probeDelay, LongestProbeDelay);
            _nextProbeAt = now + _probeDelay;
        }
        else if (!IsOpen && _failedTasks.Add(task) && _failedTasks.Count == TasksToOpen)
        {
            OpenSince = now;
            _probeDelay = FirstProbeDelay;
            _nextProbeAt = now + _probeDelay;
        }

        if (hold == 0) return;

        HeldUntil = Math.Max(HeldUntil, now + hold);
        SlowDown(now);
    }

    /// <summary>Continues at half the rate at which the model has lately answered.</summary>
    public void SlowDown(long now)
    {
        _pace = Math.Max(SlowestPace, RateAt(now) / 2);
        _nextStartAt = now;
    }

    private double RateAt(long now) => _answerRate.PerSecond * Math.Exp((_answerRate.At - now) / RateTime);
}
