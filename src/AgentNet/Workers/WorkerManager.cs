using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.Workers;

/// <summary>
/// Represents all workers, since they have no actors of their own; there is one manager in the cluster. The coordinator sends it their
/// tasks, and the workers fetch them here. It persists nothing: the coordinator knows which tasks were fetched, and the registry knows the workers.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkerManager : ReceiveActor, IWithTimers
{
    // All nodes report their hosted workers within this time after the manager has started.
    private static readonly TimeSpan TimeForReports = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, Worker> _workers = [];
    private readonly AgentRegistry _registry;
    private readonly IActorRef _coordinator;
    private readonly TimeProvider _clock;
    private readonly long _startedAt;
    private readonly WorkerHealthChecks _healthChecks;
    private readonly HealthProbe _probe;
    private readonly AgentNetOptions _options;
    private readonly CancellationTokenSource _stop = new();
    private readonly InstancePlacement _placement = new();
    private readonly Dictionary<string, IActorRef> _hosts = [];
    private Dictionary<string, long> _queued = [];
    private bool _knowsAll;
    private IReadOnlyDictionary<string, WorkerHealthCheck>? _checkedWorkers;

    public WorkerManager(
        AgentRegistry registry, MessageReceiver messages, IRequiredActor<Coordinator> coordinator, TimeProvider clock, WorkerHealthChecks healthChecks, HealthProbe probe, AgentNetOptions options)
    {
        (_registry, _coordinator, _clock, _startedAt) = (registry, coordinator.ActorRef, clock, clock.GetTimestamp());
        (_healthChecks, _probe, _options) = (healthChecks, probe, options);

        Receive<IntroduceWorker>(introduction =>
        {
            var worker = introduction.Worker.Clone();
            if (Find(worker.Id) is { } known && WorkerRules.FindOwnerProblem(known.Agent, worker.Client) is { } problem)
            {
                Sender.Tell(problem);
                return;
            }

            See(Introduce(worker));
            Sender.Tell(new WorkerIntroduced());
        });
        Receive<FetchWork>(Fetch);
        Receive<StopFetching>(stop => Find(stop.AgentId)?.Requests.RemoveAll(request => request.Id == stop.RequestId));
        Receive<WorkerSeen>(seen => See(Find(seen.AgentId)));
        Receive<RunAttempt>(Offer);
        Receive<RunAttempts>(several =>
        {
            foreach (var run in several.Attempts) Offer(run);
        });
        Receive<Look>(_ =>
        {
            if (!_knowsAll) FindAll();
            foreach (var worker in _workers.Values.ToList()) LookAfter(worker);
            PlaceInstances();
        });

        Receive<CheckedWorkers>(known => _checkedWorkers = known.ById);
        Receive<CheckHealth>(check => Find(check.AgentId)?.HealthMonitor.Tell(check));
        Receive<HealthMonitor.Changed>(changed =>
        {
            if (_workers.Values.FirstOrDefault(worker => worker.HealthMonitor.Equals(Sender)) is { } worker) SetHealth(worker, changed.IsHealthy);
        });

        Receive<HostReport>(report =>
        {
            _hosts[report.Node] = Sender;
            _placement.See(report);
        });
        Receive<Statistics>(statistics => _queued = statistics.Capabilities.ToDictionary(capability => capability.Name, capability => capability.Queued));

        // Messages that every agent answers.
        Receive<SetAgentStatus>(set =>
        {
            if (Find(set.AgentId) is { } worker) SetStatus(worker, set.Status);
            Sender.Tell(new AgentStatusSet { Status = set.Status, Reason = set.Reason });
        });
        Receive<GetHealth>(query =>
        {
            if (Find(query.AgentId) is { HealthCheck: not null } worker) worker.HealthMonitor.Forward(query);
            else Sender.Tell(new AgentHealth());
        });
        Receive<AgentMessage>(message => Task.Run(() => messages.ReceiveAsync(message)).PipeTo(Sender, Self));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Now => _clock.GetElapsedTime(_startedAt);

    protected override void PreStart()
    {
        FindAll();
        Timers.StartPeriodicTimer("look", new Look(), TimeSpan.FromMilliseconds(500));
        var self = Self;
        Task.Run(() => _healthChecks.WatchAsync(checks => self.Tell(new CheckedWorkers(checks)), _stop.Token));
    }

    protected override void PostStop() => _stop.Cancel();

    /// <summary>Finds those that were registered with an earlier manager. After a restart of all nodes, the registry may not be complete yet.</summary>
    private void FindAll()
    {
        _knowsAll = _registry.IsComplete;
        foreach (var agent in _registry.View.Agents.Where(agent => agent.IsWorker)) Find(agent.Id);
    }

    /// <summary>Finds a worker, also one that was registered with an earlier manager on another node.</summary>
    private Worker? Find(string id)
    {
        if (!_workers.TryGetValue(id, out var worker) && _registry.View.Find(id) is { IsWorker: true, Status: not AgentStatus.Removed } known)
            _workers.Add(id, worker = Create(known));
        return worker is { HasLeft: true } ? null : worker;
    }

    private Worker Create(RegisteredAgent agent) => new(agent, Now) { TimeToCall = _options.Tasks.WorkerLease, TimeToReturn = _options.Health.ForgetWorkersAfter };

    /// <summary>Stores a worker that is new or has changed. Workers repeat their registration often, so anything else is not written.</summary>
    private Worker Introduce(RegisteredAgent agent)
    {
        var worker = Find(agent.Id);
        if (worker is null) _workers[agent.Id] = worker = Create(agent);
        else if (worker.Agent.DescriptorHash == agent.DescriptorHash && worker.Agent.Host == agent.Host) return worker;

        // A paused worker stays paused when it registers again, and belongs to the same client when one with full access changes it.
        (agent.Status, agent.Client) = (worker.Agent.Status, worker.Agent.Client);
        worker.Agent = agent;
        _registry.Publish(agent);
        return worker;
    }

    private void Fetch(FetchWork fetch)
    {
        if (Find(fetch.AgentId) is not { } worker)
        {
            Sender.Tell(new Problem("unknown-agent", $"Worker '{fetch.AgentId}' is not registered, or sent no request for too long. Register it: POST /v1/agents"));
            return;
        }

        if (WorkerRules.FindOwnerProblem(worker.Agent, fetch.Client) is { } problem)
        {
            Sender.Tell(problem);
            return;
        }

        See(worker);
        if (worker.HasMissedWork) _coordinator.Tell(new WorkerSeen { AgentId = fetch.AgentId });
        worker.HasMissedWork = false;
        worker.Requests.Add(new Worker.Request(fetch.RequestId, Sender, Now + TimeSpan.FromMilliseconds(fetch.Wait)));
        worker.HandOut(Now);
    }

    private void Offer(RunAttempt run)
    {
        if (Find(run.AgentId) is not { } worker) Reject(run, "unknown-agent", $"{run.AgentId} has left the cluster.");
        else if (worker.IsPaused) Reject(run, "agent-inactive", $"{run.AgentId} is paused.");
        else worker.Offer(run, Now);
    }

    private void LookAfter(Worker worker)
    {
        if (worker.HasLeft)
        {
            // Find() would add it again as long as the registry lists it.
            if (_registry.View.Find(worker.Agent.Id) is { Status: AgentStatus.Removed }) _workers.Remove(worker.Agent.Id);
            return;
        }

        Monitor(worker);
        worker.HandOut(Now);
        foreach (var run in worker.TakeBack(Now)) Reject(run, "worker-silent", $"{run.AgentId} did not fetch the task in time.");
        if (worker.StatusAt(Now) is var status && status != worker.Agent.Status) SetStatus(worker, status);
        if (worker.HasLeft) _ = _healthChecks.SetAsync(worker.Agent.Id, check: null);
    }

    private void See(Worker? worker)
    {
        if (worker is null) return;
        worker.SeenAt = Now;
        if (worker.Agent.Status == AgentStatus.Disconnected) SetStatus(worker, AgentStatus.Active);
    }

    /// <summary>Starts the health monitor of a worker, or replaces it when the check has changed. The other nodes run none.</summary>
    private void Monitor(Worker worker)
    {
        if (_checkedWorkers is null || _checkedWorkers.GetValueOrDefault(worker.Agent.Id) is var check && check == worker.HealthCheck) return;

        Context.Stop(worker.HealthMonitor);
        worker.HealthCheck = check;
        if (check is null) SetHealth(worker, isHealthy: true);
        else worker.HealthMonitor = Context.ActorOf(_probe.CreateMonitor(check, worker.IsHealthy));
    }

    private void SetHealth(Worker worker, bool isHealthy)
    {
        worker.IsHealthy = isHealthy;
        if (worker.Agent.Status is AgentStatus.Active or AgentStatus.Unhealthy) SetStatus(worker, AgentStatus.Active);
    }

    private void SetStatus(Worker worker, AgentStatus status)
    {
        worker.Agent.Status = status == AgentStatus.Active && !worker.IsHealthy ? AgentStatus.Unhealthy : status;
        worker.Agent.SeenAt = (_clock.GetUtcNow() - (Now - worker.SeenAt)).ToUnixTimeMilliseconds();
        _registry.Publish(worker.Agent);
        if (!worker.HasLeft) return;

        Context.Stop(worker.HealthMonitor);
        foreach (var run in worker.TakeBack(TimeSpan.MaxValue)) Reject(run, "unknown-agent", $"{run.AgentId} has left the cluster.");
        worker.HandOut(TimeSpan.MaxValue);
    }

    /// <summary>Orders nodes to start and stop instances of hosted workers.</summary>
    private void PlaceInstances()
    {
        // A new manager first has to know which instances run. Nodes that cannot be reached may have some too.
        var cluster = Cluster.Get(Context.System).State;
        var members = cluster.Members.Select(member => NodeId.Of(member.UniqueAddress)).ToHashSet();
        if (Now < TimeForReports && !members.All(_hosts.ContainsKey)) return;
        if (cluster.Unreachable.Any(member => !_hosts.ContainsKey(NodeId.Of(member.UniqueAddress)))) return;

        foreach (var gone in _hosts.Keys.Where(node => !members.Contains(node)).ToList()) _hosts.Remove(gone);
        _placement.Keep(members);
        foreach (var (node, order) in _placement.Decide(CountWaiting)) _hosts[node].Tell(order);
        if (_placement.CanGrow) _coordinator.Tell(new GetStatistics());

        long CountWaiting(IEnumerable<string> agents) =>
            agents.SelectMany(id => _registry.View.Find(id)?.Capabilities ?? []).Distinct().Sum(capability => _queued.GetValueOrDefault(capability));
    }

    private void Reject(RunAttempt run, string code, string message) =>
        _coordinator.Tell(new AttemptRejected { Attempt = run.Attempt, Problem = new Problem(code, message) });

    private sealed record Look;
    private sealed record CheckedWorkers(IReadOnlyDictionary<string, WorkerHealthCheck> ById);
}
