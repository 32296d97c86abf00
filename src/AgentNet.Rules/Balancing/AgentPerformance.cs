using AgentNet.Messages;

namespace AgentNet.Balancing;

/// <summary>The recent performance of an agent at one capability.</summary>
internal sealed class AgentPerformance
{
    public const double UsualSuccess = 0.8;

    private const double UsualLatency = 1;
    private const double UsualThroughput = 1;
    private const double WeightOfNewest = 0.2;
    private const double HalfLife = 60_000;

    // A measurement is outdated after this many times its own length, so a slow agent is tried less often.
    private const int MeasurementLifetime = 10;

    private double _latency = UsualLatency;
    private double _throughput = UsualThroughput;
    private double _success = UsualSuccess;
    private long _lastChoice;
    private double _turn;
    private long _changedAt;
    private long _measuredAt;

    /// <summary>
    /// The average time of completed attempts, or 0 if there is none. Unlike the latency, it neither starts at a usual value nor
    /// returns to it.
    /// </summary>
    public double Seconds { get; private set; }

    /// <summary>Whether the agent has neither got nor ended a task for a long time.</summary>
    public bool IsOutdated(long now) => IsOld(_changedAt, now);

    public void Choose(long number, long now) => (_lastChoice, _changedAt) = (number, now);

    /// <summary>Adds a choice to the turn of this agent, and returns the current turn of its capability.</summary>
    public double TakeTurn(double turnOfAll, int weight)
    {
        // A new agent, or one that was busy for long, does not get all the turns that it missed.
        var turn = Math.Max(_turn, turnOfAll);
        _turn = turn + (1.0 / weight);
        return turn;
    }

    public void Add(bool isCompleted, double seconds, int running, long now)
    {
        // Failures do not count as fast. The number can be 0 if the agent waited for its sub-tasks.
        if (isCompleted) Move(ref _latency, seconds);
        if (isCompleted) Move(ref _throughput, Math.Max(1, running) / seconds);
        if (isCompleted) Measure(seconds, now);
        Move(ref _success, isCompleted ? 1 : 0);
        _changedAt = now;
    }

    /// <summary>Old results count half as much after each minute, so an agent that failed gets another chance.</summary>
    public AgentLoad ToLoad(RegisteredAgent agent, int running, long now)
    {
        var memory = _changedAt >= now ? 1 : Math.Pow(2, (_changedAt - now) / HalfLife);
        return new AgentLoad(
            agent,
            running,
            _lastChoice,
            UsualLatency + ((_latency - UsualLatency) * memory),
            UsualThroughput + ((_throughput - UsualThroughput) * memory),
            UsualSuccess + ((_success - UsualSuccess) * memory)) { Turn = _turn };
    }

    /// <summary>Whether the record is too old to matter, or lies in the future because the clock was set back.</summary>
    public bool IsForgotten(long now) => _changedAt > now || _changedAt + (10 * HalfLife) < now;

    /// <summary>One quick result replaces an outdated average, since a slow agent gets too few tasks to move it.</summary>
    private void Measure(double seconds, long now)
    {
        Seconds = Seconds == 0 || (seconds < Seconds && IsOld(_measuredAt, now)) ? seconds : Seconds + ((seconds - Seconds) * WeightOfNewest);
        _measuredAt = now;
    }

    private bool IsOld(long time, long now) => now - time > MeasurementLifetime * 1000 * (Seconds > 0 ? Seconds : UsualLatency);

    private static void Move(ref double average, double newest) => average += (newest - average) * WeightOfNewest;
}
