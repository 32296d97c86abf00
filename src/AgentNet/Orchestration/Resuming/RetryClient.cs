using AgentNet.Common;
using AgentNet.Durable.Matching;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Orchestration.Resuming;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Retries;

/// <summary>
/// Continues tasks that have failed or are held, without repeating their finished work. A failed task stays failed: its retry is a new task.
/// Refused requests throw an <see cref="AgentNetException"/>. See docs/durable/failures.md.
/// </summary>
public sealed partial class RetryClient
{
    private const string NotRetryable = "not-retryable";
    private const int NamesInMessage = 5;

    private readonly TaskClient _tasks;
    private readonly PayloadStore _payloads;
    private readonly HistoryStore _histories;
    private readonly RetryPlanner _planner;
    private readonly TimeProvider _clock;

    internal RetryClient(TaskClient tasks, PayloadStore payloads, HistoryStore histories, RetryPlanner planner, TimeProvider clock)
    {
        _tasks = tasks;
        _payloads = payloads;
        _histories = histories;
        _planner = planner;
        _clock = clock;
    }

    internal IRetryCheck[] Checks { get; init; } = [];

    /// <summary>Returns what <see cref="RetryAsync"/> would do, and changes nothing.</summary>
    public async Task<RetryPlan> PlanAsync(string taskId, RetryOptions? options = null, CancellationToken cancellationToken = default) =>
        (await PrepareAsync(taskId, options ?? new RetryOptions(), cancellationToken)).Plan;

    /// <summary>Submits the retry of a failed task, or wakes a held one. A task has one retry: a repeated request returns the same.</summary>
    public async Task<RetryPlan> RetryAsync(string taskId, RetryOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new RetryOptions();
        var (plan, request) = await PrepareAsync(taskId, options, cancellationToken);
        if (plan.Existing) return plan;
        if (plan.FailedDependencies is [var first, ..])
            throw new AgentNetException("dependency-not-retried", $"Task '{taskId}' depends on a failed task. Retry that first: agentnet retry {first}");
        if (plan.NeedsConfirmation && !options.Confirm) throw new AgentNetException("confirmation-needed", ExplainConfirmation(plan));

        if (options.SkipUndo || options.GiveUp)
        {
            await GoOnWithoutUndoAsync(plan, options, cancellationToken);
            return plan;
        }

        if (plan.IsHeld)
        {
            if (options.Reuse || options.Again) await _histories.DecideAsync(Tenant.Current.Enter(taskId), options.Reuse, cancellationToken);
            await _tasks.StartAsync(taskId, cancellationToken);
            return plan;
        }

        try
        {
            // The retry reuses results of the failed task, and so begins with all that this has read.
            var failed = await _tasks.GetAsync(taskId, cancellationToken);
            var origin = failed.Untrusted is null ? failed.Origin : new WorkOrigin(failed.Origin ?? new WorkOrigin()) { Untrusted = failed.Untrusted };
            var submitted = await _tasks.SubmitForAsync(origin, request, cancellationToken);
            return submitted.Existing ? new RetryPlan(plan.TaskId, plan.RetryId) { Existing = true } : plan;
        }
        catch (AgentNetException taken) when (taken.Code == "duplicate-id")
        {
            // Another client was faster, with other options. Or a task that is no retry has this id.
            return await PlanAsync(taskId, options, cancellationToken) is { Existing: true } existing ? existing : throw new AgentNetException(
                NotRetryable, $"The retry of '{taskId}' would have the id '{plan.RetryId}', which another task has. Submit the work as a new task.", taken);
        }
    }

    /// <summary>Returns the calls, steps and waits of a task in the order in which they began, or the stages of a workflow.</summary>
    public async Task<IReadOnlyList<TaskOperation>> GetHistoryAsync(string taskId, CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("read the history of a task");
        return await _planner.ListAsync(await _tasks.GetAsync(taskId, cancellationToken), cancellationToken);
    }

    /// <summary>Returns the retries of those of these tasks that have one, by the id of the failed task.</summary>
    public async Task<IReadOnlyDictionary<string, TaskInfo>> FindRetriesAsync(IEnumerable<TaskInfo> tasks, CancellationToken cancellationToken = default)
    {
        var failed = tasks.Where(task => RetryRequests.HasFailed(task) && task.Request.ParentId == "").Select(task => task.Request).ToList();
        if (failed.Count == 0) return new Dictionary<string, TaskInfo>();

        var found = await _tasks.FindAsync(new FindTasks { Ids = { failed.Select(RetryRequests.IdOf) }, Limit = failed.Count }, cancellationToken);
        return found.Where(retry => retry.Request is { RetryOf.Count: > 0, ParentId: "" }).ToDictionary(retry => retry.Request.RetryOf[0]);
    }

