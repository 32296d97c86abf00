using AgentNet.Durable.Recording;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace AgentNet.Durable;

internal static class HistoryHosting
{
    public static IServiceCollection AddHistory(this IServiceCollection services)
    {
        services.TryAddSingleton(new HistoryTimes());
        return services.AddSingleton<HistoryStore>().AddSingleton<TaskHistories>().AddSingleton<FailureStore>().AddHostedService<HeldTaskReleaser>();
    }
}
