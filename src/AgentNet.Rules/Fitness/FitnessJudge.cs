using AgentNet.Messages;

namespace AgentNet.Fitness;

/// <summary>Turns the checkups of one node into its reports. A short fault changes nothing, and a node that has stepped aside returns slowly.</summary>
/// <param name="mayStepAside">False if the node only reports its symptoms.</param>
internal sealed class FitnessJudge(string node, bool mayStepAside)
{
    // Each second with a symptom adds to a score, and each one without takes from it. Other nodes learn of a symptom well before it counts, so that
    // each can see whether all have it.
    private static readonly TimeSpan ReportedAt = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan SickAt = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LaggingAt = TimeSpan.FromSeconds(9);
    private static readonly TimeSpan HighestScore = TimeSpan.FromSeconds(10);

    // One long pause, such as a full garbage collection, is no sickness.
    private static readonly TimeSpan LargestStep = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan FirstRest = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestRest = TimeSpan.FromMinutes(8);

    // Nodes recover from a shared fault at different times.
    private static readonly TimeSpan TimeAfterOverload = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TimeAfterOutage = TimeSpan.FromSeconds(10);

    private Checkup _lastBad = new(TimeSpan.Zero);
    private TimeSpan _score;
    private TimeSpan _lagScore;
    private TimeSpan _rest = FirstRest;
    private TimeSpan _sinceReturn = LongestRest;
    private TimeSpan _sinceOverload = TimeAfterOverload;
    private TimeSpan _sinceOutage = TimeAfterOutage;
    private bool _isUnfit;

    /// <summary>The time since the last checkup with a symptom.</summary>
    public TimeSpan WellFor { get; private set; }

    /// <summary>Whether the node has lately lacked threads or processor time, whatever its symptom is.</summary>
    public bool IsLate => _lagScore >= ReportedAt;

    /// <param name="cluster">Includes the last report of this node.</param>
    public FitnessReport Judge(Checkup checkup, ClusterFitness cluster)
    {
        var hasSymptom = checkup.Symptom != Symptom.None;
        if (hasSymptom) _lastBad = checkup;
        _score = Count(_score, checkup.Duration, hasSymptom);
        _lagScore = Count(_lagScore, checkup.Duration, checkup.IsLate);
        WellFor = hasSymptom ? TimeSpan.Zero : WellFor + checkup.Duration;
        _sinceReturn += checkup.Duration;

        var isSick = hasSymptom && _score >= SickAt;
        _sinceOverload = cluster.IsOverloaded(isSick ? node : null) ? TimeSpan.Zero : _sinceOverload + checkup.Duration;
        _sinceOutage = cluster.IsStoreDown ? TimeSpan.Zero : _sinceOutage + checkup.Duration;
        var lacksStore = _lastBad.Symptom == Symptom.NoStore;
        var mayRest = mayStepAside && cluster.HasHelpFor(node) && _sinceOutage >= TimeAfterOutage && (lacksStore || _sinceOverload >= TimeAfterOverload);
        if (_isUnfit && (WellFor >= _rest || !mayRest)) Return();
        else if (!_isUnfit && isSick && mayRest && (lacksStore || !cluster.IsStrained)) StepAside();

        var isReported = _isUnfit || _score >= ReportedAt;
        return new FitnessReport
        {
            Node = node,
            Symptom = isReported ? _lastBad.Symptom : Symptom.None,
            Detail = isReported ? _lastBad.Detail : "",
            IsSick = isSick,
            IsUnfit = _isUnfit,
            IsLagging = _isUnfit && checkup.IsLate && _lagScore >= LaggingAt,
        };
    }

    private static TimeSpan Count(TimeSpan score, TimeSpan duration, bool isBad)
    {
        var step = Math.Min(duration.Ticks, LargestStep.Ticks);
        return TimeSpan.FromTicks(Math.Clamp(score.Ticks + (isBad ? step : -step), 0, HighestScore.Ticks));
    }

    /// <summary>A node that falls sick again soon after its return rests twice as long.</summary>
    private void StepAside()
    {
        _isUnfit = true;
        _rest = _sinceReturn >= LongestRest ? FirstRest : TimeSpan.FromTicks(Math.Min(2 * _rest.Ticks, LongestRest.Ticks));
    }

    private void Return()
    {
        _isUnfit = false;
        _sinceReturn = TimeSpan.Zero;
    }
}
