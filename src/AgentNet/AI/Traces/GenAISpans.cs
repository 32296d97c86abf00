using System.Diagnostics;
using AgentNet.Durable.Scheduling;
using AgentNet.Tasks.Inputs;
using AgentNet.Telemetry;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Traces;

/// <summary>The spans of agents and tools, by OpenTelemetry's conventions for generative AI. <see cref="TracedChatClient"/> adds those of requests.</summary>
internal static class GenAISpans
{
    public const string InvokeAgent = "invoke_agent";
    public const string Chat = "chat";
    public const string ExecuteTool = "execute_tool";

    private const string CaptureSetting = "OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT";
    private const string Operation = "gen_ai.operation.name";
    private const string ToolName = "gen_ai.tool.name";
    private const string CallId = "gen_ai.tool.call.id";

    /// <summary>The span of the running tool call, if it is recorded.</summary>
    public static Activity? CurrentTool => Activity.Current is { IsAllDataRequested: true } span && span.Is(ExecuteTool) ? span : null;

    /// <summary>Whether prompts, arguments and results may be recorded. Those of code that has opened a sealed value never are.</summary>
    public static bool MayRecordContent()
    {
        for (var scope = CodeScope.Current; scope is not null; scope = scope.Step?.Scope)
            if (scope.HasOpenedSealedValue) return false;

        var ofWork = AgentContext.Ambient is { HasEnded: false } work ? work.Services.GetService<IConfiguration>()?[CaptureSetting] : null;
        return bool.TryParse(ofWork ?? Environment.GetEnvironmentVariable(CaptureSetting), out var isWanted) && isWanted;
    }

    public static bool Is(this Activity span, string operation) =>
        span.DisplayName.StartsWith(operation, StringComparison.Ordinal) && span.DisplayName.AsSpan(operation.Length) is [] or [' ', ..];

    /// <summary>Starts the span of an agent's run, unless the program has given the agent telemetry that is exported.</summary>
    public static Activity? StartAgent(AIAgent agent, string name, bool hasOwnTelemetry)
    {
        if (hasOwnTelemetry && agent.GetService<ActivitySource>()?.HasListeners() != false) return null;

        return Tracing.Start(InvokeAgent, name, ActivityKind.Internal)?
            .SetTag(Operation, InvokeAgent)
            .SetTag("gen_ai.agent.name", name)
            .SetTag("gen_ai.provider.name", ProviderNames.Of(agent.GetService<ChatClientMetadata>()));
    }

    /// <summary>Runs a tool call in its span. Its loop has started that already if it knows of any telemetry.</summary>
    public static async ValueTask<object?> TraceToolAsync(FunctionInvocationContext invocation, Func<ValueTask<object?>> run)
    {
        var (name, id) = (invocation.Function.Name, invocation.CallContent.CallId);
        var isStarted = CurrentTool is { } current && name.Equals(current.GetTagItem(ToolName)) && id.Equals(current.GetTagItem(CallId));
        using var own = isStarted ? null : Tracing.Start(ExecuteTool, name, ActivityKind.Internal)?
            .SetTag(Operation, ExecuteTool)
            .SetTag("gen_ai.tool.type", "function")
            .SetTag(ToolName, name)
            .SetTag(CallId, id);
        var span = isStarted || own is not null ? CurrentTool : null;
        var hasContent = span?.Source == Tracing.Source && MayRecordContent();
        if (hasContent) span!.SetTag("gen_ai.tool.call.arguments", ToJson(invocation.CallContent.Arguments));
        try
        {
            var result = await run();
            if (hasContent) span!.SetTag("gen_ai.tool.call.result", ToJson(result));
            return result;
        }
        catch (Exception error) when (own is not null && error is not (TaskSleepsException or TaskPostponedException))
        {
            own.NoteFailure(error);
            throw;
        }
    }

    /// <summary>The message may repeat a prompt or an argument, so the span gets only the type.</summary>
    public static void NoteFailure(this Activity span, Exception error) =>
        span.SetTag("error.type", error.GetType().FullName).SetStatus(ActivityStatusCode.Error);

    private static string? ToJson(object? value)
    {
        try
        {
            return JsonSerializer.Serialize(value, ChatInput.Json);
        }
        catch (Exception wrong) when (wrong is JsonException or NotSupportedException)
        {
            return null;
        }
    }
}
