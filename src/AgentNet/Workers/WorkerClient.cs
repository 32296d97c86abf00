using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.HostedWorkers;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Signals;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Workers;

/// <summary>
/// Registers workers, and lets them fetch tasks and report on them, at any node. A worker whose attempt has ended gets the error
/// "attempt-lost", since another agent may have the task.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class WorkerClient(
    IRequiredActor<WorkerManager> manager,
    IRequiredActor<Coordinator> coordinator,
    TaskClient tasks,
    AgentRegistry registry,
    AgentCatalog catalog,
    DescriptorStore descriptors,
    PayloadStore payloads,
    StoreFormat format,
    SharedState state,
    SignalClient signals,
    AgentNetOptions options)
{
    /// <summary>The key of shared state that keeps which workers are paused, also while all nodes are stopped.</summary>
    public const string StatusKey = SystemNames.WorkerStatusKey;

    // Longer waits are split into requests of this length, in case the manager dies in between.
    private static readonly TimeSpan LongestRequest = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TimeForAnswer = TimeSpan.FromSeconds(3);

    private readonly WorkerHealthChecks _healthChecks = new(state);
    private string _client = "";
    private WorkerInstance? _instance;

    /// <summary>Returns an instance for a client of the API, which can use and change only the workers that it has registered. Without a name, it can use all.</summary>
    public WorkerClient As(string client)
    {
        var workers = (WorkerClient)MemberwiseClone();
        workers._client = client;
        return workers;
    }

    /// <summary>Returns an instance for the program of a hosted worker, which keeps account of the tasks that it fetches.</summary>
    /// <param name="instance">Null for any other client.</param>
    public WorkerClient For(WorkerInstance? instance)
    {
        var workers = (WorkerClient)MemberwiseClone();
        workers._instance = instance;
        return workers;
    }

    /// <summary>Registers a worker without a health check, or updates its entry. Repeating the call is safe.</summary>
    public Task<RegisteredAgent> IntroduceAsync(string id, AgentDescriptor descriptor, CancellationToken cancellationToken = default) =>
        IntroduceAsync(id, descriptor, healthCheck: null, cancellationToken);

    /// <summary>Registers a worker or updates its entry. The network checks its health as <paramref name="healthCheck"/> says.</summary>
    public Task<RegisteredAgent> IntroduceAsync(string id, AgentDescriptor descriptor, WorkerHealthCheck? healthCheck, CancellationToken cancellationToken) =>
        IntroduceAsync(id, descriptor, healthCheck, keepsStoredCheck: false, cancellationToken);

    /// <param name="keepsStoredCheck">Whether <paramref name="healthCheck"/> applies only if the worker has no check yet.</param>
    internal async Task<RegisteredAgent> IntroduceAsync(
        string id, AgentDescriptor descriptor, WorkerHealthCheck? healthCheck, bool keepsStoredCheck, CancellationToken cancellationToken)
    {
        WorkerRules.Check(id, descriptor);
        if (healthCheck is not null) WorkerRules.Check(id, healthCheck);
        descriptor.Name = AgentId.PoolOf(id);
        if (catalog.Find(id) is not null || registry.View.FindPool(descriptor.Name) is { IsWorker: false })
            throw new AgentNetException("agent-taken", $"A program on the nodes has an agent named '{descriptor.Name}'. Choose another name for the worker.");

        if (_instance is null && descriptor.Capabilities.FirstOrDefault(capability => capability.Needs.Count > 0) is { } demanding)
            throw new AgentNetException("invalid-request", $"'{demanding.Name}' needs resources of a node, and no node has started {id}. Leave out needs, and limit its tasks by maxConcurrency.");

        RequireOwn(id);
        registry.Wait.ThrowIfWaiting();
        var untrusted = descriptor.Capabilities.Where(capability => capability.IsUntrusted).Select(capability => capability.Name).ToList();
        if (untrusted.Count > 0) format.Require(Feature.Untrusted);
        if (registry.View.Find(id) is null or { Status: AgentStatus.Removed })
            await new AgentAdmission(tasks, options).AdmitWorkerAsync(id, cancellationToken);
        await descriptors.SaveAsync(descriptor, cancellationToken);
        var worker = new RegisteredAgent
        {
            Id = id,
            Name = descriptor.Name,
            IsWorker = true,
            Capabilities = { descriptor.Capabilities.Select(capability => capability.Name) },
            Tags = { descriptor.Tags },
            Version = descriptor.Version,
            MaxConcurrency = descriptor.MaxConcurrency,
            DescriptorHash = descriptor.ComputeHash(),
            HasHealthCheck = healthCheck is not null,
            Client = _client,
            Host = _instance?.Node ?? "",
            Region = _instance is null || string.IsNullOrEmpty(options.Region) ? WorkerRules.RegionOf(descriptor) : options.Region,
            AwayFor = descriptor.AwayFor,
            UntrustedCapabilities = { untrusted },
        };
        if (descriptor.HasWeight) worker.Weight = descriptor.Weight;
        if (registry.View.Find(id) is null && await state.FindAsync(StatusKey, StateConsistency.Local, cancellationToken) is { } paused) worker.Status = paused.Get<AgentStatus>(id);
        if (!keepsStoredCheck || await _healthChecks.FindAsync(id, cancellationToken) is null) await _healthChecks.SetAsync(id, healthCheck, cancellationToken);
        await manager.ActorRef.AskSingletonAsync<WorkerIntroduced>(new IntroduceWorker { Worker = worker }, cancellationToken);

        // The next request to this node must find the worker. The other nodes see it a moment later.
        if (registry.View.Find(id) is not { Status: not AgentStatus.Removed } known || known.DescriptorHash != worker.DescriptorHash) await registry.RefreshAsync(cancellationToken);
        return worker;
    }

    /// <summary>Refuses a worker that another client has registered.</summary>
    public void RequireOwn(string id)
    {
        if (registry.View.Find(id) is { IsWorker: true, Status: not AgentStatus.Removed } worker && WorkerRules.FindOwnerProblem(worker, _client) is { } problem) throw new AgentNetException(problem);
    }

    /// <summary>Removes a worker from the registry. It gets no new tasks.</summary>
    public async Task LeaveAsync(string id, CancellationToken cancellationToken = default)
    {
        if (registry.View.Find(id) is not { IsWorker: true })
            throw new AgentNetException("unknown-agent", $"There is no worker '{id}'. Agents that run on nodes are removed when their service stops.");

        RequireOwn(id);
        await _healthChecks.SetAsync(id, check: null, cancellationToken);
        await manager.ActorRef.AskSingletonAsync<AgentStatusSet>(new SetAgentStatus { AgentId = id, Status = AgentStatus.Removed }, cancellationToken);
    }

    /// <summary>Checks a worker's health at once, because a task could not reach it. Does nothing for a worker without a health check.</summary>
    public void CheckHealth(string id) => manager.ActorRef.Tell(new CheckHealth { AgentId = id });

    /// <summary>Waits for the next task of this worker. Returns null if there is none in time.</summary>
    public Task<RunAttempt?> FetchAsync(string agentId, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        if (_instance is null) return FetchInTimeAsync(agentId, wait, cancellationToken);

        RequireOwn(agentId);
        return _instance.FetchAsync(agentId, stop => FetchInTimeAsync(agentId, wait, stop), cancellationToken);
    }

    private async Task<RunAttempt?> FetchInTimeAsync(string agentId, TimeSpan wait, CancellationToken cancellationToken)
    {
        // The connection of a worker that may be away can be dead for as long as its request waits.
        if (registry.View.Find(agentId) is { AwayFor: > 0 } && wait > options.Tasks.WorkerLease) wait = options.Tasks.WorkerLease;
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var left = wait - Stopwatch.GetElapsedTime(started);
            var time = left < TimeSpan.Zero ? TimeSpan.Zero : left < LongestRequest ? left : LongestRequest;
            var fetched = await FetchOnceAsync(agentId, time, cancellationToken);
            if (fetched is not null && await TakeAsync(fetched, cancellationToken) is { } work) return work;
            if (fetched is null && left <= time) return null;
        }
    }

    /// <summary>Renews the lease of a task. A worker that does not do so every 20 s loses the task.</summary>
    public async Task RenewAsync(WorkToken work, CancellationToken cancellationToken = default)
    {
        manager.ActorRef.Tell(new WorkerSeen { AgentId = work.AgentId });
        if (await IsWantedAsync(work.Attempt, cancellationToken))
        {
            _instance?.Renew(work.Attempt);
            return;
        }

        _instance?.End(work.Attempt);
        throw Lost(work, "Stop working on it.");
    }

    /// <param name="part">The next part of the result, or null.</param>
    /// <param name="partNumber">The number of this part, from 0. A part that is sent twice is recorded once.</param>
    public async Task ReportAsync(WorkToken work, Progress? progress, ReadOnlyMemory<byte>? part = null, int partNumber = 0, CancellationToken cancellationToken = default)
    {
        await RenewAsync(work, cancellationToken);
        var report = new ReportProgress { Attempt = work.Attempt, Node = NodeId.Outside, Progress = progress, FirstPart = partNumber };
        if (part is { } content) report.Parts.Add(await payloads.SaveAsync(work.Attempt.TaskId, content, cancellationToken: cancellationToken));
        await coordinator.ActorRef.AskSingletonAsync<ProgressRecorded>(report, cancellationToken);
    }

    /// <summary>Ends the task with a result. If the result does not match the schema of the capability, the task fails.</summary>
    public async Task CompleteAsync(WorkToken work, ReadOnlyMemory<byte> json, CancellationToken cancellationToken = default)
    {
        if (await FindViolationAsync(work, json, cancellationToken) is { } violation)
        {
            var problem = new Problem("schema-violation", $"The result does not fit its schema: {violation}");
            await FailAsync(work, problem, isPermanent: true, cancellationToken);
            throw new AgentNetException(problem);
        }

        var output = await payloads.SaveAsync(work.Attempt.TaskId, json, cancellationToken: cancellationToken);
        await EndAsync(work, new AttemptResult { Outcome = TaskState.Completed, Output = output }, cancellationToken);
    }

    /// <param name="isPermanent">True if a retry would not help.</param>
    public Task FailAsync(WorkToken work, Problem problem, bool isPermanent, CancellationToken cancellationToken = default) =>
        EndAsync(work, new AttemptResult { Outcome = TaskState.Failed, Problem = problem, Permanent = isPermanent }, cancellationToken);

    /// <summary>Declines the task, which then goes to another agent.</summary>
    public Task DeclineAsync(WorkToken work, string reason, CancellationToken cancellationToken = default) => EndAsync(
        work, new AttemptResult { Outcome = TaskState.Failed, Declined = true, Problem = new Problem(TaskDeclinedException.Code, reason) }, cancellationToken);

    /// <summary>Ends the attempt. Repeating the call is safe.</summary>
    internal async Task EndAsync(WorkToken work, AttemptResult result, CancellationToken cancellationToken)
    {
        if (!(await RecordAsync(work, result, cancellationToken)).Late) return;

        // The worker may have sent this result before without receiving the answer. Lost attempts are pending too, but have a problem.
        var attempts = (await tasks.GetAsync(work.Attempt.TaskId, cancellationToken)).Attempts;
        if (!attempts.Any(attempt => attempt.Token.Equals(work.Attempt.Token) && attempt.Outcome == result.Outcome && !attempt.Late
            && (!result.Sleeps || attempt.Problem?.Code == result.Problem?.Code)))
            throw Lost(work, "What you sent is recorded, but does not change the task.");
    }

    private async Task<ResultRecorded> RecordAsync(WorkToken work, AttemptResult result, CancellationToken cancellationToken)
    {
        (result.Attempt, result.AgentId, result.Node) = (work.Attempt, work.AgentId, NodeId.Outside);
        result.EndedAt = Clock.GetUtcNow().ToUnixTimeMilliseconds();
        manager.ActorRef.Tell(new WorkerSeen { AgentId = work.AgentId });
        var recorded = await coordinator.ActorRef.AskSingletonAsync<ResultRecorded>(result, cancellationToken);
        _instance?.End(work.Attempt);
        return recorded;
    }

    /// <summary>Begins the lease that makes the worker responsible for a task. Returns null if the task was cancelled, or cannot run now.</summary>
    private async Task<RunAttempt?> TakeAsync(RunAttempt run, CancellationToken cancellationToken)
    {
        try
        {
            var work = await IsWantedAsync(run.Attempt, cancellationToken) ? await PrepareAsync(run, cancellationToken) : null;
            cancellationToken.ThrowIfCancellationRequested();
            return work;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The worker or this node is stopping. The task would wait for the end of its lease, which counts as a crash.
            var problem = new Problem("worker-silent", $"{run.AgentId} has ended its request before it got the task.");
            coordinator.ActorRef.Tell(new AttemptRejected { Attempt = run.Attempt, IsStopped = true, Problem = problem });
            throw;
        }
    }

    private async Task<RunAttempt?> FetchOnceAsync(string agentId, TimeSpan wait, CancellationToken cancellationToken)
    {
        var fetch = new FetchWork { AgentId = agentId, RequestId = Guid.NewGuid().ToString("n"), Wait = (long)wait.TotalMilliseconds, Client = _client };
        try
        {
            // There is no answer while the manager moves to another node.
            var answer = await manager.ActorRef.AskOrNullAsync<object>(fetch, wait + TimeForAnswer, cancellationToken);
            return answer is Problem refusal ? throw new AgentNetException(refusal) : ((WorkFetched?)answer)?.Work;
        }
        catch (OperationCanceledException)
        {
            manager.ActorRef.Tell(new StopFetching { AgentId = agentId, RequestId = fetch.RequestId });
            throw;
        }
    }

    /// <summary>
    /// Adds the results of other tasks that the input refers to, and what the worker remembers. Returns null if a result is missing, and the task has
    /// failed, or if the task sleeps on.
    /// </summary>
    private async Task<RunAttempt?> PrepareAsync(RunAttempt run, CancellationToken cancellationToken)
    {
        if (!run.Task.UsesResults && run.Memory is null) return run;

        try
        {
            // On the coordinator's node, this is the coordinator's own object.
            var complete = run.Clone();
            if (run.Task.UsesResults) complete.Task.Input = PayloadStore.ToInline(await tasks.Inputs.ReadAsync(run.Task, cancellationToken));
            return run.Memory is null || await WakeAsync(complete, cancellationToken) ? complete : null;
        }
        catch (PermanentTaskException impossible)
        {
            await FailAsync(new WorkToken(run.AgentId, run.Attempt), Problem.Of(impossible), isPermanent: true, cancellationToken);
            return null;
        }
    }

    private async Task<bool> IsWantedAsync(AttemptId attempt, CancellationToken cancellationToken)
    {
        var renewal = new RenewLeases { Node = NodeId.Outside, Attempts = { attempt } };
        return (await coordinator.ActorRef.AskSingletonAsync<LeasesRenewed>(renewal, cancellationToken)).Unwanted.Count == 0;
    }

    /// <summary>Checks a result against its schema. The task is read only if the worker has an output schema.</summary>
    private async Task<string?> FindViolationAsync(WorkToken work, ReadOnlyMemory<byte> json, CancellationToken cancellationToken)
    {
        if (registry.View.Find(work.AgentId) is not { } agent) return null;
        if ((await descriptors.GetAsync(agent, cancellationToken)).Capabilities.All(capability => capability.OutputSchema == "")) return null;

        var task = await tasks.GetAsync(work.Attempt.TaskId, cancellationToken);
        return (await descriptors.GetOutputSchemaAsync(agent, task.Request.Capability, cancellationToken)).FindViolation(json);
    }

    private static AgentNetException Lost(WorkToken work, string advice) => new(
        "attempt-lost", $"Task '{work.Attempt.TaskId}' was cancelled, has timed out, or was given to another agent. {advice}");
}
