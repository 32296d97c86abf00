using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Durable.Operations;
using AgentNet.Exchanges;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Writes the UI message stream of Vercel's AI SDK.</summary>
/// <param name="decisions">Whether the person has approved each of the calls that this request answers, or that were denied before.</param>
internal sealed class AiSdkEncoder(ExchangeView view, int version, IReadOnlyDictionary<string, bool> decisions) : IAnswerEncoder
{
    private const string Done = "[DONE]";

    private readonly HashSet<string> _shownCalls = [.. decisions.Keys];
    private string? _openKind;
    private int _parts;

    // The client keeps the start of a step that was reset.
    private bool _isReset;

    /// <summary>The calls whose results the client has. Those of members are not repeated, since the client may have them in an earlier step.</summary>
    public HashSet<string> KnownResults { get; init; } = [];

    public bool CanRetract => version >= 7;

    // The client reads each answer into its own message, so the stream of the earlier exchange shows this one.
    public bool RepeatsJoinedAnswer => false;

    private string PartId => $"{_openKind}-{_parts}";

    public IEnumerable<object> Begin()
    {
        yield return new { type = "start", messageId = view.Id, messageMetadata = AiSdkMessages.MetadataOf(view) };

        // A client that sends approvals automatically would repeat its request for as long as a call is in the state "approval-responded".
        foreach (var call in view.Calls.Where(call => decisions.ContainsKey(call.Id)))
            yield return decisions[call.Id] ? Input(call) : new { type = "tool-output-denied", toolCallId = call.Id };
    }

    public IEnumerable<object> Encode(ExchangeUpdate update)
    {
        switch (update)
        {
            case ExchangeUpdate.StepStarted when _isReset:
                _isReset = false;
                return [];
            case ExchangeUpdate.StepRetracted:
                _isReset = true;
                _openKind = null;
                return [new { type = "reset-step" }];
            default:
                return EncodeProgress(update);
        }
    }

    public IEnumerable<object> Fail(Problem problem) =>
    [
        .. Close(),
        .. view.State == ExchangeState.Failed ? LostCalls() : [],
        new { type = "message-metadata", messageMetadata = new { view.State, error = problem.Code, errorText = problem.Message } },
        new { type = "error", errorText = problem.Message },
        Done,
    ];

    // Without providerExecuted, the page would be asked to run the tool.
    private static object Input(CallView call) => new
    {
        type = "tool-input-available",
        toolCallId = call.Id,
        toolName = call.Name,
        input = call.Arguments,
        dynamic = true,
        providerExecuted = true,
        providerMetadata = AiSdkMessages.MetadataOf(call.Member),
    };

    private object[] EncodeProgress(ExchangeUpdate update) => update switch
    {
        ExchangeUpdate.StepStarted => [new { type = "start-step" }],
        ExchangeUpdate.ReasoningAdded added => Add("reasoning", added.Text),
        ExchangeUpdate.TextAdded added => Add("text", added.Text),
        ExchangeUpdate.SourcesAdded => [.. Close(), .. AiSdkMessages.SourcesOf(view.Step)],
        ExchangeUpdate.FileAdded => [.. Close(), AiSdkMessages.PartOf(view.Step.Files[^1])],
        ExchangeUpdate.ToolCalled => [.. Close(), .. Show(AiSdkMessages.BegunCallsOf(view.Step))],
        ExchangeUpdate.ToolEdited edited when view.FindCall(edited.Call.CallId) is { } call =>
            _shownCalls.Contains(call.Id) && !KnownResults.Contains(call.Id) ? [Input(call)] : [],
        ExchangeUpdate.StepFinished => [.. Close(), new { type = "finish-step" }],
        ExchangeUpdate.ToolReturned returned when view.FindCall(returned.Result.CallId) is { } call =>
            [.. Output(call), .. Show(AiSdkMessages.BegunCallsOf(view.Step))],
        ExchangeUpdate.ToolUndone undone when view.FindCall(undone) is { } call => Outcome(call),
        ExchangeUpdate.Delayed => [new { type = "message-metadata", messageMetadata = new { view.IsDelayed } }],
        ExchangeUpdate.Paused => [.. Close(), .. Show(AiSdkMessages.WaitingCallsOf(view)), .. Questions(), .. Finish("other")],
        ExchangeUpdate.Ended { State: ExchangeState.Stopped } => [.. Close(), .. LostCalls(), new { type = "abort" }, .. Finish("other")],
        ExchangeUpdate.Ended ended => [.. Close(), .. Finish(ended.IsCutOff ? "length" : "stop")],
        _ => [],
    };

    private bool IsDenied(CallView call) => decisions.TryGetValue(call.Id, out var isApproved) && !isApproved;

    private object[] Show(IEnumerable<CallView> calls) => [.. calls.Where(call => _shownCalls.Add(call.Id)).Select(Input)];

    private object[] Output(CallView call) => IsDenied(call) || (call.Member is not null && KnownResults.Contains(call.Id)) ? [] : Outcome(call);

    private object[] Outcome(CallView call) =>
    [
        .. Show([call]),
        call.State switch
        {
            ToolCallState.Completed =>
                new { type = "tool-output-available", toolCallId = call.Id, output = call.Output, dynamic = true, providerExecuted = true },
            ToolCallState.Denied => new { type = "tool-output-denied", toolCallId = call.Id },
            _ => (object)new { type = "tool-output-error", toolCallId = call.Id, errorText = call.Error, dynamic = true, providerExecuted = true },
        },
    ];

    private object[] Add(string kind, string delta)
    {
        if (_openKind == kind) return [new { type = $"{kind}-delta", id = PartId, delta }];

        var ends = Close();
        _openKind = kind;
        _parts++;
        return [.. ends, new { type = $"{kind}-start", id = PartId, providerMetadata = AiSdkMessages.MetadataOf(view.Step.Member) }, .. Add(kind, delta)];
    }

    private object[] Close()
    {
        object[] ends = _openKind is null ? [] : [new { type = $"{_openKind}-end", id = PartId }];
        _openKind = null;
        return ends;
    }

    private IEnumerable<object> Questions() => view.Questions.Select(question => AiSdkMessages.ApprovalsOf(view).Contains(question)
        ? new { type = "tool-approval-request", approvalId = question.Id, toolCallId = question.CallId, reason = question.Text }
        : AiSdkMessages.PartOf(question));

    private IEnumerable<object> LostCalls() => view.Calls.Where(call => call.State == ToolCallState.Interrupted && !IsDenied(call)).SelectMany(Outcome);

    private object[] Finish(string finishReason) => [new { type = "finish", finishReason, messageMetadata = AiSdkMessages.MetadataOf(view) }, Done];
}
