using AgentNet.Agents;
using AgentNet.Storage;

namespace AgentNet.Conversations;

internal static class ConversationHosting
{
    public static IServiceCollection AddConversations(this IServiceCollection services) => services
        .AddSingleton<ConversationStore>()
        .AddSingleton(CreateClient)
        .AddSingleton<NoteStore>()
        .AddSingleton(provider => new NoteClient(provider.GetRequiredService<NoteStore>()))
        .AddLeaderJob<ConversationBackfill>()
        .AddLeaderJob<ConversationCleaner>()
        .AddLeaderJob<PayloadCleaner>();

    private static ConversationClient CreateClient(IServiceProvider services)
    {
        var client = ActivatorUtilities.CreateInstance<ConversationClient>(services);
        client.Logger = services.GetRequiredService<ILogger<ConversationClient>>();
        return client;
    }
}
