namespace AgentNet.Steps;

internal static class StepHosting
{
    public static IServiceCollection AddSteps(this IServiceCollection services) => services
        .AddSingleton<PromptStore>()
        .AddSingleton<FailureStore>()
        .AddSingleton<StepClient>()
        .AddLeaderJob<PromptCleaner>();
}
