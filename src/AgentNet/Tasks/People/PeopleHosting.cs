using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.People;

namespace AgentNet.Tasks.People;

internal static class PeopleHosting
{
    public static IServiceCollection AddPeople(this IServiceCollection services) => services
        .AddSingleton(provider =>
        {
            var options = provider.GetRequiredService<AgentNetOptions>();
            return new EmptyTenantRule(() => options.Has(Change.EmptyTenantIsRefused), provider.GetRequiredService<ILogger<EmptyTenantRule>>());
        })
        .AddStartCheck(provider => provider.GetRequiredService<EmptyTenantRule>().Register())
        .AddSingleton<AccountStore>()
        .AddSingleton<AccessTokenFinder>()
        .AddWithInternalConstructor<InboxClient>();
}
