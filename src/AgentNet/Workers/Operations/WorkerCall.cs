using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Audit;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Workers.Operations;

/// <summary>The sub-task of a worker's call. Its id follows from the call's slot, so every request and every attempt finds the same one.</summary>
internal sealed class WorkerCall(WorkerHistory history, WorkerClient workers, AuditLog audit, OperationBegun begun, TaskRequest call)
{
    private readonly WorkerRuleCheck _rules = new(history, workers, begun);
    private TaskInfo? _ended;
    private Problem? _refusal;

    public string Id { get; } = TaskIds.OfCall(history.TaskId, begun.Slot, 1);

    /// <summary>When the call has ended, as far as <see cref="LookAsync"/> has seen; null while it is open. A refusal at once comes before all else.</summary>
    public long? EndedAt => _refusal is null ? _ended?.EndedAt : _rules.DeniedAt;

    /// <summary>Whether the sub-task, or one of its own, slept or asked a person at the last look, and the parent may sleep meanwhile.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>The id of the question for whose answer the sub-task waited at the last look, or null.</summary>
    public string? ApprovalId { get; private set; }

    private TaskRequest Parent => history.Request;

    private TaskClient Tasks => history.Services.Tasks;

    /// <summary>Finds out whether the sub-task has ended, and submits it if it does not exist.</summary>
    public async Task LookAsync(CancellationToken cancellationToken)
    {
        if (EndedAt is not null) return;

        // A retry takes the result of the same call in a task that it continues. It continues a sub-task that has failed there.
        List<string> ids = [Id, .. Parent.RetryOf.Select(failed => TaskIds.OfCall(failed, begun.Slot, 1))];
        var found = await history.Services.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Count }, cancellationToken);
        var known = ids.Select(found.GetValueOrDefault).FirstOrDefault(task => task is not null);
        ApprovalId = null;
        if (found.ContainsKey(Id) || known?.State == TaskState.Completed) _ended = known!.EndedAt > 0 ? known : null;
        else _refusal = await SubmitAsync(known, cancellationToken);
        IsPaused = history.Options.SleepOnCalls && found.GetValueOrDefault(Id) is { EndedAt: 0, PausedSince: > 0 };
    }

    /// <summary>Whether the call has ended, and its parent has no place to continue yet.</summary>
    public async Task<bool> WaitsForPlaceAsync(CancellationToken cancellationToken) =>
        _ended is { ParentWaits: true } && await Tasks.WaitsForPlaceAsync(history.TaskId, cancellationToken);

    /// <summary>Waits until another look may find something new.</summary>
    public Task WaitAsync(CancellationToken stop)
    {
        if (_ended is not null) return Tasks.WaitForPlaceAsync(history.TaskId, stop);
        if (ApprovalId is not null) return Tasks.WaitAsync(ApprovalId, stop);
        if (history.Options.SleepOnCalls && !IsPaused) return Tasks.WaitUnlessPausedAsync(Id, isOpen: false, isUrgent: false, stop);
        return Tasks.WaitAsync(Id, stop);
    }

    /// <summary>Cancels the sub-task, or the question before it.</summary>
    public async Task CancelAsync(string reason, CancellationToken cancellationToken)
    {
        if (await _rules.FindQuestionIdAsync(cancellationToken) is { } question)
            await Tasks.CancelAsync(new CancelTasks { TaskId = question, Reason = reason }, cancellationToken);
        await Tasks.CancelAsync(new CancelTasks { TaskId = Id, Reason = reason }, cancellationToken);
    }

    /// <summary>Returns the outcome of a call that has ended.</summary>
    public async Task<OperationEnded> ReadEndAsync(CancellationToken cancellationToken)
    {
        if (_ended is null) return StoredOperation.EndWith(_refusal!);

        var end = new OperationEnded();
        if (_ended.State != TaskState.Completed)
        {
            var message = new SubTaskException(_ended.Request.Id, begun.Name, _ended.ToEnded()).Message;
            end = StoredOperation.EndWith(new Problem(_ended.Problem?.Code ?? Problem.AgentError, message) { Permanent = true });
        }
        else if (_ended.Result?.Stored is null && !AgentId.IsConversation(_ended.Request.Agent))
        {
            // The answer of a conversation is not copied, so that it is gone when the conversation is deleted.
            end.Result = UnsafeByteOperations.UnsafeWrap(await history.Services.Payloads.ReadAsync(_ended.Result, cancellationToken));
        }

        end.TaskId = Tenant.Current.Enter(_ended.Request.Id);
        return end;
    }

    /// <summary>Returns why the sub-task is refused, or null.</summary>
    /// <param name="failed">The sub-task that this one continues.</param>
    private async Task<Problem?> SubmitAsync(TaskInfo? failed, CancellationToken cancellationToken)
    {
        if (await CheckRightsAsync(cancellationToken) is { } forbidden) return forbidden;

        var request = new TaskRequest(call)
        {
            Id = Id,
            ParentId = history.TaskId,
            Person = Parent.Person,
            TraceParent = Parent.TraceParent,
        };
        request.Narrow(Parent.Only, Parent.May);
        if (failed is not null) request.RetryOf.Add([failed.Request.Id, .. failed.Request.RetryOf]);

        // The sub-task belongs to the trace of its parent, not to that of the worker's request.
        Activity.Current = null;
        try
        {
            ApprovalId = await _rules.CheckAsync(request, cancellationToken);
            if (ApprovalId is null) await Tasks.SubmitAsync(request, cancellationToken);
            return null;
        }
        catch (AgentNetException refused) when (refused.Code == "duplicate-id")
        {
            // Another request was faster, with other options.
            return null;
        }
        catch (AgentNetException refused) when (!Retry.IsUnavailable(refused))
        {
            // The agent may be starting.
            return new Problem(refused.Problem) { Permanent = refused.Code != "unknown-capability" };
        }
    }

    /// <summary>Refuses what the task, its client or the worker's client may not use. Questions are always allowed.</summary>
    private async Task<Problem?> CheckRightsAsync(CancellationToken cancellationToken)
    {
        var name = begun.Name;
        var reason = name == Question.Capability ? null
            : Parent.Only?.Names.Contains(name) == false ? $"This task may not use '{name}'. If it needs that, submit it again with a longer list."
            : Parent.May?.Names.Contains(name) == false ? $"The client of this task may not use '{name}', so agents may not use it for the task either."
            : call.May?.Names.Contains(name) == false ? $"The client of the worker may not use '{name}'. Add it to the list May of that client."
            : null;
        if (reason is null) return null;

        var tenant = Tenant.Current;
        var entry = new AuditEntry($"tasks.use.{CapabilityFunction.NameOf(name)}", TenantId.RemoveFromId(tenant.Name, history.TaskId), Problem.NotAllowed);
        audit.Record(entry with { Client = Parent.Client, Tenant = tenant.Name });
        var now = history.Services.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        await Tasks.RecordAsync(history.Work.Attempt, TaskStep.OfRefusal(name, now), cancellationToken);
        return new Problem(Problem.NotAllowed, reason) { Permanent = true };
    }
}
