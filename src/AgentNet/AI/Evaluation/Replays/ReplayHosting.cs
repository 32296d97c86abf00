namespace AgentNet.AI.Evaluation.Replays;

internal static class ReplayHosting
{
    public static IServiceCollection AddReplays(this IServiceCollection services) => services
        .AddSingleton<BalancingComparer>()
        .AddSingleton<ReplayRecords>()
        .AddSingleton<ReplayClient>();
}
