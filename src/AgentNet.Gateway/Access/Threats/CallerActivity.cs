namespace AgentNet.Gateway.Access.Threats;

/// <summary>Counts the requests and refusals of one caller by the minute, and learns its usual rate. All times are since the start of the node.</summary>
internal sealed class CallerActivity(ThreatOptions options, TimeSpan firstSeen)
{
    private const int AveragedMinutes = 60;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LearningTime = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly TimeSpan _learnedAt = firstSeen + LearningTime;
    private TimeSpan _minuteStart = firstSeen;
    private TimeSpan _suspendedUntil;
    private long _requests;
    private long _refusals;
    private double _usualRequests;
    private int _activeMinutes;

    /// <summary>Returns a threat for the one request of a minute that reaches the threshold.</summary>
    public Threat? CountRequest(TimeSpan now)
    {
        lock (_lock)
        {
            Advance(now);
            var threshold = Math.Max(options.MinSurgeRequests, (long)(options.SurgeFactor * _usualRequests));
            return ++_requests == threshold && now >= _learnedAt
                ? new Threat(Threat.Surge, $"{_requests} requests within a minute, where {_usualRequests:F0} are usual")
                : null;
        }
    }

    /// <summary>Returns a threat for the one refusal of a minute that reaches the threshold. Refusals do not extend a suspension.</summary>
    public Threat? CountRefusal(TimeSpan now)
    {
        lock (_lock)
        {
            Advance(now);
            return now >= _suspendedUntil && ++_refusals == options.RefusalsPerMinute
                ? new Threat(Threat.Refusals, $"{_refusals} refused requests within a minute")
                : null;
        }
    }

    /// <summary>Suspends the caller and resets its counts. The surge is then not learned as usual, and suspends it again if it continues.</summary>
    public void SuspendUntil(TimeSpan end)
    {
        lock (_lock)
        {
            _suspendedUntil = end;
            _requests = _refusals = 0;
        }
    }

    /// <summary>Returns the remaining time of a suspension, or null.</summary>
    public TimeSpan? FindSuspension(TimeSpan now)
    {
        lock (_lock) return now < _suspendedUntil ? _suspendedUntil - now : null;
    }

    public bool IsIdle(TimeSpan now)
    {
        lock (_lock) return now >= _suspendedUntil && now - _minuteStart >= 2 * Minute;
    }

    private void Advance(TimeSpan now)
    {
        if (now - _minuteStart < Minute) return;

        // Minutes without requests are left out, so that a nightly job is compared with its earlier runs.
        if (_requests > 0)
        {
            _activeMinutes = Math.Min(_activeMinutes + 1, AveragedMinutes);
            _usualRequests += (_requests - _usualRequests) / _activeMinutes;
        }

        _minuteStart = now;
        _requests = _refusals = 0;
    }
}
