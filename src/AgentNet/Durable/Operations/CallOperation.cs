using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Durable.Operations;

/// <summary>A sub-task. Its id follows from the call, so an attempt that lacks the entry finds the same sub-task.</summary>
internal sealed partial class CallOperation : Operation
{
    private const string What = "result of the call";

    private readonly TaskRequest _request;
    private readonly string _hash;
    private readonly string? _ownId;
    private readonly Type _resultType;
    private readonly ISubTaskFollower? _follower;
    private bool _canSleep;

    /// <param name="hash">Equal for calls with the same capability and input, or the same key.</param>
    /// <param name="hasOwnId">Whether the code has chosen the id of the sub-task.</param>
    public CallOperation(TaskRequest request, string hash, bool hasKey, bool hasOwnId, Type resultType, ISubTaskFollower? follower = null)
        : base(OperationKind.Call, request.Capability,
            hasKey || follower is not null ? hash : $"{hash} {request.Agent} {(hasOwnId ? request.Id : "")}".TrimEnd())
    {
        (_request, _hash, _resultType) = (request, hash, resultType);
        _ownId = hasOwnId ? request.Id : null;
        _follower = follower;
        Begun.HasKey = hasKey;
    }

    /// <summary>The id of the sub-task, once it exists.</summary>
    public string? SubTaskId { get; private set; }

    public bool HasFollower => _follower is not null;

    /// <summary>Changes the request after the rules have judged it.</summary>
    public Action<TaskRequest>? Prepare { get; set; }

    /// <summary>Whether it is not known yet if the sub-task ended before this attempt. Waits do not end meanwhile, since it may have been earlier.</summary>
    public bool IsLooking { get; set; }

    /// <summary>An open question, or a sub-task that has paused, does not keep the task awake if the program has chosen that.</summary>
    public override bool IsWorking => !_canSleep || Outcome is not null;

    public override bool IsRepeatable => Outcome?.Error is null;

    public override bool HasFixedSlot => _ownId is not null;

    /// <summary>Whether two calls have no key, and name the same agent and id. These follow the hash in their identities.</summary>
    public static bool DiffersOnlyInInput(OperationBegun one, OperationBegun other) =>
        !one.HasKey && !other.HasKey && one.Identity.Split(' ').Skip(1).SequenceEqual(other.Identity.Split(' ').Skip(1));

    public static string SlotOf(string hash, int count) => count == 1 ? hash : TaskIds.Below(hash, count);

    public override string SlotOf(int count) => _ownId ?? SlotOf(_hash, count);

    public override async Task<Outcome?> WorkAsync()
    {
        var serverChanged = Services.Store.ServerChanged;
        try
        {
            var outcome = await CallAsync();
            return outcome?.Error is SubTaskException failed && _ownId is null && MeansOwnEnd(failed.Outcome.Problem) ? EndAttempt() : outcome;
        }
        catch (AgentNetException refused) when (MeansOwnEnd(refused.Problem))
        {
            return EndAttempt();
        }
        catch (Exception missing) when (LostWrites.MayHaveCaused(missing, serverChanged))
        {
            // The code must not see this as a failure of its sub-task. The next attempt submits that again.
            History.Abandon();
            return null;
        }
    }

    public override async Task<Outcome> RecallAsync(OperationEnded end)
    {
        if (!end.Result.IsEmpty) return Read(end.Result.Memory, wasRead: true);

        SubTaskId = end.TaskId;
        return await Services.FindAsync(end.TaskId, History.CancellationToken) is { } task
            ? await ReadAsync(task.ToEnded(), wasRead: true)
            : throw new PermanentTaskException("payload-missing", $"The result of task '{end.TaskId}' was deleted together with its thread.");
    }

    /// <summary>Cancels the sub-task of a branch that has lost its race, once the history has the winner.</summary>
    public async Task CancelAsync()
    {
        await Running;
        if (SubTaskId is null || !await History.WriteAsync()) return;

        var cancel = new CancelTasks { TaskId = SubTaskId, Reason = "Another branch of its parent was faster." };
        await Retry.WhileUnavailableAsync(() => Services.Tasks.CancelAsync(cancel, History.CancellationToken), History.CancellationToken);
    }

