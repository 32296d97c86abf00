using AgentNet.Audit;
using AgentNet.Tasks;

namespace AgentNet.People;

internal static class PeopleHosting
{
    public static IServiceCollection AddPeople(this IServiceCollection services) => services
        .AddSingleton<AccountStore>()
        .AddSingleton<AccessTokenFinder>()
        .AddWithInternalConstructor<InboxClient>();
}
