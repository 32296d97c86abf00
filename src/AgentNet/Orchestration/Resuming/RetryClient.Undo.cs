using AgentNet.Agents;
using AgentNet.Durable.Undo;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Retries;

/// <summary>Lets a task go on without undos that do not succeed.</summary>
public sealed partial class RetryClient
{
    private static void CheckUndoOptions(TaskInfo task, RetryOptions options)
    {
        var id = task.Request.Id;
        if ((options.SkipUndo && options.GiveUp) || options.Reuse || options.Again || !string.IsNullOrEmpty(options.From) || options.Budget is not null)
            throw new AgentNetException("invalid-request", "Use either 'skipUndo' or 'giveUp', without 'from', 'reuse', 'again' and 'budget'.");
        if (!task.IsUndoing)
            throw new AgentNetException("invalid-request", $"Task '{id}' is not undoing its work. See what it does with: agentnet task {id}");
        if (options.SkipUndo && task is not { IsHeld: true, Undo.HasBegun: true })
            throw new AgentNetException("invalid-request", $"Task '{id}' is not held at an undo. Wait for it, or end it without its undos by 'giveUp'.");
    }

    private async Task<RetryPlan> PlanWithoutUndoAsync(TaskInfo task, RetryOptions options, CancellationToken cancellationToken)
    {
        var history = await _histories.ReadAsync(Tenant.Current.Enter(task.Request.Id), cancellationToken);
        var left = history.UndoLog.Plan(task.Undo.Ending.State).Where(work => work.IsDue).Take(options.SkipUndo ? 1 : int.MaxValue);
        List<TaskOperation> notUndone =
        [
            .. from work in left
               select new TaskOperation(work.Operation.Number, work.Operation.Begun.Kind.ToString().ToLowerInvariant(), work.Name, TaskOperation.Completed),
        ];
        if (options.GiveUp)
        {
            var below = await _tasks.FindAsync(new FindTasks { BelowIds = { task.Request.Id }, Limit = int.MaxValue }, cancellationToken);
            notUndone.AddRange(below.Where(subTask => subTask is { IsUndoing: true, Undo.Pool: not "" })
                .Select(subTask => new TaskOperation(0, "task", subTask.Request.Capability, TaskOperation.Open, subTask.Request.Id)));
        }

        return new RetryPlan(task.Request.Id, task.Request.Id) { IsHeld = true, NotUndone = notUndone };
    }

    private async Task GoOnWithoutUndoAsync(RetryPlan plan, RetryOptions options, CancellationToken cancellationToken)
    {
        if (options.GiveUp)
        {
            const string Reason = "An operator has ended the task. What it has not undone stays done.";
            await _tasks.CancelAsync(new CancelTasks { TaskId = plan.TaskId, Reason = Reason, GivesUpUndo = true }, cancellationToken);
            return;
        }

        // The step of the undo finds this as its result.
        var skipped = JsonSerializer.SerializeToUtf8Bytes(new UndoResult(UndoResult.Skipped), AgentJson.Options);
        foreach (var work in plan.NotUndone)
            await _payloads.AddAsync(Tenant.Current.Enter(plan.TaskId), UndoLog.NameOfResult(work.Number), skipped, cancellationToken);
        await _tasks.StartAsync(plan.TaskId, cancellationToken);
    }
}
