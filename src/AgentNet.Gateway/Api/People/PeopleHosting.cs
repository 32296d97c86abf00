using AgentNet.Gateway.Access;
using AgentNet.People;

namespace AgentNet.Gateway.Api.People;

internal static class PeopleHosting
{
    public static IServiceCollection AddPersonAccess(this IServiceCollection services) => services
        .AddSingleton<MatcherPolicy, AllowedPages>()
        .AddSingleton(provider => new PersonTokens(
            provider.GetRequiredService<ShortTokens>(),
            provider.GetRequiredService<AgentClient>(),
            provider.GetRequiredService<GatewayOptions>(),
            provider.GetRequiredService<TimeProvider>()));
}
