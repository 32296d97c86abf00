using System.Text.Json.Nodes;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Extensions.Tasks;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>An open connection to an MCP server.</summary>
internal sealed class McpConnection(McpClient client) : IToolServer
{
    private static readonly TimeSpan TimeToConnect = TimeSpan.FromSeconds(20);

    private const string FirstVersionWithTasks = "2026-07-28";

    private HashSet<string> _withOutputSchema = [];

    public AgentKind Kind => AgentKind.Tool;

    private string Name => client.ServerInfo?.Name ?? "The server";

    public static async Task<McpConnection> StartAsync(string command, string[] arguments, CancellationToken cancellationToken) =>
        new(await McpClient.CreateAsync(new StdioClientTransport(new StdioClientTransportOptions { Command = command, Arguments = arguments }), cancellationToken: cancellationToken));

    public static async Task<McpConnection> OpenAsync(Uri address, HttpClient http, CancellationToken cancellationToken)
    {
        var transport = new HttpClientTransport(new HttpClientTransportOptions { Endpoint = address, ConnectionTimeout = TimeToConnect }, http, ownsHttpClient: true);
        return new(await McpClient.CreateAsync(transport, cancellationToken: cancellationToken));
    }

    /// <summary>Lists the tools. Each one is parsed separately, so that one that the SDK refuses does not hide the others.</summary>
    public async Task<IReadOnlyList<Tool>> ListToolsAsync(CancellationToken cancellationToken)
    {
        var (tools, cursors) = (new List<Tool>(), new HashSet<string>());
        for (string? cursor = null; ;)
        {
            var parameters = new JsonObject();
            if (cursor is not null) parameters["cursor"] = cursor;
            var page = (await client.SendRequestAsync(new JsonRpcRequest { Method = RequestMethods.ToolsList, Params = parameters }, cancellationToken)).Result as JsonObject;
            if (page?["tools"] is not JsonArray listed)
                throw new AgentNetException("connection-failed", $"{Name} answered tools/list without a list of tools, which is an error of that server.");

            tools.AddRange(listed.Select(ReadTool).OfType<Tool>());
            cursor = page["nextCursor"]?.ToString();
            if (string.IsNullOrEmpty(cursor) || !cursors.Add(cursor)) break;
        }

        var distinct = tools.DistinctBy(tool => tool.Name).ToList();
        Remember(distinct);
        return distinct;
    }

    /// <summary>Prepares the calls of tools that this session or another one has listed.</summary>
    public void Remember(IReadOnlyList<Tool> tools)
    {
        foreach (var tool in tools) Register(tool);
        _withOutputSchema = [.. tools.Where(tool => tool.OutputSchema is not null).Select(tool => tool.Name)];
    }

    /// <summary>Returns the result as JSON: the structured content if there is any, else the text, or all content blocks if some are not text.</summary>
    public async Task<ToolAnswer> CallAsync(string tool, ToolCall call, CancellationToken cancellationToken)
    {
        var request = new CallToolRequestParams { Name = tool, Arguments = JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(call.Input.Span) };
        var result = await CallAsync(request, cancellationToken);
        var text = TextOf(result.Content);
        if (result.IsError == true) throw new PermanentTaskException("tool-failed", text == "" ? $"{tool} failed, and {Name} gave no reason." : text);
        if (result.StructuredContent is not { } structured) return new ToolAnswer(Write(result.Content));

        // Structured content has no images. Beside some, it is the result only if the tool has an output schema, since it may just repeat the text.
        var hasMedia = result.Content.Any(block => block is ImageContentBlock or AudioContentBlock);
        var others = WithoutRepetitions(result.Content, structured);
        return new ToolAnswer(
            hasMedia && !_withOutputSchema.Contains(tool) ? Write(result.Content) : JsonSerializer.SerializeToUtf8Bytes(structured),
            others.Count == 0 ? null : Write([.. others, new TextContentBlock { Text = JsonSerializer.Serialize(structured, AgentJson.Options) }]));
    }

    public ValueTask DisposeAsync() => client.DisposeAsync();

    private static byte[] Write(IList<ContentBlock> blocks) => blocks.All(block => block is TextContentBlock)
        ? JsonSerializer.SerializeToUtf8Bytes(TextOf(blocks), AgentJson.Options)
        : JsonSerializer.SerializeToUtf8Bytes(blocks, McpJsonUtilities.DefaultOptions);

