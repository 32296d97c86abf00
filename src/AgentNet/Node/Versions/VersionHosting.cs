using AgentNet.Common;

namespace AgentNet.Node.Versions;

internal static class VersionHosting
{
    public static IServiceCollection AddVersions(this IServiceCollection services) => services
        .AddSingleton<VersionClient>()
        .AddSingleton<VersionStore>()
        .AddSingleton<ChangedAgentsCheck>()
        .AddLeaderJob<ScoreWatcher>()
        .AddAkkaSetup((_, provider) => provider.GetRequiredService<ChangedAgentsCheck>().RunAsync().GetAwaiter().GetResult());
}
