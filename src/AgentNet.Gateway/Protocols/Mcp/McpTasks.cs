using System.Text.Json.Nodes;
using AgentNet.Gateway.Access;
using ModelContextProtocol;
using ModelContextProtocol.Extensions.Tasks;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>Implements MCP's extension for long tasks. They are tasks of the network, so every node knows them.</summary>
internal sealed class McpTasks(TaskClient tasks, CapabilityTools tools, ToolResults results, McpQuestions questions, AgentNetOptions options)
{
    private const long PollInterval = 1000;

    public IList<McpServerRequestHandler> Handlers =>
    [
        Handle(TasksProtocol.MethodTasksGet, GetAsync),
        Handle(TasksProtocol.MethodTasksUpdate, AnswerAsync),
        Handle(TasksProtocol.MethodTasksCancel, CancelAsync),
    ];

    public static bool AreKnownTo(JsonRpcRequest request) => request.Context?.ClientCapabilities?.Extensions?.ContainsKey(TasksProtocol.ExtensionId) == true;

    /// <summary>Returns the answer to a call that takes longer: its task.</summary>
    public async Task<ResultOrAlternate<CallToolResult>> StartAsync(string id, CancellationToken cancellationToken) =>
        ResultOrAlternate<CallToolResult>.FromAlternate(Describe(await tasks.GetAsync(id, cancellationToken)), McpTasksJsonContext.Default.CreateTaskResult);

    private async Task<JsonNode?> GetAsync(string id, JsonRpcRequest request, CancellationToken cancellationToken)
    {
        var task = await tasks.GetAsync(id, cancellationToken);
        var described = Describe(task);
        var answer = JsonSerializer.SerializeToNode(described, McpTasksJsonContext.Default.CreateTaskResult)!;
        answer["resultType"] = "complete";
        if (described.Status == McpTaskStatus.Completed) answer["result"] = await ReadResultAsync(task, cancellationToken);
        if (task.AsksPersonSince > 0 && McpQuestions.CanBeAskedBy(request) && await questions.GetAsync(id, cancellationToken) is { Count: > 0 } open)
            (answer["status"], answer["inputRequests"]) = ("input_required", open);
        return answer;
    }

    private async Task<JsonNode?> AnswerAsync(string id, JsonRpcRequest request, CancellationToken cancellationToken)
    {
        await questions.AnswerAsync(id, request.Params?["inputResponses"] as JsonObject ?? [], request.Context?.User.NameInAnswers(), cancellationToken);
        return Done();
    }

    private CreateTaskResult Describe(TaskInfo task) => new()
    {
        TaskId = task.Request.Id,
        Status = task.State switch
        {
            // A failed task has a result that the model reads. In MCP, "failed" means a protocol error.
            TaskState.Completed or TaskState.Failed or TaskState.TimedOut => McpTaskStatus.Completed,
            TaskState.Cancelled => McpTaskStatus.Cancelled,
            _ => McpTaskStatus.Working,
        },
        StatusMessage = task.Problem?.Message ?? task.Progress?.Message,
        CreatedAt = DateTimeOffset.FromUnixTimeMilliseconds(task.SubmittedAt),
        LastUpdatedAt = DateTimeOffset.FromUnixTimeMilliseconds(
            task.Attempts.SelectMany(attempt => new[] { attempt.AssignedAt, attempt.StartedAt, attempt.EndedAt }).Append(task.SubmittedAt).Append(task.EndedAt).Max()),
        TimeToLive = options.Tasks.Retention,
        PollIntervalMs = PollInterval,
    };

    private async Task<JsonNode?> ReadResultAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        var function = await tools.DescribeAsync(task.Request.Capability, cancellationToken);
        var result = await results.OfAsync(function, task.State, task.Result, task.Problem, cancellationToken);
        return JsonSerializer.SerializeToNode(result, McpJsonUtilities.DefaultOptions);
    }

    private async Task<JsonNode?> CancelAsync(string id, JsonRpcRequest request, CancellationToken cancellationToken)
    {
        // Throws if there is no such task.
        await tasks.GetAsync(id, cancellationToken);
        await tasks.CancelAsync(new CancelTasks { TaskId = id, Reason = "Cancelled over MCP." }, cancellationToken);
        return Done();
    }

    private static JsonObject Done() => new() { ["resultType"] = "complete" };

    private static McpServerRequestHandler Handle(string method, Func<string, JsonRpcRequest, CancellationToken, Task<JsonNode?>> answer) => new()
    {
        Method = method,
        RoutingNameParameter = "taskId",
        Handler = async (request, cancellationToken) =>
        {
            if (!AreKnownTo(request))
                throw new MissingRequiredClientCapabilityException(new ClientCapabilities { Extensions = new Dictionary<string, object> { [TasksProtocol.ExtensionId] = new JsonObject() } });
            if (method != TasksProtocol.MethodTasksGet && request.Context?.User.MayForOwn(Permission.Use) != true)
                throw new McpProtocolException("This key can read tasks, but not change them. Use another key.", McpErrorCode.InvalidRequest);
            try
            {
                return await answer(request.Params?["taskId"]?.ToString() ?? "", request, cancellationToken);
            }
            catch (AgentNetException refused)
            {
                throw new McpProtocolException(
                    ProblemFilter.Explain(refused)!.Message, refused.Code == "unknown-task" ? McpErrorCode.InvalidParams : McpErrorCode.InternalError);
            }
        },
    };
}
