using AgentNet.Exchanges;
using AgentNet.History;

namespace AgentNet.Steps;

internal static class StepHosting
{
    public static IServiceCollection AddSteps(this IServiceCollection services) => services
        .AddSingleton<PromptStore>()
        .AddSingleton<HistoryExporter>()
        .AddSingleton<IQuestionSteps, QuestionSteps>()
        .AddSingleton<StepClient>()
        .AddLeaderJob<PromptCleaner>();
}