    private static string ExplainConfirmation(RetryPlan plan)
    {
        var again = plan.Again.Count == 0 ? "" : $" It would repeat {NamesOf(plan.Again)}.";
        var after = plan.AfterFailure.Count == 0 ? "" : $" It would not undo {NamesOf(plan.AfterFailure)}, which finished after the failure.";
        var left = plan.NotUndone.Count == 0 ? "" : $" It would never undo {NamesOf(plan.NotUndone)}.";
        return $"The retry of '{plan.TaskId}' must be confirmed.{again}{after}{left} See the details with: agentnet retry {plan.TaskId} --dry-run";

        static string NamesOf(IEnumerable<TaskOperation> operations)
        {
            var names = operations.Select(operation => $"'{operation.Name}'").Distinct().ToList();
            return string.Join(", ", names.Take(NamesInMessage)) + (names.Count > NamesInMessage ? $" and {names.Count - NamesInMessage} more" : "");
        }
    }

    private static RetryPlan PlanHeld(TaskInfo task, RetryOptions options)
    {
        var id = task.Request.Id;
        if (!string.IsNullOrEmpty(options.From) || options.Budget is not null)
            throw new AgentNetException("invalid-request", $"Task '{id}' is held. Leave out 'from' and 'budget', which are for failed tasks.");

        var hold = task.Problem.Reason;
        var isAtUndo = hold.HeldFor is Problem.UndoFailed or Problem.UndoCrashed;
        if (isAtUndo && (options.Again || (options.Reuse && !hold.MayReuse)))
            throw new AgentNetException("invalid-request", $"Task '{id}' is held at an undo. Leave out 'reuse' and 'again', or use 'skipUndo'.");
        if (options.Again && hold.MayDrop) return new RetryPlan(id, id) { IsHeld = true };
        if ((options.Reuse || options.Again) && hold.HeldFor == CodeWarnings.MismatchCode)
            throw new AgentNetException("invalid-request", $"Task '{id}' cannot go on with this version of its code. {task.Problem.Message}");
        if (options.Again && hold.HeldFor != CodeWarnings.CallChangedCode)
            throw new AgentNetException("invalid-request", $"Task '{id}' has no call that could run again. With 'reuse' it goes on despite this: {task.Problem.Message}");

        TaskOperation[] again = options.Again ? [Subject("call", "with its new input")]
            : options.Reuse && MatchWarnings.MaySwap(hold) ? [Subject("step", "possibly for some items twice, and for others never")]
            : [];
        return new RetryPlan(id, id) { IsHeld = true, Again = again };

        TaskOperation Subject(string kind, string note) =>
            new(0, kind, hold.Subject == "" ? task.Request.Capability : hold.Subject, TaskOperation.Completed, Note: note);
    }

    private async Task<(RetryPlan Plan, TaskRequest Request)> PrepareAsync(string taskId, RetryOptions options, CancellationToken cancellationToken)
    {
        Tenant.Current.RefusePerson("retry tasks");
        if (options.Reuse && options.Again)
            throw new AgentNetException("invalid-request", "A call either gets its earlier result or runs again. Choose 'reuse' or 'again'.");

        var task = await _tasks.GetAsync(taskId, cancellationToken);
        var leavesUndo = options.SkipUndo || options.GiveUp;
        if (leavesUndo) CheckUndoOptions(task, options);
        else if (!task.IsHeld) await CheckFailedAsync(task, options, cancellationToken);

        var input = task.Request.Input is { } stored ? PayloadStore.ToInline(await _payloads.ReadAsync(stored, cancellationToken), stored.ContentType) : null;
        var request = RetryRequests.Create(task, input, _clock.GetUtcNow());
        options.Authorize?.Invoke(request);
        request.May = CapabilityList.Intersect(task.Request.May, request.May);
        if (leavesUndo) return (await PlanWithoutUndoAsync(task, options, cancellationToken), request);
        if (task.IsHeld) return (PlanHeld(task, options), request);

        var plan = new RetryPlan(task.Request.Id, request.Id);
        if ((await FindRetriesAsync([task], cancellationToken)).GetValueOrDefault(plan.TaskId) is { } retry)
        {
            await CheckSameAsync(task, retry, options, cancellationToken);
            return (plan with { Existing = true }, request);
        }

        foreach (var check in Checks)
            if (await check.FindObstacleAsync(task, cancellationToken) is { } obstacle) throw new AgentNetException(NotRetryable, obstacle);

        var effects = await _planner.PlanAsync(task, options.From ?? "", cancellationToken);
        request.RetryFrom = effects.From;
        request.Budget = options.Budget ?? RetryRequests.GetBudgetLeft(task);
        var blocking = await UpdateDependenciesAsync(task, request, cancellationToken);
        plan = plan with { Kept = effects.Kept, Again = effects.Again, AfterFailure = effects.AfterFailure, Undone = effects.Undone };
        return (plan with { FailedDependencies = blocking }, request);
    }

