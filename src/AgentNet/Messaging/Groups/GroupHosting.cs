using AgentNet.Common;
using AgentNet.Groups;

namespace AgentNet.Messaging.Groups;

internal static class GroupHosting
{
    public static IServiceCollection AddGroups(this IServiceCollection services) => services
        .AddSingleton<GroupClient>()
        .AddSingleton<BiddingClient>()
        .AddSingleton<CallRunner>()
        .AddSingleton<GroupJournal>()
        .AddSingletonActor<GroupManager>("groups");
}
