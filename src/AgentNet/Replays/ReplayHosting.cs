namespace AgentNet.Replays;

internal static class ReplayHosting
{
    public static IServiceCollection AddReplays(this IServiceCollection services) => services
        .AddSingleton<ReplayRecords>()
        .AddSingleton<ReplayClient>();
}
