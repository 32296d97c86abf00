using System.Text.Json.Nodes;
using AgentNet.People;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Mcp;

/// <summary>Passes the questions that agents ask during a task to the person who uses the client.</summary>
internal sealed class McpQuestions(InboxClient inbox)
{
    private const string Answer = "answer";

    /// <summary>Whether the client can show questions, which are forms. A client that can only open web pages cannot. One that names neither supports forms.</summary>
    public static bool CanBeAskedBy(JsonRpcRequest request) => request.Context?.ClientCapabilities?.Elicitation is { } ways && (ways.Form is not null || ways.Url is null);

    /// <summary>Returns the open questions of a task and its sub-tasks. They are in the inbox too, and the first answer counts.</summary>
    public async Task<JsonObject> GetAsync(string taskId, CancellationToken cancellationToken) => new(
        from question in await inbox.GetAsync(taskId, cancellationToken)
        select KeyValuePair.Create(question.Id, JsonSerializer.SerializeToNode(ToRequest(question), McpJsonUtilities.DefaultOptions)));

    /// <summary>Answers questions. A question that the person has declined stays open for others.</summary>
    public async Task AnswerAsync(string taskId, JsonObject responses, string? by, CancellationToken cancellationToken)
    {
        var open = await GetAsync(taskId, cancellationToken);
        foreach (var (id, response) in responses.Where(response => open.ContainsKey(response.Key) && response.Value?["action"]?.ToString() == "accept"))
            await inbox.AnswerAsync(id, response!["content"]?[Answer]?.ToString() ?? "", by, cancellationToken);
    }

    private static InputRequest ToRequest(OpenQuestion question) => InputRequest.ForElicitation(new ElicitRequestParams
    {
        Mode = "form",
        Message = question.Text,
        RequestedSchema = new()
        {
            Properties = { [Answer] = question.Choices is { Count: > 0 } choices ? new ElicitRequestParams.UntitledSingleSelectEnumSchema { Enum = [.. choices] } : new ElicitRequestParams.StringSchema() },
            Required = [Answer],
        },
    });
}