    private async Task CheckFailedAsync(TaskInfo task, RetryOptions options, CancellationToken cancellationToken)
    {
        var id = task.Request.Id;
        if (task.State == TaskState.Completed)
            throw new AgentNetException(NotRetryable, $"Task '{id}' has completed, so there is nothing to continue. To do all of it again, submit a new task.");
        if (task.EndedAt == 0)
        {
            var held = await _tasks.FindAsync(new FindTasks { BelowIds = { id }, Held = true, Limit = 1 }, cancellationToken);
            throw new AgentNetException(NotRetryable, held is [{ IsHeld: true } subTask]
                ? $"Task '{id}' waits for a sub-task that is held. Retry that one: agentnet retry {subTask.Request.Id}"
                : $"Task '{id}' has not ended, and is not held. See what it waits for with: agentnet task {id}");
        }

        if (task.Request.ParentId != "")
        {
            var root = await FindRootAsync(task, cancellationToken);
            throw new AgentNetException(NotRetryable, $"Task '{id}' is a sub-task, and its result would reach no task. Retry its root: agentnet retry {root}");
        }

        if (task.Request.Capability == DurableMessage.Capability)
            throw new AgentNetException(NotRetryable, $"'{id}' is a durable message. An operator can send it again with: agentnet deadletters resend {id}");
        if (RetryRequests.IsOfNetwork(task.Request))
            throw new AgentNetException(NotRetryable, $"Task '{id}' belongs to the cluster itself, and cannot be retried.");
        if (QuestionEvents.Is(task.Request) && await FindAsync(QuestionEvents.QuestionIdOf(task.Request), cancellationToken) is null)
            throw new AgentNetException(NotRetryable, $"The question of the event '{id}' has expired or was forgotten, so there is nothing to report.");
        if (options.Reuse || options.Again)
            throw new AgentNetException("invalid-request", $"Task '{id}' is not held. Leave out 'reuse' and 'again', or repeat work with 'from'.");
    }

    /// <summary>Refuses a request for another retry than the one that exists.</summary>
    private async Task CheckSameAsync(TaskInfo failed, TaskInfo retry, RetryOptions options, CancellationToken cancellationToken)
    {
        // A stage can be named by its number.
        var from = string.IsNullOrEmpty(options.From) ? "" : (await _planner.PlanAsync(failed, options.From, cancellationToken)).From;
        if (from == retry.Request.RetryFrom && (options.Budget is null || options.Budget.Equals(retry.Request.Budget))) return;

        throw new AgentNetException(
            "already-retried", $"Task '{failed.Request.Id}' was retried already, with other options. See its retry with: agentnet task {retry.Request.Id}");
    }

    private async Task<string> FindRootAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        while (task.Request.ParentId != "")
        {
            if (await FindAsync(task.Request.ParentId, cancellationToken) is not { } parent) return task.Request.ParentId;
            task = parent;
        }

        return (await FindNewestAsync(task, cancellationToken)).Request.Id;
    }

    /// <summary>Replaces failed dependencies by their retries. Returns those that have failed and have none.</summary>
    private async Task<List<string>> UpdateDependenciesAsync(TaskInfo failed, TaskRequest request, CancellationToken cancellationToken)
    {
        var blocking = new List<string>();

        // A task that has begun goes on with the results that it had. The submission adds those in its input as dependencies again.
        // It could not tell the ids of a person from those of others, so the task of a person keeps them.
        if (failed.AttemptCount > 0 && request.Person != "") return blocking;
        if (failed.AttemptCount > 0) request.Dependencies.Clear();
        foreach (var id in request.Dependencies.Distinct().ToList())
        {
            if (await FindAsync(id, cancellationToken) is not { } dependency) continue;

            var newest = await FindNewestAsync(dependency, cancellationToken);
            if (newest.Request.Id != id) RetryRequests.ReplaceDependency(request, id, newest.Request.Id);
            if (RetryRequests.HasFailed(newest) && request.OnFailedDependency != DependencyPolicy.Proceed) blocking.Add(newest.Request.Id);
        }

        return blocking;
    }

    /// <summary>Returns the last retry of a task, or the task itself.</summary>
    private async Task<TaskInfo> FindNewestAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        while ((await FindRetriesAsync([task], cancellationToken)).GetValueOrDefault(task.Request.Id) is { } retry) task = retry;
        return task;
    }

    private async Task<TaskInfo?> FindAsync(string id, CancellationToken cancellationToken) =>
        await _tasks.FindAsync(new FindTasks { Ids = { id }, Limit = 1 }, cancellationToken) is [var task] ? task : null;
}
