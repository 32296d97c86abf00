using AgentNet.Common.Compatibility;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>What each request of a task gets for its provider, whether an added agent sends it or the program's own code.</summary>
internal class ProviderLayer
{
    // The marks for caches need the libraries of the providers. A program with only methods may have that package, and call nothing in it.
    public static ProviderLayer Current { get; } = Type.GetType("AgentNet.Models.Servers.CachingProviderLayer, AgentNet.Models") is { } withCache
        ? (ProviderLayer)Activator.CreateInstance(withCache)!
        : new ProviderLayer();

    /// <param name="pipeline">The outermost known layer of the client, which may have the settings of the model.</param>
    /// <param name="isOfAddedAgent">False for the program's own code.</param>
    public virtual IChatClient Over(IChatClient model, IChatClient pipeline, TaskContext context, bool isOfAddedAgent)
    {
        // Some other servers with OpenAI's protocol never say why an answer ends. The node's own client knows their last event.
        var mayLackReason = !isOfAddedAgent && !context.Options.Has(Change.MethodsGetProviderLayer)
            && model.GetService<ChatClientMetadata>() is { ProviderName: "openai", ProviderUri: { IsAbsoluteUri: true } server }
            && Provider.Of(server) is null;
        return mayLackReason ? model : StreamEnd.Over(model, mayBeRewritten: !isOfAddedAgent);
    }
}
