using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>
/// Calls and their results. A function never waits for the stream of its agent, which may lag behind or hide the call: what cannot be shown yet is
/// stored as a <see cref="CallNote"/>.
/// </summary>
internal sealed partial class ExchangeWriter
{
    // The calls that the agent has streamed, and whose results it has not.
    private readonly List<(string? Member, FunctionCallContent Streamed, ExchangeCall Call)> _streamedCalls = [];
    private readonly Dictionary<string, int> _callsByMember = [];
    private readonly Dictionary<string, Invocation> _invocationsByStep = [];
    private readonly ExchangeCalls _calls;
    private bool _isLinked;

    /// <summary>Stores the call of a function that is about to run, so that the next exchange knows of every call that may have had an effect.</summary>
    public async Task BeginCallAsync(Invocation invocation)
    {
        await WriteAsync(() => NoteAsync(invocation, awaitsApproval: null));
        await WriteAnswerAsync();
        await HaltIfEndedAsync();
    }

    /// <summary>Notes that a call cannot have an effect yet. A replay finds the notes of the earlier attempt.</summary>
    public Task BeginApprovalAsync(Invocation invocation) => WriteAsync(() => NoteAsync(invocation, awaitsApproval: true));

    public async Task EndApprovalAsync(Invocation invocation, JsonElement? edits)
    {
        await WriteAsync(() => NoteAsync(invocation, awaitsApproval: false, edits));
        await HaltIfEndedAsync();
    }

    /// <summary>Stores the result of a call. A function that ends after the exchange was stopped has had its effect, so its result is stored too.</summary>
    public async Task AddResultAsync(Invocation invocation, object? result, HostedFileContent? file)
    {
        try
        {
            _stop.ThrowIfCancellationRequested();
            await WriteAsync(() => StoreResultAsync(Find(invocation), result, file, _stop, inBackground: invocation.IsInOrder));
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            await WriteAfterStopAsync(time => StoreResultAsync(Find(invocation), result, file, time));
        }
    }

    /// <summary>Notes that work inside a step was undone, if that step is a call. The replay that has found the undo has passed the call.</summary>
    public Task AddUndoAsync(string step) => WriteAsync(async () =>
    {
        if (_entries[^1].IsLast || !_invocationsByStep.TryGetValue(step, out var invocation) || Find(invocation) is not { IsUndone: false } call) return;

        await LinkAsync();
        await AppendAsync(new([]) { Call = NoteOf(call) with { IsUndone = true } }, _stop);
    });

    /// <summary>Notes that calls of a keyed member were undone.</summary>
    public Task AddUndosAsync(Func<ExchangeCall, bool> isUndone) => WriteAsync(async () =>
    {
        if (_entries[^1].IsLast) return;

        foreach (var call in _calls.All.Where(call => call.State == ToolCallState.Completed && isUndone(call)).ToList())
        {
            await LinkAsync();
            await AppendAsync(new([]) { Call = NoteOf(call) with { IsUndone = true } }, _stop);
        }
    });

    /// <summary>Adds what a keyed member has done since its team has last passed on its messages.</summary>
    public Task CatchUpWithAsync(List<TranscriptEntry> ofMember) => WriteAsync(async () =>
    {
        foreach (var entry in new MemberCopy(_entries, ofMember).FindMissing().ToList()) await AppendAsync(entry, _stop);
    });

    private static ChatMessage ToMessage(ExchangeCall call, object? result) =>
        new(ChatRole.Tool, [new FunctionResultContent(call.Content.CallId, result)]) { MessageId = call.Key };

    private async Task LinkAsync()
    {
        if (!_isLinked) await Retry.WhileUnavailableAsync(() => MemberCalls.LinkAsync(Info, Services, _stop), _stop);
        _isLinked = true;
    }

    private async Task NoteAsync(Invocation invocation, bool? awaitsApproval, JsonElement? edits = null)
    {
        _invocationsByStep[invocation.Step] = invocation;
        await Stored;
        if (invocation.IsInOrder && _member is null) await StoreDraftAsync();
        var call = Find(invocation);
        var isKnown = awaitsApproval is null ? call.IsNoted : call.AwaitsApproval == awaitsApproval || call.AwaitsApproval == false;
        if (isKnown || call.Result is not null) return;

        if (Input.SharesCalls == true) await LinkAsync();
        if (!invocation.IsInOrder || call.IsNoted || call != _calls.Current || _updates.Count > 0 || edits is not null)
            await AppendAsync(new([]) { Call = NoteOf(call) with { Step = invocation.Step, AwaitsApproval = awaitsApproval, Edits = edits } }, _stop);
        else if (awaitsApproval is not null)
            await AppendAsync(new([]) { AwaitsApproval = awaitsApproval }, _stop);
    }