    private static string TextOf(IList<ContentBlock> blocks) => string.Join('\n', blocks.OfType<TextContentBlock>().Select(block => block.Text));

    /// <summary>Leaves out the texts in which servers repeat structured content: as a whole, as its only field, or item by item.</summary>
    private static List<ContentBlock> WithoutRepetitions(IList<ContentBlock> blocks, JsonElement structured)
    {
        var hasOneField = structured.ValueKind == JsonValueKind.Object && structured.GetPropertyCount() == 1;
        var inner = hasOneField ? structured.EnumerateObject().First().Value : structured;
        var isItemByItem = inner.ValueKind == JsonValueKind.Array && blocks.Zip(inner.EnumerateArray(), Repeats).Count(repeats => repeats) == blocks.Count;
        return isItemByItem ? [] : [.. blocks.Where(block => !Repeats(block, structured) && !Repeats(block, inner))];

        static bool Repeats(ContentBlock block, JsonElement value)
        {
            if (block is not TextContentBlock { Text: var text }) return false;

            try
            {
                return (value.ValueKind == JsonValueKind.String && value.ValueEquals(text)) || JsonElement.DeepEquals(JsonElement.Parse(text), value);
            }
            catch (JsonException)
            {
                return false;
            }
        }
    }

    private async Task<CallToolResult> CallAsync(CallToolRequestParams request, CancellationToken cancellationToken)
    {
        try
        {
            return string.CompareOrdinal(client.NegotiatedProtocolVersion, FirstVersionWithTasks) >= 0
                ? await client.CallToolWithPollingAsync(request, cancellationToken: cancellationToken)
                : await CallOldAsync(request, cancellationToken);
        }
        catch (JsonException odd)
        {
            // The tool has run, so the call must not be retried.
            throw new PermanentTaskException("tool-failed", $"{Name} answered with an invalid MCP result, which is an error of that server: {odd.Message}", odd);
        }
    }

    /// <summary>Calls a tool of a server with an earlier MCP revision. Such a server must be notified when a call is cancelled, which the SDK does not do over HTTP.</summary>
    private async Task<CallToolResult> CallOldAsync(CallToolRequestParams request, CancellationToken cancellationToken)
    {
        var message = new JsonRpcRequest
        {
            Id = new RequestId(Guid.NewGuid().ToString("n")),
            Method = RequestMethods.ToolsCall,
            Params = JsonSerializer.SerializeToNode(request, McpJsonUtilities.DefaultOptions),
        };
        try
        {
            return (await client.SendRequestAsync(message, cancellationToken)).Result.Deserialize<CallToolResult>(McpJsonUtilities.DefaultOptions) ?? throw new JsonException("The result is null.");
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            var cancelled = new CancelledNotificationParams { RequestId = message.Id };
            await client.SendNotificationAsync(NotificationMethods.CancelledNotification, cancelled, cancellationToken: CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>Returns null for a tool without a name, since it cannot be called.</summary>
    internal static Tool? ReadTool(JsonNode? given)
    {
        if (given is not JsonObject tool || tool["name"] is not JsonValue name || name.GetValueKind() != JsonValueKind.String || $"{name}" == "") return null;

        try
        {
            return tool.Deserialize<Tool>(McpJsonUtilities.DefaultOptions);
        }
        catch (Exception odd) when (odd is JsonException or ArgumentException or InvalidOperationException)
        {
            // The fields that a call needs are enough. The input is always an object, even if the schema does not say so.
            var input = tool["inputSchema"] as JsonObject ?? [];
            input["type"] = "object";
            return new Tool
            {
                Name = $"{name}",
                Description = tool["description"] is JsonValue description ? $"{description}" : null,
                InputSchema = JsonSerializer.SerializeToElement(input),
                OutputSchema = tool["outputSchema"] is JsonObject output ? JsonSerializer.SerializeToElement(output) : null,
            };
        }
    }

    /// <summary>Registers a tool with the client, which sends some of its arguments as headers if the tool asks for that.</summary>
    private void Register(Tool tool)
    {
        try
        {
            client.AddKnownTools([tool]);
        }
        catch (ArgumentException)
        {
            // The tool describes these headers wrongly. It may work without them; if not, the call returns its error.
        }
    }
}
