using System.Text.Json.Nodes;
using A2A;
using AgentNet.Gateway.Protocols.A2A;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>An agent that speaks A2A 0.3, which names methods, states and parts differently than 1.0.</summary>
internal sealed class OldA2APeer(Uri url, HttpClient http) : IA2APeer
{
    public async Task<SendMessageResponse> SendAsync(SendMessageRequest request, CancellationToken cancellationToken)
    {
        var message = new JsonObject
        {
            ["kind"] = "message",
            ["messageId"] = request.Message.MessageId,
            ["role"] = "user",
            ["parts"] = new JsonArray([.. request.Message.Parts.Select(part => part.Text is { } text
                ? new JsonObject { ["kind"] = "text", ["text"] = text }
                : new JsonObject { ["kind"] = "data", ["data"] = JsonSerializer.SerializeToNode(part.Data) })]),
            ["metadata"] = JsonSerializer.SerializeToNode(request.Message.Metadata),
        };
        var answer = await AskAsync("message/send", new JsonObject { ["message"] = message, ["configuration"] = new JsonObject { ["blocking"] = false } }, cancellationToken);
        return $"{answer["kind"]}" == "message"
            ? new SendMessageResponse { Message = A2AJson.Read<Message>(TranslateMessage(answer)) }
            : new SendMessageResponse { Task = ReadTask(answer) };
    }

    public async Task<AgentTask> GetAsync(string taskId, CancellationToken cancellationToken) => ReadTask(await AskAsync("tasks/get", new JsonObject { ["id"] = taskId }, cancellationToken));

    public Task CancelAsync(string taskId, CancellationToken cancellationToken) => AskAsync("tasks/cancel", new JsonObject { ["id"] = taskId }, cancellationToken);

    private async Task<JsonObject> AskAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        var request = new JsonObject { ["jsonrpc"] = "2.0", ["id"] = 1, ["method"] = method, ["params"] = parameters };
        using var answer = await http.PostAsJsonAsync(url, request, cancellationToken);
        answer.EnsureSuccessStatusCode();
        var content = await answer.Content.ReadFromJsonAsync<JsonObject>(cancellationToken);
        return content?["result"] as JsonObject ?? throw new PermanentTaskException("tool-failed", $"{url.Host} refused {method}: {content?["error"]?["message"] ?? "it gave no reason"}");
    }

    private static AgentTask ReadTask(JsonObject task) => A2AJson.Read<AgentTask>(new JsonObject
    {
        ["id"] = $"{task["id"]}",
        ["contextId"] = $"{task["contextId"]}",
        ["status"] = new JsonObject
        {
            ["state"] = $"{task["status"]?["state"]}" is "" or "unknown" ? "TASK_STATE_UNSPECIFIED" : $"TASK_STATE_{$"{task["status"]!["state"]}".Replace('-', '_').ToUpperInvariant()}",
            ["message"] = task["status"]?["message"] is JsonObject message ? TranslateMessage(message) : null,
        },
        ["artifacts"] = new JsonArray([.. (task["artifacts"] as JsonArray ?? []).OfType<JsonObject>().Select(artifact =>
            new JsonObject { ["artifactId"] = $"{artifact["artifactId"]}", ["parts"] = TranslateParts(artifact) })]),
    });

    private static JsonObject TranslateMessage(JsonObject message) =>
        new() { ["messageId"] = $"{message["messageId"]}", ["role"] = "ROLE_AGENT", ["parts"] = TranslateParts(message) };

    private static JsonArray TranslateParts(JsonObject parent) => new([.. (parent["parts"] as JsonArray ?? []).OfType<JsonObject>().Select(part => $"{part["kind"]}" switch
    {
        "file" => new JsonObject
        {
            [part["file"]?["uri"] is null ? "raw" : "url"] = (part["file"]?["uri"] ?? part["file"]?["bytes"])?.DeepClone(),
            ["mediaType"] = part["file"]?["mimeType"]?.DeepClone(),
            ["filename"] = part["file"]?["name"]?.DeepClone(),
        },
        "data" => new JsonObject { ["data"] = part["data"]?.DeepClone() },
        _ => new JsonObject { ["text"] = $"{part["text"]}" },
    })]);
}
