using AgentNet.Gateway.Access;
using AgentNet.Gateway.Mcp;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>Runs tool calls. Each call is a task, which continues if it takes longer than the call can wait.</summary>
internal sealed class ToolCalls(CapabilityTools tools, ToolResults results, TaskClient tasks, McpTasks longTasks, IHostApplicationLifetime host)
{
    // Most hosts give up after a minute. Those that support tasks get the task sooner, and can do something else meanwhile.
    private static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan LongestCallBeforeTask = TimeSpan.FromSeconds(2);

    /// <summary>The reason for which a task ends when the client cancels the call.</summary>
    public const string Cancelled = "The call of the tool was cancelled.";

    /// <param name="session">The session of a client that cancels by a notification; null if it cancels by closing the connection.</param>
    public async ValueTask<ResultOrAlternate<CallToolResult>> CallAsync(RequestContext<CallToolRequestParams> call, string? session, CancellationToken cancellationToken)
    {
        var function = await tools.FindAsync(call.Params.Name, call.Server, cancellationToken)
            ?? throw new McpProtocolException($"There is no tool '{call.Params.Name}'. {NetworkTools.Find} searches all capabilities.", McpErrorCode.InvalidParams);

        // A client that names the task may repeat the call with another request id, so a notification could not find it. Such a client cancels by closing the
        // connection.
        var id = call.Params.Meta?[McpMeta.TaskId]?.ToString();
        if (id is not null) session = null;
        var task = new TaskRequest
        {
            Id = id ?? Guid.CreateVersion7().ToString("n"),
            Capability = function.Capability.Name,
            Input = PayloadStore.ToInline(JsonSerializer.SerializeToUtf8Bytes(function.InputOf(call.Params.Arguments ?? new Dictionary<string, JsonElement>()))),
        };
        if (session is not null) task.Labels.Add(McpSessions.LabelOf(session, JsonSerializer.Serialize(call.JsonRpcRequest.Id, McpJsonUtilities.DefaultOptions)));

        // Submit before the time limit starts, so that a refusal is an ordinary answer.
        var events = await SubmitAsync(task.SubmittedBy(call.User), function.Capability, cancellationToken);
        var knowsTasks = McpTasks.AreKnownTo(call.JsonRpcRequest);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, host.ApplicationStopping);
        limit.CancelAfter(knowsTasks ? LongestCallBeforeTask : LongestCall);
        try
        {
            if (await WaitAsync(events, call, limit.Token) is { } ended) return await results.OfAsync(function, ended.State, ended.Result, ended.Problem, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // A client with a session cancels by a notification, so its connection was only lost.
            if (session is null) await tasks.CancelAsync(new CancelTasks { TaskId = task.Id, Reason = Cancelled }, CancellationToken.None);
            throw;
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // The time is over, and the task continues.
        }

        return knowsTasks
            ? await longTasks.StartAsync(task.Id, cancellationToken)
            : ToolResults.Error($"This takes longer, and continues as task {task.Id}. Call {NetworkTools.Get} with this id to wait for its result.");
    }

    private async Task<IAsyncEnumerable<TaskEvent>> SubmitAsync(TaskRequest task, Capability capability, CancellationToken cancellationToken)
    {
        using var admitted = await tasks.AdmitAsync(task, cancellationToken, isForModel: capability.TakesMessages);
        return await tasks.RunStreamingAsync(task, after: null, cancellationToken);
    }

    private static async Task<TaskEnded?> WaitAsync(IAsyncEnumerable<TaskEvent> events, RequestContext<CallToolRequestParams> call, CancellationToken cancellationToken)
    {
        var last = -1f;
        await foreach (var happened in events.WithCancellation(cancellationToken))
        {
            if (happened.Ended is not null) return happened.Ended;
            if (happened.Progressed is not { } progress || call.Params.ProgressToken is not { } token) continue;

            // MCP requires that the value grows each time, even if only the message is new or another agent has started over.
            last = Math.Max((float)progress.Fraction, MathF.BitIncrement(last));
            await call.Server.NotifyProgressAsync(token, new ProgressNotificationValue { Progress = last, Total = 1, Message = progress.Message }, cancellationToken: cancellationToken);
        }

        return null;
    }
}
