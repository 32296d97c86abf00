using AgentNet.Common;
using AgentNet.Schedules;
using AgentNet.Storage;

namespace AgentNet.Orchestration.Schedules;

internal static class ScheduleHosting
{
    public static IServiceCollection AddSchedules(this IServiceCollection services) => services
        .AddSingleton<ScheduleStore>()
        .AddSingleton<ScheduleClient>()
        .AddSingleton<ScheduleRights>()
        .AddSingleton<ScheduleRunner>()
        .AddSingleton<ScheduleMetrics>()
        .AddHostedService<ScheduleRegistration>()
        .AddSingletonActor<ScheduleManager>("schedules", hasProxy: false);
}
