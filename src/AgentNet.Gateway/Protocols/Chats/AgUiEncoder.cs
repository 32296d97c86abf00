using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Exchanges;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Writes one run of AG-UI 1.0.</summary>
/// <param name="history">The messages that the client has. A snapshot returns them, since it replaces all messages of the client.</param>
/// <param name="replaced">An earlier exchange of the same message, whose answer the client may still show.</param>
internal sealed class AgUiEncoder(ExchangeView view, string threadId, string runId, IReadOnlyList<JsonElement> history, string? replaced = null)
    : IAnswerEncoder
{
    // A snapshot can empty a message of reasoning, but cannot always remove it.
    private readonly HashSet<string> _shownReasoning =
        [.. history.Where(message => IsPartOf(message, view.Id, replaced) && message.Text("role") == "reasoning").Select(message => message.Text("id")!)];

    private string? _openReasoning;
    private string? _openText;
    private bool _hasBegun;

    public bool CanRetract => true;

    public bool RepeatsJoinedAnswer => true;

    private object Status => new { view.Id, view.State, view.Questions, view.Error, view.IsCutOff, view.IsDelayed, view.IsHeld };

    private object[] StatusEvents => view.SendsCustomEvents ? [new { type = "CUSTOM", name = "exchange", value = Status }] : [];

    public IEnumerable<object> Begin()
    {
        _hasBegun = true;
        yield return new { type = "RUN_STARTED", threadId, runId };
        foreach (var status in StatusEvents) yield return status;
        if (view.Steps.Count > 0 || history.Any(message => IsPartOf(message, view.Id, replaced))) yield return Snapshot();
    }

    public IEnumerable<object> Encode(ExchangeUpdate update) => update switch
    {
        ExchangeUpdate.ReasoningAdded added => AddReasoning(added.Text),
        ExchangeUpdate.TextAdded added => AddText(added.Text),
        ExchangeUpdate.ToolCalled => [.. Close(), .. Call(view.Step.Calls[^1])],
        ExchangeUpdate.ToolReturned returned when view.FindCall(returned.Result.CallId) is { } call => Result(call),
        ExchangeUpdate.StepFinished => Close(),
        ExchangeUpdate.StepRetracted or ExchangeUpdate.FileAdded or ExchangeUpdate.SourcesAdded or ExchangeUpdate.ToolEdited or ExchangeUpdate.ToolUndone =>
            [.. Close(), Snapshot()],
        ExchangeUpdate.Delayed => StatusEvents,
        ExchangeUpdate.Paused when view.Questions.Count > 0 => Finish(new { type = "interrupt", interrupts = view.Questions.Select(InterruptOf) }),
        ExchangeUpdate.Paused => Finish(new { type = "success" }),
        ExchangeUpdate.Ended ended => Finish(new { type = ended.State == ExchangeState.Stopped ? "cancelled" : "success" }, ended),
        _ => [],
    };

    public IEnumerable<object> Fail(Problem problem) =>
        [.. !_hasBegun ? Begin() : view.Error is null ? Close() : End(), new { type = "RUN_ERROR", problem.Message, problem.Code }];

    private static bool IsPartOf(JsonElement message, params string?[] exchanges) =>
        exchanges.Any(id => id is not null && message.Text("id")?.StartsWith($"{id}-", StringComparison.Ordinal) == true);

    private static object InterruptOf(QuestionView question) => new
    {
        question.Id,
        reason = !question.IsApproval ? "input_required" : question.CallId is null ? "confirmation" : "tool_call",
        message = question.Text,
        toolCallId = question.IsApproval ? question.CallId : null,
        responseSchema = question.IsApproval ? ApprovalSchemaOf(question)
            : question is { Schema: { } schema, Choices: null } ? ObjectWith("value", schema)
            : ObjectWith("answer", new { type = "string", @enum = question.Choices is { Count: > 0 } choices ? choices : null }),
        expiresAt = question.AnswerUntil,
    };

    private static object ApprovalSchemaOf(QuestionView question) => new
    {
        type = "object",
        properties = new { approved = new { type = "boolean" }, reason = new { type = "string" }, editedArgs = question.Edit?.Schema },
        required = (string[])["approved"],
    };

    private static object ObjectWith(string name, object schema) =>
        new { type = "object", properties = new Dictionary<string, object> { [name] = schema }, required = (string[])[name] };

    private IEnumerable<object> AddReasoning(string delta)
    {
        var messageId = AgUiMessages.ReasoningId(view.Step);
        if (_openReasoning is null)
        {
            foreach (var end in Close()) yield return end;
            _shownReasoning.Add(_openReasoning = messageId);
            yield return new { type = "REASONING_START", messageId };
            yield return new { type = "REASONING_MESSAGE_START", messageId, role = "reasoning" };
        }

        yield return new { type = "REASONING_MESSAGE_CONTENT", messageId, delta };
    }

    private IEnumerable<object> AddText(string delta)
    {
        if (_openText is null)
        {
            foreach (var end in Close()) yield return end;
            _openText = view.Step.Id;
            yield return new { type = "TEXT_MESSAGE_START", messageId = _openText, role = "assistant", name = view.Step.Member };
        }

        yield return new { type = "TEXT_MESSAGE_CONTENT", messageId = _openText, delta };
    }

    private object[] Call(CallView call) =>
    [
        new { type = "TOOL_CALL_START", toolCallId = call.Id, toolCallName = call.Name, parentMessageId = view.Step.Id },
        new { type = "TOOL_CALL_ARGS", toolCallId = call.Id, delta = AgUiMessages.ArgumentsOf(call) },
        new { type = "TOOL_CALL_END", toolCallId = call.Id },
    ];

    /// <summary>Only the message of a result has a field for an error, so that takes a snapshot.</summary>
    private IEnumerable<object> Result(CallView call)
    {
        yield return new { type = "TOOL_CALL_RESULT", messageId = AgUiMessages.ResultId(call), toolCallId = call.Id, content = AgUiMessages.ResultOf(call) };
        if (call.Error is not null) yield return Snapshot();
    }

    private List<object> End()
    {
        var events = Close();
        if (view.Calls.Any(call => call.State == ToolCallState.Interrupted)) events.Add(Snapshot());
        return [.. events, .. StatusEvents];
    }

    private List<object> Close()
    {
        List<object> ends = [];
        if (_openReasoning is { } messageId) ends.AddRange(new { type = "REASONING_MESSAGE_END", messageId }, new { type = "REASONING_END", messageId });
        if (_openText is not null) ends.Add(new { type = "TEXT_MESSAGE_END", messageId = _openText });
        _openReasoning = _openText = null;
        return ends;
    }

    private object Snapshot()
    {
        var retracted = _shownReasoning.Except(view.Steps.Where(step => step.Reasoning != "").Select(AgUiMessages.ReasoningId));
        object[] messages =
        [
            .. history.Where(message => !IsPartOf(message, view.Id, replaced)).Cast<object>(),
            .. AgUiMessages.AnswerOf(view),
            .. retracted.Select(id => AgUiMessages.Reasoning(id, "")),
        ];
        return new { type = "MESSAGES_SNAPSHOT", messages };
    }

    private object[] Finish(object outcome, ExchangeUpdate.Ended? ended = null)
    {
        object[]? usage = ended?.Usage is { TotalTokenCount: > 0 } used
            ? [new { inputTokens = used.InputTokenCount, outputTokens = used.OutputTokenCount, totalTokens = used.TotalTokenCount }]
            : null;
        return [.. End(), new { type = "RUN_FINISHED", threadId, runId, outcome, result = Status, usage }];
    }
}
