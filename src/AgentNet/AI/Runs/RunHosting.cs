using AgentNet.Orchestration.Resuming;

namespace AgentNet.AI.Runs;

internal static class RunHosting
{
    public static IServiceCollection AddCallerRuns(this IServiceCollection services) => services
        .AddSingleton<EarlierCalls>()
        .AddSingleton<RenamedRuns>()
        .AddSingleton<RunSubmitter>()
        .AddSingleton<IRetryCheck, RunSubmitter>()
        .AddSingleton<CallerRunServices>()
        .AddSingleton(provider => new Lazy<CallerRunServices>(provider.GetRequiredService<CallerRunServices>));
}
