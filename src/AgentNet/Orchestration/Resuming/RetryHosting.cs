using AgentNet.Durable.Recording;
using AgentNet.Retries;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Orchestration.Resuming;

internal static class RetryHosting
{
    public static IServiceCollection AddRetries(this IServiceCollection services) => services
        .AddSingleton<RetryPlanner>()
        .AddSingleton(provider => new RetryClient(
            provider.GetRequiredService<TaskClient>(),
            provider.GetRequiredService<PayloadStore>(),
            provider.GetRequiredService<HistoryStore>(),
            provider.GetRequiredService<RetryPlanner>(),
            provider.GetRequiredService<TimeProvider>()) { Checks = [.. provider.GetServices<IRetryCheck>()] });
}
