using AgentNet.Agents;
using AgentNet.AI.Metering;
using AgentNet.Common.Compatibility;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>Adds the <see cref="PromptCache"/>, unless the settings or the program's defaults forbid it. The library finds this class by its name.</summary>
internal sealed class CachingProviderLayer : ProviderLayer
{
    public override IChatClient Over(IChatClient model, IChatClient pipeline, TaskContext context, bool isOfAddedAgent)
    {
        model = base.Over(model, pipeline, context, isOfAddedAgent);
        var settings = model.GetService<ModelOptions>() ?? pipeline.GetService<ModelOptions>();

        // Anthropic charges more for marked text, so the bill of a program for an earlier release would rise if its requests are rare.
        var isAsked = settings is { SetsPromptCaching: true };
        var isDefault = (isOfAddedAgent || context.Options.Has(Change.MethodsGetProviderLayer))
            && (model.GetService<ChatClientMetadata>()?.ProviderName != "anthropic" || context.Options.Has(Change.AnthropicGetsCacheMarks));
        if (settings is { PromptCaching: false } || !(isAsked || isDefault)) return model;

        return new PromptCache(model, AgentId.IsConversation(context.AgentId) ? context.AgentId : null)
        {
            MarksForGateways = isAsked || context.Options.Has(Change.GatewaysGetCacheMarks),
            LastsAnHour = settings is { CachesForAnHour: true },
        };
    }
}
