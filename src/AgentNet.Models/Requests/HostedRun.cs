using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>What the requests of one run of an added agent or its member learn about their model.</summary>
internal sealed class HostedRun(TaskContext context, ModelRun run, ContextFit fit)
{
    private ContextFit? _fallbackFit;

    public ContextFit Fit => fit;

    public ModelFiles Files { get; } = new(context.Exchange);

    public RefusedHistory Refused { get; } = new(AgentId.IsConversation(context.AgentId) ? run.Agent?.Session?.StateBag : null, context.Models.Logger);

    public ContextFit FitFor(IChatClient fallback) => _fallbackFit ??= new ContextFit(ContextWindow.Of(fallback), context);
}
