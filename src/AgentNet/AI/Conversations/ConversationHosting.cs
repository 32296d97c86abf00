using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.Common;
using AgentNet.Registry;
using AgentNet.Storage;

namespace AgentNet.AI.Conversations;

internal static class ConversationHosting
{
    public static IServiceCollection AddConversations(this IServiceCollection services) => services
        .AddSingleton(provider => new ThreadClient(provider.GetRequiredService<ExchangeServices>(), provider.GetRequiredService<AgentLookup>()))
        .AddSingleton<ConversationStore>()
        .AddWithInternalConstructor<ConversationClient>()
        .AddSingleton<NoteStore>()
        .AddSingleton(provider => new NoteClient(provider.GetRequiredService<NoteStore>()))
        .AddLeaderJob<ConversationBackfill>()
        .AddLeaderJob<ConversationCleaner>()
        .AddLeaderJob<PayloadCleaner>();
}
