using System.Collections.Concurrent;
using System.Security.Claims;

namespace AgentNet.Gateway.Access.Threats;

/// <summary>Watches the callers of this node for many refusals and for surges of requests, and suspends those that the settings name.</summary>
internal sealed class ThreatMonitor(GatewayOptions options, ThreatAlerts alerts, TimeProvider clock)
{
    public const string SuspendedCode = "client-suspended";
    public const int MaxCallers = 20_000;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<Caller, CallerActivity> _callers = [];
    private readonly Lock _adding = new();
    private readonly long _started = clock.GetTimestamp();
    private TimeSpan _nextSweep;
    private int _unlistedCount;

    private TimeSpan Now => clock.GetElapsedTime(_started);

    /// <summary>Counts a request. Returns how long its caller is still suspended, or null if the request may continue.</summary>
    public TimeSpan? CountRequest(ClaimsPrincipal user)
    {
        // Like the limit of requests, this does not apply to the local programs of a node without keys.
        if (!options.HasSignIn && user.Identity is not PersonIdentity) return null;

        var (caller, now) = (Caller.Of(user), Now);
        if (caller == Caller.Anonymous || Track(caller, now) is not { } activity) return null;
        if (activity.FindSuspension(now) is { } remaining) return remaining;

        if (activity.CountRequest(now) is { } threat) Respond(threat, caller, user, activity);
        return null;
    }

    public void CountRefusal(ClaimsPrincipal? user, string code)
    {
        // Short tokens expire all the time, and an operator has already dealt with a blocked client.
        if (code is "token-expired" or "client-blocked") return;

        var (caller, now) = (Caller.Of(user), Now);
        if (Track(caller, now) is not { } activity) CountRefusal(null, code);
        else if (activity.CountRefusal(now) is { } threat) Respond(threat, caller, caller == Caller.Anonymous ? null : user, activity);
    }

    /// <summary>Returns the names of the suspended clients, and the subjects of the suspended tokens.</summary>
    public IEnumerable<string> ListSuspended() => FindSuspendedClients().Select(client => client.Key.Id);

    public void EndSuspension(string name)
    {
        foreach (var client in FindSuspendedClients().Where(client => client.Key.Id == name)) client.Value.SuspendUntil(TimeSpan.Zero);
    }

    private IEnumerable<KeyValuePair<Caller, CallerActivity>> FindSuspendedClients() =>
        _callers.Where(caller => caller.Key.Kind != CallerKind.Person && caller.Value.FindSuspension(Now) is not null);

    private void Respond(Threat threat, Caller caller, ClaimsPrincipal? user, CallerActivity activity)
    {
        var suspends = caller.Kind switch
        {
            CallerKind.Person => options.Threats.SuspendPeople,

            // The rate of a worker follows the tasks that others submit.
            CallerKind.Client or CallerKind.Token =>
                options.Threats.SuspendClients.Contains(caller.Id) && !(threat.Kind == Threat.Surge && user.May(Permission.Work)),
            _ => false,
        };
        if (suspends) activity.SuspendUntil(Now + options.Threats.SuspendFor);
        alerts.Raise(threat, caller, user.Tenant(), suspends);
    }

    /// <summary>Returns null if there is no room. New callers never displace active or suspended ones, which would reset their counts.</summary>
    private CallerActivity? Track(Caller caller, TimeSpan now)
    {
        if (_callers.TryGetValue(caller, out var known)) return known;

        lock (_adding)
        {
            if (_callers.TryGetValue(caller, out known)) return known;
            if (caller.IsUnlisted)
            {
                if (_unlistedCount == MaxCallers && now >= _nextSweep) RemoveIdle(now);
                if (_unlistedCount == MaxCallers) return null;
                _unlistedCount++;
            }

            return _callers[caller] = new CallerActivity(options.Threats, now);
        }
    }

    private void RemoveIdle(TimeSpan now)
    {
        _nextSweep = now + SweepInterval;
        foreach (var (caller, activity) in _callers)
        {
            if (caller.IsUnlisted && activity.IsIdle(now) && _callers.TryRemove(caller, out _)) _unlistedCount--;
        }
    }
}
