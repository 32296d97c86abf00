using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Workers;

/// <summary>The state that the <see cref="WorkerManager"/> keeps of a worker: tasks that it has not fetched yet, and its requests that wait for a task.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Worker(RegisteredAgent agent, TimeSpan seenAt)
{
    // A worker needs a moment between two requests. If it is gone, another one should get the task soon.
    private static readonly TimeSpan TimeToFetch = TimeSpan.FromSeconds(1.5);

    private readonly List<(RunAttempt Run, TimeSpan At)> _offered = [];

    public RegisteredAgent Agent { get; set; } = agent.Clone();

    /// <summary>How long the worker counts as connected after its last request.</summary>
    internal TimeSpan TimeToCall { get; init; } = new TaskOptions().WorkerLease;

    /// <summary>How long it stays in the registry after its last request.</summary>
    internal TimeSpan TimeToReturn { get; init; } = new HealthOptions().ForgetWorkersAfter;

    public TimeSpan SeenAt { get; set; } = seenAt;

    /// <summary>The requests for a task that have not been answered.</summary>
    public List<Request> Requests { get; } = [];

    /// <summary>True if the worker did not fetch a task that was offered. It is offered none until it sends the next request.</summary>
    public bool HasMissedWork { get; set; }

    /// <summary>False after too many failed health checks, until one succeeds.</summary>
    public bool IsHealthy { get; set; } = agent.Status != AgentStatus.Unhealthy;

    /// <summary>The check that <see cref="HealthMonitor"/> makes; null for a worker without a health address.</summary>
    public WorkerHealthCheck? HealthCheck { get; set; }

    public IActorRef HealthMonitor { get; set; } = ActorRefs.Nobody;

    public bool IsPaused => Agent.Status is AgentStatus.Inactive or AgentStatus.Maintenance;

    public bool HasLeft => Agent.Status == AgentStatus.Removed;

    public void Offer(RunAttempt run, TimeSpan now)
    {
        // The coordinator repeats an offer, perhaps with a newer token.
        _offered.RemoveAll(known => known.Run.Task.Id == run.Task.Id);
        _offered.Add((run, now));
        HandOut(now);
    }

    /// <summary>Answers requests with offered tasks, and requests that have timed out without one.</summary>
    public void HandOut(TimeSpan now)
    {
        if (Requests.Count > 0) SeenAt = now;

        // The worker may have registered again in another region. The lease of such an attempt expires.
        _offered.RemoveAll(offer => offer.Run.Task.Region != "" && offer.Run.Task.Region != Agent.Region);
        while (Requests.Count > 0 && _offered.Count > 0)
        {
            Requests[0].Client.Tell(new WorkFetched { Work = _offered[0].Run });
            Requests.RemoveAt(0);
            _offered.RemoveAt(0);
        }

        foreach (var request in Requests.Where(request => request.Until <= now)) request.Client.Tell(new WorkFetched());
        Requests.RemoveAll(request => request.Until <= now);
    }

    /// <summary>Withdraws and returns the tasks that the worker did not fetch in time.</summary>
    public List<RunAttempt> TakeBack(TimeSpan now)
    {
        var left = _offered.FindAll(offer => offer.At + TimeToFetch <= now).ConvertAll(offer => offer.Run);
        _offered.RemoveAll(offer => left.Contains(offer.Run));
        HasMissedWork |= left.Count > 0;
        return left;
    }

    /// <summary>A worker is disconnected after 20 s without a request, and removed from the registry after 10 minutes, or when it has been away for as long as it may. One that is paused stays.</summary>
    public AgentStatus StatusAt(TimeSpan now) =>
        IsPaused || now < SeenAt + TimeToCall ? Agent.Status
        : now < SeenAt + TimeToReturn || now < SeenAt + TimeSpan.FromMilliseconds(Agent.AwayFor) ? AgentStatus.Disconnected
        : AgentStatus.Removed;

    public sealed record Request(string Id, IActorRef Client, TimeSpan Until);
}
