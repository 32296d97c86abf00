using AgentNet.Common;
using AgentNet.People;

namespace AgentNet.Tasks.People;

internal static class PeopleHosting
{
    public static IServiceCollection AddPeople(this IServiceCollection services) => services
        .AddSingleton<AccountStore>()
        .AddSingleton<AccessTokenFinder>()
        .AddWithInternalConstructor<InboxClient>();
}
