using AgentNet.Messages;

namespace AgentNet.Agents.Running;

/// <summary>
/// Tells whether the lease of an attempt surely still holds when the attempt arrives. It may have waited in a socket or a mailbox, for example while
/// this process was frozen. The clocks of two machines are never compared: each answer of the coordinator limits how far its own clock can be by now.
/// </summary>
internal sealed class LeaseClock(TimeProvider clock)
{
    // The shortest lease lasts 2 s, and the first renewal follows within a second.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortestLease = TimeSpan.FromSeconds(2);

    // The coordinator's clock may run faster than this one.
    private const double MaxSpeed = 1.001;

    private (Request Request, LeasesRenewed Answer)? _last;
    private TimeSpan _timeout = ShortestLease;

    /// <summary>Whether an attempt can start without asking the coordinator. Those of earlier versions have no time, so they cannot.</summary>
    public bool IsFresh(RunAttempt run) => run.ClockEpoch != 0 && _last is var (request, answer) && answer.ClockEpoch == run.ClockEpoch
        && answer.RenewedAt + (GetAge(request).TotalMilliseconds * MaxSpeed) - run.RenewedAt < MaxAge.TotalMilliseconds;

    /// <summary>Notes the time just before a renewal is sent.</summary>
    public Request BeginRequest() => new(clock.GetTimestamp(), clock.GetUtcNow(), _timeout);

    /// <summary>Takes the answer to a renewal. Returns false if it has taken so long that the leases may have ended again.</summary>
    public bool Accept(Request request, LeasesRenewed answer)
    {
        _last = (request, answer);
        var age = GetAge(request);
        var isInTime = age < request.Timeout;

        // If all answers are slow because the journal is, attempts must start all the same.
        if (!isInTime) _timeout = 2 * request.Timeout;
        else if (age < ShortestLease) _timeout = ShortestLease;
        return isInTime;
    }

    /// <summary>The monotonic clock stands still while a machine is suspended, and the other one can be set back, so the longer time counts.</summary>
    private TimeSpan GetAge(Request request) =>
        TimeSpan.FromTicks(Math.Max(clock.GetElapsedTime(request.Timestamp).Ticks, (clock.GetUtcNow() - request.Time).Ticks));

    public readonly record struct Request(long Timestamp, DateTimeOffset Time, TimeSpan Timeout);
}
