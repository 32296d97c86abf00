using AgentNet.Agents.Contexts;
using AgentNet.Agents.Running;
using AgentNet.AI.Requests;
using AgentNet.Orchestration.Resuming;

namespace AgentNet.AI.Turns;

internal static class TurnHosting
{
    /// <summary>Attaches conversations and language models to the engine.</summary>
    public static IServiceCollection AddTurns(this IServiceCollection services) => services
        .AddSingleton<TurnMemory>()
        .AddSingleton<StoredCalls>()
        .AddSingleton<ReplacedCallReader>()
        .AddSingleton<ConversationTurnRunner>()
        .AddSingleton<IAttemptMiddleware>(provider => provider.GetRequiredService<ConversationTurnRunner>())
        .AddSingleton<ITaskContent>(provider => provider.GetRequiredService<ConversationTurnRunner>())
        .AddSingleton<IRetryCheck, ReplacedExchangeCheck>();
}