    /// <summary>Adds a result that no function of this task may have returned, such as that of a handoff.</summary>
    private async Task AddStreamedResultAsync(string? member, FunctionResultContent result)
    {
        await StoreDraftAsync();

        // If an agent runs twice at once with equal ids, a function has reported its result before the stream does.
        var fitting = _streamedCalls.FindAll(one => one.Member == member && one.Streamed.CallId == result.CallId);
        if (fitting.Count == 0) return;

        var found = fitting.FirstOrDefault(one => one.Call.Result is not null, fitting[^1]);
        _streamedCalls.Remove(found);

        // A function loop reports a sleep as a failure, but the next attempt continues that call.
        if (result.Exception is not null) return;

        var edited = result.RawRepresentation as EditedResult;
        if (edited is not null && found.Call is { Edited: null, Result: null })
            await AppendAsync(new([]) { Call = NoteOf(found.Call) with { Edits = edited.Arguments } }, _stop);
        await StoreResultAsync(found.Call, edited is null ? result.Result : edited.Result, file: null, _stop);
    }

    private Task StoreResultAsync(ExchangeCall call, object? result, HostedFileContent? file, CancellationToken stop, bool inBackground = false)
    {
        if (call.Result is not null) return Task.CompletedTask;

        var message = ToMessage(call, result);
        if (file is not null) message.Contents.Add(file);
        return call.Entry is not null && _updates.Count == 0
            ? AppendAsync(new([message]), stop, inBackground)
            : AppendAsync(new([]) { Call = NoteOf(call) with { Result = message } }, stop);
    }

    /// <summary>Shows the results that have arrived before their calls, or during another message.</summary>
    private async Task ShowNotedResultsAsync(CancellationToken stop)
    {
        foreach (var call in _calls.All.Where(call => call is { Entry: not null, Result: not null, IsResultShown: false }).ToList())
            await AppendAsync(new([call.Result!]), stop);
    }

    /// <summary>An agent that has returned a call for approval streams it again when it continues.</summary>
    private bool IsRepeated(FunctionCallContent call, string? messageId, string? member) => _streamedCalls.Exists(one =>
        (one.Member, one.Streamed.CallId, one.Streamed.Name) == (member, call.CallId, call.Name)
        && (!AnswerId.IsOf(_taskId, messageId) || one.Call.Key == ExchangeCall.KeyOf(messageId, one.Call.Content.CallId)));

    private ExchangeCall Find(Invocation invocation)
    {
        var content = WithUniqueId(invocation.Content, invocation.MessageId, member: null);
        var key = ExchangeCall.KeyOf(invocation.MessageId, content.CallId);

        // A middleware may have changed the id of the message.
        return _calls.Find(key) ?? _streamedCalls.Find(one => one.Streamed == invocation.Content).Call ?? new ExchangeCall(key, content);
    }

    private CallNote NoteOf(ExchangeCall call) => new(call.Key) { Content = _calls.Find(call.Key) is null ? call.Content : null };

    /// <summary>Members may use the same id at the same time, and readers match results by it. The calls of the agent itself keep their ids.</summary>
    private FunctionCallContent WithUniqueId(FunctionCallContent call, string? messageId, string? member)
    {
        // The application has seen the calls of its own agent with the ids that their model has chosen.
        if (Input.Caller?.Own is not null) return call;

        var scope = AnswerId.IsOf(_taskId, messageId) ? (AnswerId.IsOfFirstRun(_taskId, messageId) ? null : messageId)
            : member is null ? null
            : $"{_taskId} {member} {_callsByMember[member] = _callsByMember.GetValueOrDefault(member) + 1}";
        return scope is null ? call : ExchangeCall.WithIdIn(scope, call);
    }

    /// <summary>A call as the function loop of an agent runs it.</summary>
    /// <param name="MessageId">The id of the model's answer that has the call.</param>
    /// <param name="IsInOrder">Whether the calls follow the messages of the transcript one by one. Those of members may overtake them.</param>
    public sealed record Invocation(FunctionCallContent Content, string MessageId, string Step, bool IsInOrder);
}
