using AgentNet.AI.Exchanges.Transcript;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Writes exchanges as messages of AG-UI.</summary>
internal static class AgUiMessages
{
    public static IEnumerable<object> Of(ExchangeView exchange) =>
        exchange.Message is { } message ? [InputOf(message), .. AnswerOf(exchange)] : AnswerOf(exchange);

    public static IEnumerable<object> AnswerOf(ExchangeView exchange)
    {
        foreach (var step in exchange.Steps)
        {
            if (step.Reasoning != "") yield return Reasoning(ReasoningId(step), step.Reasoning);
            if (step.Text == "" && step.Calls.Count + step.Files.Count == 0) continue;

            var calls = step.Calls.Select(call => new { call.Id, type = "function", function = new { call.Name, arguments = ArgumentsOf(call) } });
            yield return new
            {
                step.Id,
                role = "assistant",
                name = step.Member,
                content = step.Text == "" ? null : step.Text,
                toolCalls = step.Calls.Count == 0 ? null : calls,

                // The content of an assistant's message can only be text.
                metadata = step.Files.Count + step.Sources.Count == 0 ? null : new { step.Files, step.Sources },
            };
            foreach (var call in step.Calls.Where(call => call.State != ToolCallState.Pending))
            {
                var metadata = call.Error is null ? null : new { call.State };
                yield return new { id = ResultId(call), role = "tool", toolCallId = call.Id, content = ResultOf(call), call.Error, metadata };
            }
        }
    }

    public static object InputOf(MessageView message)
    {
        var files = message.Files.Select(file => new
        {
            type = file.MediaType.Split('/')[0] is ("image" or "audio" or "video") and var kind ? kind : "document",
            source = new { type = "url", value = file.Url, mimeType = file.MediaType },
            metadata = file.Name is null ? null : new { filename = file.Name },
        });
        object[] text = message.Text == "" ? [] : [new { type = "text", message.Text }];
        return new { message.Id, role = "user", content = message.Files.Count == 0 ? (object)message.Text : text.Concat(files) };
    }

    public static object Reasoning(string id, string text) => new { id, role = "reasoning", content = text };

    public static string ReasoningId(StepView step) => $"{step.Id}-reasoning";

    public static string ResultId(CallView call) => $"{call.Id}-result";

    public static string ArgumentsOf(CallView call) => JsonSerializer.Serialize(call.Arguments, GatewayJson.Options);

    public static string ResultOf(CallView call) => call.Error ?? call.Output!.Value.AsText() ?? JsonSerializer.Serialize(call.Output, GatewayJson.Options);
}
