using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace AgentNet.AI.Traces;

/// <summary>Names conversation, person and agent in the spans of agents, requests and tools, also in those of the program's own telemetry.</summary>
internal sealed class ConversationTags : BaseProcessor<Activity>
{
    /// <summary>Applies whether AgentNet or the program sets up OpenTelemetry.</summary>
    public static IServiceCollection AddTo(IServiceCollection services) => services
        .ConfigureOpenTelemetryTracerProvider(AddTo)
        .AddSingleton<Action<TracerProviderBuilder>>(AddTo);

    public override void OnStart(Activity data)
    {
        var isOfAgent = data.Is(GenAISpans.InvokeAgent);
        if (!(isOfAgent || data.Is(GenAISpans.Chat) || data.Is(GenAISpans.ExecuteTool)) || AgentContext.Ambient is not { } work) return;

        if (AgentId.IsConversation(work.AgentId)) data.SetTag("gen_ai.conversation.id", work.AgentId);

        // Two tenants may have people of the same name.
        if (work.Request.Person != "") data.SetTag("user.id", TenantId.Add(TenantId.TenantOf(work.Request.Id), work.Request.Person));
        if (!isOfAgent) data.SetTag("gen_ai.agent.name", AIAgent.CurrentRunContext?.Agent.Name);
    }

    /// <summary>The loop takes the exception with which a call sleeps, as for an approval, for a failure.</summary>
    public override void OnEnd(Activity data)
    {
        if (data.Status == ActivityStatusCode.Error && data.Is(GenAISpans.ExecuteTool)
            && Equals(data.GetTagItem("error.type"), typeof(TaskSleepsException).FullName))
            data.SetTag("error.type", null).SetTag("agentnet.outcome", "sleeping").SetStatus(ActivityStatusCode.Unset);
    }

    private static void AddTo(TracerProviderBuilder tracing) => tracing.AddProcessor(_ => new ConversationTags());
}
