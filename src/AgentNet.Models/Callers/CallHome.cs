using AgentNet.AI.Metering;
using AgentNet.AI.Runs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Callers;

/// <summary>Where an instance of a durable agent or chat client has come from.</summary>
/// <param name="IsScoped">Whether the provider is the scope of its callers.</param>
/// <param name="IsOwned">Whether the container would have disposed the application's object.</param>
internal sealed record CallHome(DurableService Service, IServiceProvider Provider, bool IsScoped, bool IsOwned)
{
    // An application may resolve its agent before the node exists, and keep it longer than its scope.
    private readonly Lazy<CallerRunServices> _runs = Provider.GetRequiredService<Lazy<CallerRunServices>>();

    public ModelPrice? Price { get; } = Provider.GetRequiredService<ModelPrices>().FindByKey(Service.Registration.Key);

    /// <summary>Inside a task, the chains store requests and calls already.</summary>
    public static bool IsInTask => AgentContext.Ambient is not null;

    public AgentCall Describe(AIAgent agent, IEnumerable<ChatMessage> messages, AgentSession? session, AgentRunOptions? options, bool isStreamed) =>
        new(agent, Service.Name, [.. messages], session, options, (options as ChatClientAgentRunOptions)?.ChatOptions, isStreamed)
        {
            IsOwn = true, IsOfChatClient = Service.Registration.Type == typeof(IChatClient), Scope = IsScoped ? Provider : null,
        };

    /// <param name="outer">The agent that has the session of the call, if that is another one.</param>
    public OwnRun CreateRun(AgentCall call, AIAgent? outer = null) => new(_runs.Value, call, Service, new OwnSession(_runs.Value, call, outer));
}