    /// <summary>Whether the task itself has ended, which its node would learn only with the next lease. A saga asks before each effect instead.</summary>
    private bool MeansOwnEnd(Problem? problem) => problem?.Code == "parent-ended" && History is { Undos: null, Undoer: null };

    /// <summary>The code gets a cancellation. After a failure it would run the steps of its catch and finally blocks, which a retry would not repeat.</summary>
    private Outcome? EndAttempt()
    {
        History.CancelEndedTask();
        return null;
    }

    private async Task<Outcome?> CallAsync()
    {
        _request.Id = IdOf(History.TaskId, History.Run.Task.RetryOf.Count);
        if (_request.IsQuestion && !await History.DeadQuestions.TryReplaceAsync(this, _request.Id)) return null;

        _request.HasUndo = Undo is not null;
        if (SharesUndos && History.Undoer is null) _request.ParentPool = History.Pool;
        var existing = History.Undoer is not null ? null : await FindInFailedTasksAsync() ?? await History.Unrecorded.FindTwinAsync(this, _request.Id);
        if (existing is null && Rules is not null && !await PassRulesAsync(Rules)) return null;

        existing ??= await (History.Undoer is not null ? SubmitForUndoAsync() : SubmitAsync());
        while (existing is { EndedAt: > 0 } && await TryContinueAsync(existing)) existing = await SubmitAsync();

        SubTaskId = Tenant.Current.Enter(existing?.Request.Id ?? _request.Id);
        if (existing is { EndedAt: > 0 })
        {
            if (existing.ParentWaits) await History.WaitForPlaceAsync(this);
            var found = await ReadAsync(existing.ToEnded(), wasRead: Record!.FailedAfter is null);
            return found with { FoundAt = existing.EndedAt };
        }

        _follower?.Begin(SubTaskId, Scope.Stop);
        var ended = await WaitAsync(SubTaskId, existing, _request.IsQuestion);
        if (ended.ParentWaits) await History.WaitForPlaceAsync(this);
        return await ReadAsync(ended, wasRead: false);
    }

    /// <summary>Waits for the end of an open sub-task. From the moment at which that has paused, the call no longer keeps its task awake.</summary>
    /// <param name="existing">Null if the sub-task is new.</param>
    private async Task<TaskEnded> WaitAsync(string id, TaskInfo? existing, bool isQuestion)
    {
        var isChosen = History.SleepsWhilePaused
            || (isQuestion ? History.Options.Tasks.SleepOnQuestions : History.Options.Tasks.SleepOnCalls);

        // An id that the code has chosen may belong to the sub-task of another task, whose end would not wake this one.
        var isOwn = existing is null || Tenant.Current.Enter(existing.Request.ParentId) == Tenant.Current.Enter(History.TaskId);
        var maySleep = isChosen && isOwn;
        var isPaused = isQuestion || existing is { PausedSince: > 0 };
        if (!maySleep || !isPaused) History.EndLooking(this, isNew: existing is null);
        if (maySleep)
        {
            if (!isPaused && await Services.Tasks.WaitUnlessPausedAsync(id, isOpen: existing is null, History.SleepsWhilePaused, Scope.Stop) is { } ended)
                return ended;

            if (_follower is not null) await _follower.CatchUpAsync(Scope.Stop);
            if (History.Options.Tasks.SleepOnCalls) await Services.Tasks.AllowSleepingTreesAsync(Scope.Stop);
            _canSleep = true;
            History.EndLooking(this, isNew: isPaused && existing is null);
        }

        return await Services.Tasks.WaitUnmarkedAsync(id, isOpen: existing is null, Scope.Stop);
    }

