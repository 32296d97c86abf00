using System.Text.Json.Nodes;
using A2A;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.Gateway.Protocols.A2A;
using Microsoft.Extensions.AI;
using ModelContextProtocol.Protocol;
using Role = A2A.Role;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>A connection to an A2A agent. Each of its skills is a tool.</summary>
internal sealed class A2AConnection(Uri address, HttpClient http) : IToolServer
{
    private const string Text = "message";
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(1);
    private static readonly JsonElement TextSchema = JsonElement.Parse($$"""{ "type": "object", "properties": { "{{Text}}": { "type": "string" } }, "required": ["{{Text}}"] }""");

    private JsonObject _card = [];
    private IA2APeer? _peer;

    public AgentKind Kind => AgentKind.Agent;

    /// <summary>Returns null if there is no agent card below this address, since the server then speaks another protocol.</summary>
    public static async Task<A2AConnection?> TryOpenAsync(Uri address, HttpClient http, CancellationToken cancellationToken)
    {
        var agent = new Uri($"{address.AbsoluteUri.TrimEnd('/')}/");
        using var answer = await http.GetAsync(CardOf(agent), cancellationToken);
        return answer is { IsSuccessStatusCode: true, Content.Headers.ContentType.MediaType: "application/json" or A2AJson.ContentType } ? new A2AConnection(agent, http) : null;
    }

    public async Task<IReadOnlyList<Tool>> ListToolsAsync(CancellationToken cancellationToken)
    {
        try
        {
            _card = JsonNode.Parse(await http.GetStringAsync(CardOf(address), cancellationToken)) as JsonObject ?? throw new JsonException("It is not a JSON object.");
        }
        catch (JsonException wrong)
        {
            throw new AgentNetException("connection-failed", $"The agent card of {address} cannot be read, which is an error of that agent: {wrong.Message}", wrong);
        }

        // The card is read as plain JSON, so that one invalid member does not hide the skills.
        _peer = A2APeers.Choose(_card, address, http);
        return
        [
            .. from skill in (_card["skills"] as JsonArray ?? []).OfType<JsonObject>()
               let id = $"{skill["id"]}"
               where id != ""
               group skill by id into same
               select new Tool { Name = same.Key, Description = $"{same.First()["description"]}", InputSchema = SchemaOf(same.Key) ?? TextSchema },
        ];
    }

    /// <summary>Starts a task at the agent and polls it. The task continues there when a connection breaks.</summary>
    public async Task<ToolAnswer> CallAsync(string skill, ToolCall call, CancellationToken cancellationToken)
    {
        if (_peer is null) await ListToolsAsync(cancellationToken);

        // The id is the same for each attempt, so that the agent does the work once. If an earlier attempt has cancelled that work, it begins again.
        var answer = await SendAsync(skill, call.TaskId, call.Input, cancellationToken);
        for (var number = 2; number <= call.Attempt && answer.Task?.Status.State == A2AState.Canceled; number++)
            answer = await SendAsync(skill, $"{call.TaskId}-{number}", call.Input, cancellationToken);
        if (answer.Message is { } message) return AnswerOf(message.Parts);

        var task = answer.Task ?? throw new PermanentTaskException("tool-failed", $"{address.Host} answered with neither a task nor a message, which is an error of that agent.");
        try
        {
            while (!task.Status.State.IsTerminal() && task.Status.State is not (A2AState.InputRequired or A2AState.AuthRequired))
            {
                await Task.Delay(LookAgainAfter, cancellationToken);
                task = await LookAsync(task, cancellationToken);
            }

            return task.Status.State == A2AState.Completed
                ? AnswerOf(ResultOf(task))
                : throw new PermanentTaskException("tool-failed", task.Status.Message?.Parts.Find(part => part.Text is not null)?.Text ?? $"The agent ended the task as {task.Status.State}.");
        }
        catch (OperationCanceledException)
        {
            await _peer!.CancelAsync(task.Id, CancellationToken.None);
            throw;
        }
    }

    private Task<SendMessageResponse> SendAsync(string skill, string messageId, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var content = JsonElement.Parse(input.Span);
        var message = new Message
        {
            MessageId = messageId,
            Role = Role.User,
            Parts = [SchemaOf(skill) is null ? Part.FromText(content.GetProperty(Text).GetString()!) : Part.FromData(content)],
            Metadata = new() { [AgentCards.SkillKey] = JsonSerializer.SerializeToElement(skill) },
        };
        return _peer!.SendAsync(new SendMessageRequest { Message = message, Configuration = new SendMessageConfiguration { ReturnImmediately = true } }, cancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        http.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns the result of a task. It belongs into artifacts, but many agents put it into the message of the last status.</summary>
    private static List<Part> ResultOf(AgentTask task) =>
        task.Artifacts is { Count: > 0 } artifacts ? [.. artifacts.SelectMany(artifact => artifact.Parts)] : task.Status.Message?.Parts ?? [];

    private static Uri CardOf(Uri agent) => new(agent, ".well-known/agent-card.json");

    /// <summary>Returns the task as it is now, or as it was if the agent cannot be reached: it may be restarting.</summary>
    private async Task<AgentTask> LookAsync(AgentTask task, CancellationToken cancellationToken)
    {
        try
        {
            return await _peer!.GetAsync(task.Id, cancellationToken);
        }
        catch (HttpRequestException)
        {
            return task;
        }
    }

    /// <summary>Returns the input schema of a skill, which other AkkaAgentNet networks provide. Returns null for other agents, which take text.</summary>
    private JsonElement? SchemaOf(string skill)
    {
        var extension = ((_card["capabilities"] as JsonObject)?["extensions"] as JsonArray ?? []).OfType<JsonObject>().FirstOrDefault(one => $"{one["uri"]}" == AgentCards.SkillExtension);
        var schema = ((extension?["params"] as JsonObject)?["inputSchemas"] as JsonObject)?[skill] as JsonObject;
        return $"{schema?["type"]}" == "object" ? JsonSerializer.SerializeToElement(schema) : null;
    }

    private static ToolAnswer AnswerOf(List<Part> parts) =>
        new(Write(parts), parts.Exists(part => part.Raw is not null) ? JsonSerializer.SerializeToUtf8Bytes(ToolResult.Write(parts.Select(ContentOf))) : null);

    private static AIContent ContentOf(Part part) => part.Raw is { } content
        ? new DataContent(content, FileType.Parse(part.MediaType)) { Name = part.Filename }
        : new TextContent(part.Text ?? JsonSerializer.Serialize(part, A2AJson.Options));

    private static byte[] Write(List<Part> parts) => parts switch
    {
        [{ Data: { } data }] => JsonSerializer.SerializeToUtf8Bytes(data),
        _ when parts.TrueForAll(part => part.Text is not null) => JsonSerializer.SerializeToUtf8Bytes(string.Join('\n', parts.Select(part => part.Text)), AgentJson.Options),
        _ => JsonSerializer.SerializeToUtf8Bytes(parts, A2AJson.Options),
    };
}
