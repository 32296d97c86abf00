using AgentNet.Exchanges;

namespace AgentNet.Steps;

internal static class StepHosting
{
    public static IServiceCollection AddSteps(this IServiceCollection services) => services
        .AddSingleton<PromptStore>()
        .AddSingleton<FailureStore>()
        .AddSingleton<IQuestionSteps, QuestionSteps>()
        .AddSingleton<StepClient>()
        .AddLeaderJob<PromptCleaner>();
}