    /// <param name="retries">How many tasks the parent continues.</param>
    private string IdOf(string parentId, int retries) =>
        _ownId is null ? TaskIds.OfCall(parentId, Slot, 1) : retries == 0 ? _ownId : TaskIds.Below(_ownId, $"retry-{retries}");

    /// <summary>Returns the same call of a task that the parent continues, if it has completed. A failed one is continued.</summary>
    private async Task<TaskInfo?> FindInFailedTasksAsync()
    {
        var failed = History.Run.Task.RetryOf;
        if (failed.Count == 0) return null;

        var ids = failed.Select((parentId, index) => Tenant.Current.Enter(IdOf(parentId, failed.Count - 1 - index))).ToList();
        var found = await Services.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Count }, History.CancellationToken);
        if (ids.Select(found.GetValueOrDefault).FirstOrDefault(task => task is not null) is not { } earlier) return null;
        if (await TryContinueAsync(earlier)) return null;
        if (earlier.State == TaskState.Completed) return History.WasUndone(Tenant.Current.Enter(earlier.Request.Id)) ? null : earlier;

        _request.RetryOf.Add([earlier.Request.Id, .. earlier.Request.RetryOf]);
        return null;
    }

    /// <summary>Returns the sub-task if it existed before, and null if it is new.</summary>
    private async Task<TaskInfo?> SubmitAsync()
    {
        var token = History.CancellationToken;
        try
        {
            Prepare?.Invoke(_request);
            await Services.Tasks.AskForAsync(_request, _resultType, token);
            var submitted = await Retry.WhileUnavailableAsync(() => _follower?.SubmitAsync(token) ?? Services.Tasks.SubmitAsync(_request, token), Scope.Stop);
            return submitted.Existing ? await Services.FindAsync(_request.Id, token) : null;
        }
        catch (AgentNetException refused) when (History.MayHaveRunBefore)
        {
            // The request may differ from the first one, for example in its deadline, or no longer fit an updated agent.
            var existing = await Services.FindAsync(_request.Id, token);
            var isKnown = Begun.HasKey || _follower is not null || !ReferenceEquals(Record!.Begun, Begun);
            var isSameCall = isKnown || refused.Code != "duplicate-id" || (_ownId is null && existing?.Request.Agent == _request.Agent);
            if (existing is not null && isSameCall) return existing;
            throw;
        }
    }

    private Outcome Read(ReadOnlyMemory<byte> content, bool wasRead)
    {
        var outcome = Read(() => ResultJson.ReadForeign(content, _resultType), wasRead, What);
        return !outcome.IsMismatch && ResultJson.FindUnreadable(outcome.Value, content, _resultType) is { } loss
            ? outcome with { Warning = CodeWarnings.ResultUnreadable(Begun.Name, loss) }
            : outcome;
    }

    private async Task<Outcome> ReadAsync(TaskEnded ended, bool wasRead)
    {
        await History.Untrusted.StoreAsync(ended.Untrusted, History.CancellationToken);
        if (SharesUndos && !wasRead && History.Undos is null && await Services.FindAsync(SubTaskId!, History.CancellationToken) is { LeavesUndos: true })
            History.ExpectUndos();

        Outcome outcome;
        if (ended.State != TaskState.Completed)
        {
            outcome = Outcome.OfFailure(new SubTaskException(SubTaskId!, _request.Capability, ended));
        }
        else if (_follower is not null)
        {
            await _follower.EndAsync(SubTaskId!, ended, Scope.Stop);
            outcome = Outcome.Of(null);
        }
        else
        {
            var content = await Services.Payloads.ReadAsync(ended.Result, History.CancellationToken);
            outcome = Read(content, wasRead);

            // The answer of a conversation is not copied, so that it is gone when the conversation is deleted.
            if (content.Length <= PayloadStore.MaxInlineSize && !AgentId.IsConversation(_request.Agent))
                outcome.End.Result = UnsafeByteOperations.UnsafeWrap(content);
        }

        outcome.End.TaskId = SubTaskId;
        outcome.End.Untrusted = ended.Untrusted;
        return outcome;
    }
}
