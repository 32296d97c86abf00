using AgentNet.AI.Exchanges;
using AgentNet.Common;

namespace AgentNet.AI.Inspection;

internal static class StepHosting
{
    public static IServiceCollection AddSteps(this IServiceCollection services) => services
        .AddSingleton<PromptStore>()
        .AddSingleton<HistoryExporter>()
        .AddSingleton<IQuestionSteps, QuestionSteps>()
        .AddSingleton<StepClient>()
        .AddLeaderJob<PromptCleaner>();
}
