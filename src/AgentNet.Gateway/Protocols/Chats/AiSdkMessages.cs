using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Writes exchanges as UI messages of Vercel's AI SDK. The message of the assistant has the id of its exchange.</summary>
internal static class AiSdkMessages
{
    public static IEnumerable<object> Of(ExchangeView exchange)
    {
        if (exchange.Message is { } message)
        {
            object[] text = message.Text == "" ? [] : [new { type = "text", message.Text }];
            yield return new { message.Id, role = "user", parts = message.Files.Select(PartOf).Concat(text) };
        }

        var isOpen = exchange.State is ExchangeState.Running or ExchangeState.Paused;
        var waiting = isOpen ? WaitingCallsOf(exchange).Except(exchange.Steps.SelectMany(BegunCallsOf)) : [];
        var parts = exchange.Steps.SelectMany(step => PartsOf(step).Concat(CallParts(isOpen ? BegunCallsOf(step) : step.Calls)))
            .Concat(CallParts(waiting))
            .Concat(exchange.Questions.Except(ApprovalsOf(exchange)).Select(PartOf));
        yield return new { exchange.Id, role = "assistant", metadata = MetadataOf(exchange), parts };

        IEnumerable<object> CallParts(IEnumerable<CallView> calls) => calls.Select(call => PartOf(exchange, call));
    }

    public static object MetadataOf(ExchangeView exchange) =>
        new { exchange.State, exchange.Questions, exchange.IsCutOff, error = exchange.Error?.Code, errorText = exchange.Error?.Message };

    public static object? MetadataOf(string? member) => member is null ? null : new { agentnet = new { member } };

    /// <summary>Returns the questions that the client can show as the approval of a call, which has only one at a time.</summary>
    public static IEnumerable<QuestionView> ApprovalsOf(ExchangeView exchange) =>
        exchange.Questions.Where(question => question is { IsApproval: true, CallId: not null }).DistinctBy(question => question.CallId);

    /// <summary>Leaves out calls that wait for their turn. The client does not send an approval by itself while another call has no result.</summary>
    public static IEnumerable<CallView> BegunCallsOf(StepView step)
    {
        var current = step.Calls.Find(call => call is { Result: null, Member: null });
        return step.Calls.Where(call => call.Result is not null || ReferenceEquals(call, current));
    }

    /// <summary>
    /// Returns the calls to show at a pause. The client sends only the approvals of the last step by itself, and other members may still add steps. So
    /// the open calls of members are held back until here.
    /// </summary>
    public static IEnumerable<CallView> WaitingCallsOf(ExchangeView exchange) => ApprovalsOf(exchange).Any()
        ? exchange.Steps.SelectMany(step => step.Calls).IntersectBy(ApprovalsOf(exchange).Select(question => question.CallId), call => call.Id)
        : exchange.Steps.SelectMany(step => step.Calls.Where(call => call.Result is null).Take(1));

    public static object PartOf(QuestionView question) => new { type = "data-question", question.Id, data = question };

    public static object PartOf(FileView file) => new { type = "file", file.Url, file.MediaType, filename = file.Name };

    public static IEnumerable<object> SourcesOf(StepView step) => step.Sources.Select(object (source, index) => source.Url is null
        ? new { type = "source-document", sourceId = $"{step.Id}-source-{index + 1}", mediaType = FileType.Unknown, source.Title }
        : new { type = "source-url", sourceId = $"{step.Id}-source-{index + 1}", source.Url, source.Title });

    private static IEnumerable<object> PartsOf(StepView step)
    {
        var providerMetadata = MetadataOf(step.Member);
        yield return new { type = "step-start" };
        if (step.Reasoning != "") yield return new { type = "reasoning", text = step.Reasoning, state = "done", providerMetadata };
        if (step.Text != "") yield return new { type = "text", step.Text, state = "done", providerMetadata };
        foreach (var source in SourcesOf(step)) yield return source;
        foreach (var file in step.Files) yield return PartOf(file);
    }

    private static object PartOf(ExchangeView exchange, CallView call)
    {
        var approval = ApprovalsOf(exchange).FirstOrDefault(question => question.CallId == call.Id);
        return new
        {
            type = "dynamic-tool",
            toolCallId = call.Id,
            toolName = call.Name,
            state = call.State switch
            {
                ToolCallState.Pending => approval is null ? "input-available" : "approval-requested",
                ToolCallState.Completed => "output-available",
                ToolCallState.Denied => "output-denied",
                _ => "output-error",
            },
            input = call.Arguments,
            output = call.State == ToolCallState.Completed ? call.Output : null,
            errorText = call.State == ToolCallState.Denied ? null : call.Error,
            providerExecuted = true,
            callProviderMetadata = MetadataOf(call.Member),
            approval = call.State == ToolCallState.Denied ? (object)new { id = $"{call.Id}-approval", approved = false, reason = call.Error }
                : approval is null ? null : new { approval.Id, requestReason = approval.Text },
        };
    }
}
