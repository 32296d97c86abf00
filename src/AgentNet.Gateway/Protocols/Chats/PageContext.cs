using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>
/// Handles what a page sends beside a message. A person can put anything there, so it never becomes an instruction or a tool:
/// it is a file of their message, or it is reported as ignored.
/// </summary>
internal static class PageContext
{
    private const string Header = "AgentNet-Ignored";
    private const string FileName = "page-context.json";

    public static void AddTo(NewMessage message, ChatRequest request, params (string Name, object Value)[] fields)
    {
        var sent = Array.FindAll(fields, field => HasContent(field.Value));
        if (sent.Length == 0) return;
        if (!request.Options.AttachPageContext)
        {
            foreach (var (name, _) in sent) Report(request, name, $"Set {nameof(AgentChatOptions.AttachPageContext)} to give it to the agent.");
            return;
        }

        try
        {
            message.AddTextFile(FileName, JsonSerializer.SerializeToUtf8Bytes(sent.ToDictionary(), GatewayJson.Options));
        }
        catch (Exception broken) when (broken is JsonException or InvalidOperationException)
        {
            throw new AgentNetException("invalid-json", "The context of the page is nested too deeply, or has a text that is not valid Unicode.", broken);
        }
    }

    /// <summary>Reports the tools and instructions of a request.</summary>
    public static void ReportSetup(ChatRequest request, JsonElement body)
    {
        if (HasContent(body.Field("tools"))) Report(request, "tools", "The agent calls only its own tools: make them functions of the agent.");
        if (body.Items("messages").Exists(message => message.Text("role") is "system" or "developer"))
            Report(request, "system", "A user could forge it: put instructions into the agent, and data into the user's message.");
    }

    /// <summary>Tells the page each time, and the log once.</summary>
    private static void Report(ChatRequest request, string name, string advice)
    {
        request.Http.Response.Headers.AppendCommaSeparatedValues(Header, name);
        if (!request.Options.ReportedFields.TryAdd(name, true)) return;

        request.Get<ILogger<ChatRequest>>().LogWarning("A page has sent '{Field}' to the chat {Chat}, which ignores it. {Advice}", name, request.Root, advice);
    }

    // Clients send empty values by default.
    private static bool HasContent(object value) => value switch
    {
        JsonElement { ValueKind: JsonValueKind.Object } json => json.GetPropertyCount() > 0,
        JsonElement { ValueKind: JsonValueKind.Array } json => json.GetArrayLength() > 0,
        _ => value is not (List<JsonElement> { Count: 0 } or JsonElement { ValueKind: JsonValueKind.Undefined or JsonValueKind.Null }),
    };
}
