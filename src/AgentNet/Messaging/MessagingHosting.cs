using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Messaging;

internal static class MessagingHosting
{
    public static IServiceCollection AddMessaging(this IServiceCollection services) => services
        .AddWithInternalConstructor<MessageClient>()
        .AddSingleton<DurableSender>()
        .AddSingleton<DurableDeadLetters>()
        .AddSingleton<FailedMessageStore>()
        .AddSingleton<DeadLetterStore>()
        .AddWithInternalConstructor<DeadLetterClient>()
        .AddLeaderJob<DeadLetterCleaner>()
        .AddHostedService<MembershipNews>()
        .AddActor<DeadLetters>(DeadLetters.Name);
}
