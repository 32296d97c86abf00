using AgentNet.Storage;

namespace AgentNet.Messaging;

internal static class MessagingHosting
{
    public static IServiceCollection AddMessaging(this IServiceCollection services) => services
        .AddSingleton(CreateClient)
        .AddSingleton<DurableSender>()
        .AddSingleton<DurableDeadLetters>()
        .AddSingleton<FailedMessageStore>()
        .AddSingleton<DeadLetterStore>()
        .AddSingleton(provider => new DeadLetterClient(provider.GetRequiredService<MessageClient>(), provider.GetRequiredService<DeadLetterStore>())
        {
            ResendEvent = provider.GetService<ResendEvent>(),
            Durable = provider.GetRequiredService<DurableDeadLetters>(),
        })
        .AddLeaderJob<DeadLetterCleaner>()
        .AddHostedService<MembershipNews>()
        .AddActor<DeadLetters>(DeadLetters.Name);

    private static MessageClient CreateClient(IServiceProvider services)
    {
        var client = ActivatorUtilities.CreateInstance<MessageClient>(services);
        client.Durable = services.GetRequiredService<DurableSender>();
        return client;
    }
}
