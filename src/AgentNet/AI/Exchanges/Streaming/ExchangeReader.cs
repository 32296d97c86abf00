using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Common;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>Follows one answer. Finished messages come from the transcript, and the one that is being written from its writer and the task's events.</summary>
/// <param name="isOwnCall">Whether the application calls its own agent. Such a run has paused only when it no longer uses its caller's services.</param>
internal sealed class ExchangeReader(ExchangeServices exchanges, ExchangeQuestions asked, string taskId, bool isOwnCall = false)
{
    // An exchange counts as new for so many turns of the coordinator.
    private const int MaxTurnsOfNew = 100;

    private readonly TaskClient _tasks = exchanges.Tasks;
    private readonly AnswerProgress _answer = new(taskId);
    private TaskInfo _task = null!;
    private long _afterTurn;
    private string? _storedId;
    private string? _pause;

    /// <summary>The coordinator's answer, if this node has just submitted the task.</summary>
    public SubmittedTask? Sent { get; init; }

    /// <summary>Whether the answer is read only at a pause and at its end.</summary>
    public bool SkipsPieces { get; init; }

    public async IAsyncEnumerable<ExchangeUpdate> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A delay lasts until the answer goes on, however often its task probes the model.
        var isDelayed = false;
        await foreach (var update in ReadAllAsync(cancellationToken))
        {
            if (isDelayed != update is Delayed) yield return new Delayed(isDelayed = !isDelayed);
            if (update is not Delayed) yield return update;
        }
    }

    private async IAsyncEnumerable<ExchangeUpdate> ReadAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var now = await exchanges.GetLastTurnAsync(cancellationToken);
        var events = await TryFollowSentAsync(now, cancellationToken);
        if (events is null)
        {
            await RefreshAsync(cancellationToken);
            foreach (var update in await ReadEntriesAsync(from: 0, cancellationToken)) yield return update;
        }

        if (_task.EndedAt == 0)
        {
            var newest = _task.Attempts.LastOrDefault()?.Token;
            var storedId = _storedId ?? await _tasks.ResolveAsync(taskId, cancellationToken);
            events ??= await TryFollowNewAsync(storedId, now, cancellationToken);
            if (events is null)
            {
                events = await FollowAsync(storedId, now, cancellationToken);
                foreach (var update in await LookForPauseAsync(cancellationToken)) yield return update;
            }

            if (_task.ModelWait is not null) yield return new Delayed(true);
            var isLive = !SkipsPieces && ChatInput.Is(_task.Request.Input);
            await foreach (var arrival in isLive ? exchanges.Live.AddTo(events, _task, storedId, cancellationToken) : events)
            {
                if (arrival is TaskEvent { Ended: not null } end && end.TaskId == storedId)
                {
                    TakeCompletion(end);
                    break;
                }

                if (isLive && arrival is TaskEvent { Started.Node: [_, ..] node } start && start.TaskId == storedId) exchanges.Live.Locate(_task.Number, node);

                var updates = arrival switch
                {
                    TaskEvent { Part: not null } when SkipsPieces => [],
                    AnswerPart part => await AddAsync(part, cancellationToken),
                    TaskEvent { Part: not null } happened when happened.TaskId == storedId && newest?.IsNewerThan(happened.Token) != true =>
                        await ReadPartAsync(happened, cancellationToken),
                    TaskEvent { AttemptEnded.ModelWait: not null } => [new Delayed(true)],
                    TaskEvent happened when MayChangePause(happened) => await LookForPauseAsync(cancellationToken),
                    _ => [],
                };
                foreach (var update in updates) yield return update;
            }

            if (_task.EndedAt == 0) await RefreshAsync(cancellationToken);
            foreach (var update in await ReadEntriesAsync(_answer.Next, cancellationToken)) yield return update;
        }

        if (_task.State != TaskState.Completed)
        {
            var entries = await Retry.WhileUnavailableAsync(
                () => MemberCalls.ReadAsync(ExchangeAddress.Of(_task), hasEnded: true, exchanges.Store, cancellationToken), cancellationToken);
            foreach (var update in entries.Skip(_answer.Next).SelectMany(_answer.Add)) yield return update;
        }

        foreach (var update in await EndAsync(cancellationToken)) yield return update;
    }

    private static bool MayChangePause(TaskEvent happened) =>
        happened.Slept is not null || happened.Ended is not null || happened.Submitted?.Capability == Question.Capability;

    private async Task RefreshAsync(CancellationToken cancellationToken) =>
        _task = await Retry.WhileUnavailableAsync(() => _tasks.GetAsync(taskId, cancellationToken), cancellationToken);

    /// <summary>Saves the query for a completed task. A coordinator of an earlier release reports no tokens with the end.</summary>
    private void TakeCompletion(TaskEvent end)
    {
        if (end.Ended is not { State: TaskState.Completed, Result: not null, OutputTokens: > 0 } ended) return;

        var usage = new Usage { InputTokens = ended.InputTokens, OutputTokens = ended.OutputTokens };
        _task = new TaskInfo(_task) { State = ended.State, Result = ended.Result, EndedAt = end.At, Usage = usage };
    }

    /// <summary>Follows a message from before its submission. Its events then tell all that has happened since, so nothing is read.</summary>
    private async Task<IAsyncEnumerable<TaskEvent>?> TryFollowSentAsync(long now, CancellationToken cancellationToken)
    {
        if (Sent is not { Accepted: { } accepted }) return null;

        _task = Tenant.Current.Leave(accepted);
        _storedId = accepted.Request.Id;
        _afterTurn = Sent.AfterTurn;
        return await TryFollowNewAsync(_storedId, now, cancellationToken);
    }

    /// <summary>Follows a new exchange from before its method began, so no sub-task or pause needs a search. Null for any other.</summary>
    private async Task<IAsyncEnumerable<TaskEvent>?> TryFollowNewAsync(string storedId, long now, CancellationToken cancellationToken)
    {
        if (_task is not { PausedSince: 0, AttemptCount: <= 1, Request.RetryOf.Count: 0 }) return null;
        if (_answer.Next > 1 || _afterTurn == 0 || now - _afterTurn > MaxTurnsOfNew) return null;
        try
        {
            return await _tasks.FollowTreeAsync(storedId, EventId.EndOf(Math.Min(now, _afterTurn)), cancellationToken, hasSubTasks: false);
        }
        catch (AgentNetException expired) when (expired.Code == "events-expired")
        {
            return null;
        }
    }

    /// <summary>Follows the events from the beginning of the message that is being written, if they are still kept.</summary>
    private async Task<IAsyncEnumerable<TaskEvent>> FollowAsync(string storedId, long now, CancellationToken cancellationToken)
    {
        var isWriting = _task is { State: TaskState.Assigned or TaskState.InProgress, PausedSince: 0 } && _afterTurn > 0;
        try
        {
            return await _tasks.FollowTreeAsync(storedId, EventId.EndOf(isWriting ? Math.Min(now, _afterTurn) : now), cancellationToken);
        }
        catch (AgentNetException expired) when (expired.Code == "events-expired")
        {
            return await _tasks.FollowTreeAsync(storedId, EventId.EndOf(now), cancellationToken);
        }
    }

    private async Task<List<ExchangeUpdate>> ReadEntriesAsync(int from, CancellationToken cancellationToken)
    {
        var entries = await Retry.WhileUnavailableAsync(
            () => exchanges.Store.ReadAsync(ExchangeServices.OwnerOf(_task.Request), _task.Number, from, cancellationToken), cancellationToken);
        if (entries is [{ TaskId: { } storedId }, ..]) _storedId = storedId;
        if (entries.Count > 0) _afterTurn = entries[^1].AfterTurn;
        return [.. entries.Skip(from == 0 ? 1 : 0).SelectMany(_answer.Add)];
    }

    private async Task<List<ExchangeUpdate>> ReadPartAsync(TaskEvent happened, CancellationToken cancellationToken)
    {
        // The parts of other tasks have no place in a message. Their messages arrive whole.
        if (!ChatInput.Is(_task.Request.Input) || happened.Part.BodyCase == Payload.BodyOneofCase.None) return [];

        var content = await exchanges.Payloads.Patient.ReadAsync(happened.Part, cancellationToken);
        if (happened.Part.ContentType == AnswerPart.ContentType)
            return await AddAsync(AnswerPart.Read(content.Span, happened.Part), cancellationToken);

        // An agent without a model publishes plain parts.
        return content.Span is [(byte)'"', ..] ? _answer.AddText(ChatInput.TextOf(content), isFirst: happened.PartNumber == 0) : [];
    }

    private async ValueTask<List<ExchangeUpdate>> AddAsync(AnswerPart part, CancellationToken cancellationToken) =>
        part.Index > _answer.Next ? [.. await ReadEntriesAsync(_answer.Next, cancellationToken), .. _answer.Add(part)] : _answer.Add(part);

    private async Task<List<ExchangeUpdate>> LookForPauseAsync(CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        if (!await IsPausedAsync(cancellationToken))
        {
            _pause = null;
            return [];
        }

        var updates = await ReadEntriesAsync(_answer.Next, cancellationToken);

        // A pause ends the response of a chat. Other members or calls may still write or ask until the turn sleeps.
        if (_task.AsleepSince == 0 && (isOwnCall || (_answer.Calls.HasNotes && AgentId.IsConversation(_task.Request.Agent)))) return updates;

        var questions = _task.AsksPersonSince == 0 ? [] : await asked.FindAsync(taskId, _answer.Calls, cancellationToken, withHidden: isOwnCall);
        var isHeld = _task.AsksPersonSince == 0 && await asked.IsHeldAsync(taskId, cancellationToken);
        var pause = $"{_answer.Next} {isHeld} {string.Join(' ', questions.Select(open => open.Question.Id))}";
        var open = _answer.Calls.All.Where(call => call is { Result: null, AwaitsApproval: true }).Select(call => call.Content);
        if (pause != _pause) updates.Add(new Paused(_answer.Calls.Current?.Content, questions) { IsHeld = isHeld, Unapproved = [.. open] });
        _pause = pause;
        return updates;
    }

    /// <summary>A task that sleeps until its sub-task ends is not paused while that one works again.</summary>
    private async Task<bool> IsPausedAsync(CancellationToken cancellationToken)
    {
        if (_task.EndedAt > 0 || _task.PausedSince == 0) return false;
        if (_task.AsksPersonSince > 0 || Sleeps(_task)) return true;

        var below = new FindTasks { BelowIds = { taskId }, States = { TaskState.Pending }, Limit = 100 };
        return (await _tasks.FindAsync(below, cancellationToken)).Any(Sleeps);

        static bool Sleeps(TaskInfo task) => task is { AsleepSince: > 0, AwaitsQuestion: false };
    }

    private async Task<List<ExchangeUpdate>> EndAsync(CancellationToken cancellationToken)
    {
        var state = ExchangeServices.StateOf(_task);
        var answer = state == ExchangeState.Completed ? ChatInput.TextOf(await exchanges.Payloads.ReadAsync(_task.Result, cancellationToken)) : "";

        // Workers write no transcript, and tasks from before 0.2c have none.
        var updates = state == ExchangeState.Completed && _answer.Next == 1
            ? _answer.Add(new TranscriptEntry([new ChatMessage(ChatRole.Assistant, answer)]))
            : _answer.End(keepsDraft: state == ExchangeState.Stopped);
        var (input, output) = (_task.Usage?.InputTokens ?? 0, _task.Usage?.OutputTokens ?? 0);
        var usage = new UsageDetails { InputTokenCount = input, OutputTokenCount = output, TotalTokenCount = input + output };
        var problem = state == ExchangeState.Failed ? ExchangeFailure.ForPerson(_task.Problem) : null;
        updates.Add(new Ended(state, problem, usage, _answer.IsJoined, answer)
        {
            IsCutOff = _answer.IsCutOff, HasEffects = _answer.Calls.HasEffects, Outcome = _answer.Outcome,
        });
        return updates;
    }
}
