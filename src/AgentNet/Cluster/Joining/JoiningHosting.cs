namespace AgentNet.Joining;

internal static class JoiningHosting
{
    public static IServiceCollection AddMembership(this IServiceCollection services) => services
        .AddSingleton<DiscoveryStatus>()
        .AddStartCheck(provider => DiscoveryHosting.Check(provider.GetRequiredService<AgentNetOptions>()))
        .AddHostedService<Membership>()
        .AddActor<MemberLog>("member-log");
}
