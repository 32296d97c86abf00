using AgentNet.Agents;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Retries;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Orchestration.Resuming;

/// <summary>Finds out what a failed task has done, and which of it a retry would keep or repeat.</summary>
internal sealed class RetryPlanner(
    TaskClient tasks, PayloadStore payloads, HistoryStore histories, AgentRegistry registry, AgentNetOptions options, TimeProvider clock)
{
    private const int QuerySize = 500;

    public async Task<IReadOnlyList<TaskOperation>> ListAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        if (await WorkflowPlanner.CreateAsync(task, tasks, payloads, clock.GetUtcNow(), cancellationToken) is { } workflow) return await workflow.ListAsync();

        var history = await ReadHistoryAsync(task, cancellationToken);
        return await SummarizeAsync(task, history, cancellationToken) is { Count: > 0 } operations
            ? [.. Describe(operations, new StepNumbers(history, options))]
            : await ListSubTasksAsync(task, cancellationToken);
    }

    /// <summary>Plans the retry of a task, and of the failed sub-tasks that it continues.</summary>
    public async Task<Effects> PlanAsync(TaskInfo failed, string from, CancellationToken cancellationToken)
    {
        var effects = await WorkflowPlanner.CreateAsync(failed, tasks, payloads, clock.GetUtcNow(), cancellationToken) is { } workflow
            ? await workflow.PlanAsync(from)
            : await PlanMethodAsync(failed, from, cancellationToken);
        foreach (var ids in effects.Continued.Concat(effects.Restarted).Chunk(QuerySize))
        {
            foreach (var subTask in (await tasks.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Length }, cancellationToken)).Reverse())
            {
                var inner = await PlanAsync(subTask, from: "", cancellationToken);
                effects.Again.AddRange(inner.Again.Select(OfSubTask));
                effects.Undone.AddRange(inner.Undone.Select(OfSubTask));
                if (effects.Restarted.Contains(subTask.Request.Id)) effects.Again.AddRange(inner.Kept.Concat(inner.AfterFailure).Select(OfSubTask));
                else effects.AfterFailure.AddRange(inner.AfterFailure.Select(OfSubTask));

                // The number belongs to the history of the sub-task, so a retry of the root cannot begin from it.
                TaskOperation OfSubTask(TaskOperation operation) => operation with { Number = 0, TaskId = operation.TaskId ?? subTask.Request.Id };
            }
        }

        return effects;
    }

    private static IEnumerable<TaskOperation> Describe(IEnumerable<OperationSummary> operations, StepNumbers numbers) =>
        from operation in operations
        let number = numbers.Show(operation.Number)
        where number > 0
        let taskId = operation.TaskId is { } id ? Tenant.Current.Leave(id) : null
        select new TaskOperation(number, operation.Kind, operation.Name, operation.State, taskId, operation.Undo);

    /// <summary>A history lacks the outcomes of sub-tasks that have ended while their parent slept or undid its work, or just before it ended.</summary>
    private async Task<IReadOnlyList<OperationSummary>> SummarizeAsync(TaskInfo task, StoredHistory history, CancellationToken cancellationToken)
    {
        var completed = new Dictionary<int, string>();
        foreach (var calls in history.Operations.Where(call => call is { Begun.Kind: OperationKind.Call, IsCompleted: false }).Chunk(QuerySize))
        {
            var numbers = calls.ToLookup(call => TaskIds.OfCall(Tenant.Current.Enter(task.Request.Id), call.Begun.Slot, 1), call => call.Number);
            var query = new FindTasks { Ids = { numbers.Select(call => call.Key) }, Limit = numbers.Count };
            foreach (var subTask in (await tasks.FindAsync(query, cancellationToken)).Where(subTask => subTask.State == TaskState.Completed))
                foreach (var number in numbers[Tenant.Current.Enter(subTask.Request.Id)]) completed[number] = subTask.Request.Id;
        }

        return [.. history.Summarize().Select(call =>
            completed.TryGetValue(call.Number, out var id) ? call with { State = TaskOperation.Completed, TaskId = id } : call)];
    }

    private async Task<Effects> PlanMethodAsync(TaskInfo failed, string from, CancellationToken cancellationToken)
    {
        var history = await ReadHistoryAsync(failed, cancellationToken);
        var numbers = new StepNumbers(history, options);
        from = numbers.ToStored(from);
        var plan = history.PlanRetry(from);
        var effects = new Effects(from);
        effects.Again.AddRange(Describe(plan.Again, numbers));
        effects.Undone.AddRange(Describe(plan.Undone.Select(operation => operation with { Undo = null }), numbers));
        effects.AfterFailure.AddRange(Describe(plan.AfterFailure, numbers));
        effects.Kept.AddRange(Describe(plan.Kept.Except(plan.AfterFailure), numbers));

        var operations = history.Summarize();
        if (operations.Count == 0)
            effects.Kept.AddRange((await ListSubTasksAsync(failed, cancellationToken)).Where(operation => operation.State == TaskOperation.Completed));

        // The history does not name the sub-task of a call that has no outcome, so these are matched by their capability.
        var first = operations.FirstOrDefault(operation => operation.Name == from) ?? operations.FirstOrDefault(operation => $"{operation.Number}" == from);
        var dropped = operations.Where(operation => from != "" && operation.Number >= first?.Number).Select(operation => operation.Name).ToHashSet();
        foreach (var subTask in await FindFailedSubTasksAsync(failed, cancellationToken))
            (dropped.Contains(subTask.Request.Capability) ? effects.Restarted : effects.Continued).Add(subTask.Request.Id);

        if (operations.Count == 0 && FindWorker(failed) is { } worker)
        {
            var note = $"the worker {worker} had begun it, and begins again";
            effects.Again.Add(new TaskOperation(0, "task", failed.Request.Capability, TaskOperation.Failed, failed.Request.Id, note));
        }

        return effects;
    }

    /// <summary>A retry copies the history at its first attempt. Until then, the history is that of the task before it.</summary>
    private async Task<StoredHistory> ReadHistoryAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        var history = await histories.ReadAsync(Tenant.Current.Enter(task.Request.Id), cancellationToken);
        foreach (var id in task.Request.RetryOf.TakeWhile(_ => history.Summarize().Count == 0))
            history = await histories.ReadAsync(Tenant.Current.Enter(id), cancellationToken);
        return history;
    }

    /// <summary>Returns the failed sub-tasks of a task and of those that it continues, unless a later sub-task has continued them.</summary>
    private async Task<List<TaskInfo>> FindFailedSubTasksAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        var (failed, continued) = (new List<TaskInfo>(), new HashSet<string>());
        foreach (var parentId in task.Request.RetryOf.Prepend(task.Request.Id))
        {
            foreach (var subTask in await tasks.FindAsync(new FindTasks { ParentId = parentId, Limit = int.MaxValue }, cancellationToken))
            {
                if (RetryRequests.HasFailed(subTask) && !subTask.Request.IsOfUndo && !continued.Contains(subTask.Request.Id)) failed.Add(subTask);
                continued.UnionWith(subTask.Request.RetryOf);
            }

            // A retry from an earlier step has left failed sub-tasks behind that nothing will continue.
            if (task.Request.RetryFrom != "") break;
        }

        return failed;
    }

    /// <summary>Tasks of earlier versions have no history, so only their sub-tasks can be listed.</summary>
    private async Task<List<TaskOperation>> ListSubTasksAsync(TaskInfo task, CancellationToken cancellationToken) =>
    [
        .. from subTask in (await tasks.FindAsync(new FindTasks { ParentId = task.Request.Id, Limit = int.MaxValue }, cancellationToken)).Reverse()
           let state = subTask.EndedAt == 0 ? TaskOperation.Open : RetryRequests.HasFailed(subTask) ? TaskOperation.Failed : TaskOperation.Completed
           select new TaskOperation(0, "call", subTask.Request.Capability, state, subTask.Request.Id),
    ];

    /// <summary>Returns the worker that has begun a task, or null. Without a history, nothing tells how far it got.</summary>
    private string? FindWorker(TaskInfo task) => task.Attempts
        .Where(attempt => attempt.Problem?.Code != TaskDeclinedException.Code)
        .Select(attempt => AgentId.PoolOf(attempt.AgentId))
        .LastOrDefault(name => registry.View.FindPool(name)?.IsWorker ?? registry.View.VersionsOffering(task.Request.Capability).Any(agent => agent.IsWorker));

    /// <summary>The lists of a <see cref="RetryPlan"/> while they are collected.</summary>
    /// <param name="From">The value for <see cref="TaskRequest.RetryFrom"/>.</param>
    internal sealed record Effects(string From)
    {
        public List<TaskOperation> Kept { get; } = [];

        public List<TaskOperation> Again { get; } = [];

        public List<TaskOperation> AfterFailure { get; } = [];

        public List<TaskOperation> Undone { get; } = [];

        /// <summary>The ids of failed sub-tasks that the retry continues.</summary>
        public HashSet<string> Continued { get; } = [];

        /// <summary>The ids of failed sub-tasks that begin anew, since they are not before <see cref="From"/>.</summary>
        public HashSet<string> Restarted { get; } = [];
    }
}
