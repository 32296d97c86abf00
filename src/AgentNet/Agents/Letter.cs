using System.Text;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Storage;

namespace AgentNet.Agents;

/// <summary>A message as JSON, for programs without our assemblies: {"type":"greet","content":{"name":"Ada"}}.</summary>
internal sealed record Letter(
    string Type, JsonElement? Content = null, string? Sender = null, string? Conversation = null, double? TimeToLiveSeconds = null,
    int? Priority = null, string? CorrelationId = null, string? ReplyTo = null, MessageKind? Kind = null, string? Id = null, bool Durable = false)
{
    /// <exception cref="AgentNetException">The text is no letter.</exception>
    public static Letter Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<Letter>(text, AgentJson.Options) ?? throw new JsonException("It is null.");
        }
        catch (JsonException wrong)
        {
            throw new AgentNetException("invalid-json", $"Send {{\"type\":\"...\",\"content\":...}}. {wrong.Message.Replace(typeof(Letter).FullName!, "message")}");
        }
    }

    /// <summary>Returns a letter with only the ids of a text that is no letter, so that its sender can match the answer.</summary>
    public static Letter FindIds(string text)
    {
        Dictionary<string, string> texts = new(StringComparer.OrdinalIgnoreCase);
        try
        {
            if (JsonElement.Parse(text) is { ValueKind: JsonValueKind.Object } sent)
                foreach (var field in sent.EnumerateObject().Where(field => field.Value.ValueKind == JsonValueKind.String)) texts[field.Name] = $"{field.Value}";
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            texts.Clear();
        }

        return new Letter("", CorrelationId: texts.GetValueOrDefault("correlationId"), Id: texts.GetValueOrDefault("id"));
    }

    /// <summary>Returns {"content":...} or {"problem":...}, with the ids that the letter had.</summary>
    public string Answer(AgentReply reply) => Write(Id, reply.Problem is { } problem
        ? new() { ["problem"] = new { problem.Code, problem.Message } }
        : new() { ["content"] = JsonElement.Parse(reply.Content.Inline.Span) });

    /// <summary>Returns the answer to a durable letter, which says only that it is stored.</summary>
    public string Confirm(string id) => Write(id, []);

    public AgentMessage ToMessage(string agent, TimeProvider clock)
    {
        var message = new AgentMessage
        {
            AgentId = agent,
            Id = Id ?? "",
            Type = Type,
            Content = PayloadStore.ToInline(Encoding.UTF8.GetBytes(Content?.GetRawText() ?? "null")),
            Sender = Sender ?? "",
            CorrelationId = CorrelationId ?? "",
            ReplyTo = ReplyTo ?? "",
        };
        if (Durable) message.ExpiresAt = DurableSender.GetExpiry(TimeToLiveSeconds, clock);
        else if (TimeToLiveSeconds is { } seconds) message.SetTimeToLive(seconds, clock);
        if (Priority is { } priority) message.Priority = priority;
        if (Kind is { } kind) message.Kind = kind;
        return message;
    }

    private string Write(string? id, Dictionary<string, object> fields)
    {
        if (id is not null) fields["id"] = id;
        if (CorrelationId is { } exchange) fields["correlationId"] = exchange;
        return JsonSerializer.Serialize(fields, AgentJson.Options);
    }
}
