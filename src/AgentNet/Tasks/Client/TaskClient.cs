using System.Data.Common;
using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Schemas;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks.Client;
using AgentNet.Tasks.Inputs;
using AgentNet.Tasks.Store;
using AgentNet.Telemetry;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>Submits, finds and awaits tasks, from any node. Refused requests throw an <see cref="AgentNetException"/>.</summary>
public sealed partial class TaskClient(
    IRequiredActor<Coordinator> coordinator,
    TurnReader turns,
    TaskResults results,
    TaskAdmission admission,
    PayloadStore payloads,
    TaskStore store,
    StoreFormat format)
{
    private static readonly TimeSpan FeedTimeout = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(30);

    // A batch is one message, which must fit into a frame, see node.conf.
    private const int MaxBatchBytes = 3 << 20;

    private const int EraseBatchSize = 10_000;

    private readonly SubmissionSender _submissions = new(coordinator);
    private readonly EndedTaskReader _ended = new(store);

    /// <summary>Reads the inputs of tasks for their agents.</summary>
    internal InputResolver Inputs => field ??= new(this, payloads.Patient);

    internal AgentNetOptions Options => admission.Options;

    internal DecisionStore Decisions => store.Decisions;

    /// <summary>Programs for 0.2 may repeat an id at each start, and expect its task to exist even after it has expired.</summary>
    private bool RefusesDeletedIds => admission.Options.Has(Change.DeletedIdsAreRefused);

    /// <summary>Submits a task. When this returns, the task is in the journal and will be done. A task without an id gets one.</summary>
    public async Task<SubmittedTask> SubmitAsync(TaskRequest task, CancellationToken cancellationToken = default) =>
        (await SubmitAsync([task], cancellationToken))[0];

    /// <summary>Submits a batch, of which all tasks are accepted or none. They may depend on each other.</summary>
    public Task<IReadOnlyList<SubmittedTask>> SubmitAsync(IReadOnlyCollection<TaskRequest> tasks, CancellationToken cancellationToken = default) =>
        SubmitAsync(tasks, canWait: false, RefusesDeletedIds, cancellationToken);

    /// <summary>Submits tasks for a sender that needs no result, and may repeat itself. A task that has run and was deleted since counts as existing.</summary>
    internal Task SubmitOnceAsync(WorkOrigin? origin, IReadOnlyCollection<TaskRequest> tasks, CancellationToken cancellationToken) =>
        SubmitAsync(origin, tasks, canWait: false, refusesDeleted: false, cancellationToken);

    /// <summary>Submits a task for work that was begun earlier or elsewhere.</summary>
    /// <param name="origin">What has travelled with that work, or null if no agent has begun it.</param>
    internal async Task<SubmittedTask> SubmitForAsync(WorkOrigin? origin, TaskRequest task, CancellationToken cancellationToken) =>
        (await SubmitAsync(origin, [task], canWait: false, refusesDeleted: true, cancellationToken))[0];

    /// <inheritdoc cref="TaskAdmission.FindInputSchemaAsync"/>
    internal Task<string> FindInputSchemaAsync(string capability, CancellationToken cancellationToken) =>
        admission.FindInputSchemaAsync(capability, cancellationToken);

    /// <param name="canWait">Whether these sub-tasks are refused at the usual limit of open tasks, instead of twice that.</param>
    internal async Task<IReadOnlyList<SubmittedTask>> SubmitAsync(
        IReadOnlyCollection<TaskRequest> tasks, bool canWait, bool refusesDeleted, CancellationToken cancellationToken)
    {
        using var admitted = tasks.Count == 1 ? await AdmitAsync(tasks.First(), cancellationToken) : null;
        var origin = Tenant.Current.IsAtWork && tasks.Any(task => task.ParentId == "") ? Tenant.Current.PassOn(Way.Task) : null;
        try
        {
            return await SubmitAsync(origin, tasks, canWait, refusesDeleted, cancellationToken);
        }
        catch (DbException away)
        {
            throw new AgentNetException("coordinator-unavailable", $"The database does not answer: {away.Message}", away);
        }
    }

    /// <summary>Every task is submitted here, and so gets what its origin passes on, and passes the rules over calls.</summary>
    private async Task<IReadOnlyList<SubmittedTask>> SubmitAsync(
        WorkOrigin? origin, IReadOnlyCollection<TaskRequest> tasks, bool canWait, bool refusesDeleted, CancellationToken cancellationToken)
    {
        using var span = Tracing.Start("submit", tasks.Count == 1 ? tasks.First().Capability : "batch", ActivityKind.Producer, tasks.FirstOrDefault()?.TraceParent ?? "");
        var tenant = Tenant.Current;
        if (origin?.Untrusted is not null) format.Require(Feature.Untrusted);
        var requests = tasks.Select(task => Identify(task, origin)).ToArray();
        foreach (var task in requests) await admission.CheckAsync(task, cancellationToken);
        if (tenant.IsRestricted) await ResolveDependenciesAsync(requests, cancellationToken);
        else if (tenant.IsConfined || (!tenant.IsAtWork && origin is { KeepsPerson: true }))
            await CheckReferencesAsync(requests, origin?.Person ?? tenant.Person, cancellationToken);

        // The coordinator checks the requests too. Checking them here first keeps invalid ids and inputs out of the store.
        foreach (var task in requests)
            if (TaskRequestRules.Check(task) is { } wrong) throw new AgentNetException(tenant.Leave(wrong)!);

        await WorkGuard.CheckAsync(tasks, cancellationToken);
        foreach (var task in requests) admission.Callers?.AddTo(task);
        var upload = await CountUploadAsync(requests, cancellationToken);
        foreach (var task in requests) await StoreInputAsync(task, cancellationToken);
        foreach (var question in tasks)
            if (question.ApprovalCall is { } call) await payloads.AddAsync(tenant.EnterNew(question.Id), ApprovalCall.PayloadName, call, cancellationToken);
        try
        {
            var submission = new SubmitTasks
            {
                Tasks = { requests }, CanWait = canWait, RefusesDeleted = refusesDeleted, Origin = admission.Origin, WorkOrigin = origin,
                IsAdmitted = tasks.Count == 1 && tasks.First().IsAdmitted,
            };
            var size = submission.CalculateSize();
            if (size > MaxBatchBytes)
                throw new AgentNetException("batch-too-large", $"The batch has {size} bytes, and the limit is {MaxBatchBytes}. Submit it in parts.");

            // The coordinator knows only recent tasks. Older ones are in the store.
            var named = new List<string>();
            foreach (var task in tasks)
                if (task is { Id: not "", HasNewId: false } && task.FreeId?.Covers(task.Id) != true) named.Add(tenant.EnterNew(task.Id));
            foreach (var task in requests)
                if (task.Dependencies.Count > 0) named.AddRange(task.Dependencies);
            if (named.Count > 0) submission.EndedTasks.Add(await _ended.FindAsync(named, cancellationToken));
            if (submission.EndedTasks.Count > 0) size = submission.CalculateSize();
            var answer = await _submissions.SendAsync(submission, size).WaitAsync(cancellationToken);
            if (answer is Problem { Code: Problem.TaskDeleted }) answer = await ConfirmDeletionAsync(submission, answer, cancellationToken);
            var submitted = SingletonAnswers.Unwrap<TasksSubmitted>(answer);
            IReadOnlyList<SubmittedTask> accepted = tenant.Name == "" && !tenant.IsRestricted ? submitted.Tasks : [.. submitted.Tasks.Select(tenant.Leave)];
            if (submitted.Number > 0 && ChatInput.Is(requests[0].Input))
                accepted[0].Accepted = new TaskInfo { Request = requests[0].Clone(), Number = submitted.Number, SubmittedAt = submitted.SubmittedAt };
            return accepted;
        }
        catch (AgentNetException refused) when (refused.Code is not ("coordinator-unavailable" or "coordinator-timeout"))
        {
            await DeleteInputsAsync(requests, cancellationToken);
            if (upload is var (counts, bytes)) await admission.Uploads!.ReturnAsync(counts, bytes, cancellationToken);
            throw;
        }
    }

    /// <summary>Looks an id up ahead of its submission, so that the query can run beside others. Returns null if the store has such a task.</summary>
    internal async Task<FreeId?> CheckIdAsync(string taskId, CancellationToken cancellationToken)
    {
        var free = new FreeId(taskId);
        return (await _ended.FindAsync([Tenant.Current.EnterNew(taskId)], cancellationToken)).Any() ? null : free;
    }

    /// <summary>Repeats a submission if its task is not deleted, but has reached the store just after that was read. Returns the last answer.</summary>
    private async Task<object> ConfirmDeletionAsync(SubmitTasks submission, object answer, CancellationToken cancellationToken)
    {
        while (answer is Problem { Code: Problem.TaskDeleted })
        {
            var missing = submission.Tasks.Select(task => task.Id).Except(submission.EndedTasks.Select(task => task.Id)).ToList();
            if ((await _ended.FindAsync(missing, cancellationToken)).ToList() is not { Count: > 0 } stored) break;

            submission = new SubmitTasks(submission) { EndedTasks = { stored } };
            answer = await _submissions.SendAsync(submission, submission.CalculateSize()).WaitAsync(cancellationToken);
        }

        return answer;
    }

    /// <summary>Submits a task and waits until it has ended, successfully or not. Cancelling the wait does not cancel the task.</summary>
    /// <example><code>
    /// var ended = await tasks.RunAsync(new TaskRequest { Capability = "greet", Input = Payload.FromObject("Ada") });
    /// var greeting = await tasks.ReadAsync&lt;string>(ended.Result);
    /// </code></example>
    public async Task<TaskEnded> RunAsync(TaskRequest task, CancellationToken cancellationToken = default)
    {
        var submitted = await SubmitAsync(task, cancellationToken);
        return await WaitAsync(submitted.Id, isOpen: !submitted.Existing, cancellationToken);
    }

    /// <summary>Waits until a task has ended, and returns immediately if it ended earlier.</summary>
    public Task<TaskEnded> WaitAsync(string taskId, CancellationToken cancellationToken = default) => WaitAsync(taskId, isOpen: false, cancellationToken);

    /// <param name="isOpen">Whether the task was accepted a moment ago, so that this node cannot have missed its end.</param>
    internal async Task<TaskEnded> WaitAsync(string taskId, bool isOpen, CancellationToken cancellationToken)
    {
        var ended = await WaitUnmarkedAsync(taskId, isOpen, cancellationToken);
        await UntrustedMark.AddToCurrentAsync(ended.Untrusted, cancellationToken);
        return ended;
    }

    /// <summary>Waits without marking the current work with what the task has read, for a caller that chooses the moment of that itself.</summary>
    internal async Task<TaskEnded> WaitUnmarkedAsync(string taskId, bool isOpen, CancellationToken cancellationToken)
    {
        // This node or its relay learns of all tasks that end from now on. If it does not know the result soon, the task may have ended before.
        var tenant = Tenant.Current;
        var id = await ResolveAsync(taskId, cancellationToken);
        for (var time = isOpen ? PollInterval : FeedTimeout; ; time = PollInterval)
        {
            // An outcome does not name its capability.
            var mayBeHidden = !isOpen && tenant.Key is { HidesResults: true };
            if (await results.WaitAsync(id, time, cancellationToken) is { } ended && !mayBeHidden) return tenant.Leave(ended);
            if (await FindEndAsync(taskId, cancellationToken) is { } missed) return missed;
        }
    }

    private async Task<TaskEnded?> FindEndAsync(string taskId, CancellationToken cancellationToken)
    {
        var task = await Retry.WhileUnavailableAsync(() => GetAsync(taskId, cancellationToken), cancellationToken);
        return task.EndedAt == 0 ? null : task.ToEnded();
    }

    /// <summary>Reads the content of a payload, such as the result of a task. Fields that the type lacks are ignored.</summary>
    public async Task<T?> ReadAsync<T>(Payload? payload, CancellationToken cancellationToken = default) =>
        TolerantJson.Default.Read<T>((await payloads.ReadAsync(payload, cancellationToken)).Span);

    /// <summary>Creates a payload that is stored as long as the task.</summary>
    internal ValueTask<Payload> SaveAsync<T>(string taskId, T content, CancellationToken cancellationToken) =>
        payloads.SaveAsync(Tenant.Current.Enter(taskId), JsonSerializer.SerializeToUtf8Bytes(content, AgentJson.Options), cancellationToken: cancellationToken);

    /// <summary>Cancels a task or a batch with all sub-tasks. Returns the number of tasks that were cancelled.</summary>
    public async Task<int> CancelAsync(CancelTasks cancel, CancellationToken cancellationToken = default)
    {
        var own = new CancelTasks(cancel)
        {
            TaskId = await ResolveCancelledAsync(cancel.TaskId, cancellationToken), BatchId = Tenant.Current.EnterNew(cancel.BatchId),
        };
        for (var count = 0; ;)
        {
            var cancelled = await AskAsync<TasksCancelled>(own, cancellationToken);
            count += cancelled.Count;
            if (!cancelled.HasMore) return count;
        }
    }

    /// <summary>Starts a task now that was to start later, or that is held.</summary>
    public Task StartAsync(string taskId, CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("start a task before its time");
        return AskAsync<TaskStarting>(new StartTask { TaskId = Tenant.Current.Enter(taskId) }, cancellationToken);
    }

    /// <summary>Changes the priority of a task and its sub-tasks, from 0 to 10. Tasks with a higher priority start first.</summary>
    public Task ChangePriorityAsync(string taskId, int priority, CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("change priorities");
        return AskAsync<PriorityChanged>(new ChangePriority { TaskId = Tenant.Current.Enter(taskId), Priority = priority }, cancellationToken);
    }

    /// <summary>Removes the content of deleted tasks from the memory of all nodes.</summary>
    internal async Task EraseAsync(IEnumerable<string> taskIds, CancellationToken cancellationToken)
    {
        foreach (var some in taskIds.Chunk(EraseBatchSize)) await AskAsync<TasksErased>(new EraseTasks { Ids = { some } }, cancellationToken);
    }

    /// <summary>Adds a step of an attempt to the task's history, if all nodes can read it.</summary>
    internal async Task RecordAsync(AttemptId attempt, TaskStep step, CancellationToken cancellationToken)
    {
        var record = new RecordStep { Attempt = attempt, Step = step };
        await Retry.WhileUnavailableAsync(() => AskAsync<StepRecorded>(record, cancellationToken), cancellationToken);
    }

    /// <summary>Adds sources to the mark of an open task, and returns when that is stored.</summary>
    internal Task MarkAsync(MarkTask mark, CancellationToken cancellationToken) =>
        Retry.WhileUnavailableAsync(() => AskAsync<TaskMarked>(mark, cancellationToken), cancellationToken);

    /// <summary>Returns the statistics of all tasks. Those of a tenant count only its tasks that are still stored, without latencies and rates.</summary>
    public Task<Statistics> GetStatisticsAsync(CancellationToken cancellationToken = default) => Tenant.Current is { Name: "", IsRestricted: false }
        ? AskAsync<Statistics>(new GetStatistics(), cancellationToken)
        : TenantStatistics.CountAsync(this, store, cancellationToken);

    /// <summary>Returns a copy of a request as it is stored: with an id, its inherited limits, and the current trace, tenant and person.</summary>
    internal static TaskRequest Identify(TaskRequest task, WorkOrigin? origin)
    {
        // Clone would create each list twice.
        var request = new TaskRequest();
        request.MergeFrom(task);
        if (request.Id == "") request.Id = NewTaskId.Create();
        request.TraceParent = Activity.Current?.Id ?? request.TraceParent;
        if (request.ParentId == "") origin?.ApplyTo(request);
        else Tenant.Current.LimitSubTask(request);
        AssignPerson(request);
        Tenant.Current.Enter(request);
        return request;
    }

    /// <summary>Deletes the stored inputs of refused tasks, unless the same task was submitted before.</summary>
    private async Task DeleteInputsAsync(IEnumerable<TaskRequest> refused, CancellationToken cancellationToken)
    {
        var ids = refused.Where(task => task.Input?.Stored is not null).Select(task => task.Id).ToHashSet();
        if (ids.Count == 0) return;

        foreach (var known in await FindStoredAsync(new FindTasks { Ids = { ids }, Limit = ids.Count }, cancellationToken)) ids.Remove(known.Request.Id);
        foreach (var id in ids) await payloads.DeleteRefusedAsync(id, cancellationToken);
    }

    /// <summary>Stores a large input with its own task. A payload of another task, such as its result, would be deleted with that one.</summary>
    private async ValueTask StoreInputAsync(TaskRequest task, CancellationToken cancellationToken)
    {
        if (task.Input is { SealedFor: "", BodyCase: Payload.BodyOneofCase.Inline, Inline.Length: <= PayloadStore.MaxInlineSize })
            task.Input = payloads.Seal(task.Id, task.Input);
        else if (task.Input is { BodyCase: Payload.BodyOneofCase.Inline } || (task.Input?.Stored is { } stored && stored.Owner != task.Id))
            task.Input = await payloads.SaveAsync(task.Id, await payloads.ReadAsync(task.Input, cancellationToken), task.Input.ContentType, cancellationToken);
    }

    /// <summary>Sends a command to the coordinator, and throws its refusal.</summary>
    internal Task<T> AskAsync<T>(IMessage command, CancellationToken cancellationToken) =>
        coordinator.ActorRef.AskSingletonAsync<T>(command, cancellationToken);
}
