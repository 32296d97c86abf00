using AgentNet.Common;
using AgentNet.Signals;
using AgentNet.Storage;

namespace AgentNet.Messaging.Signals;

internal static class SignalHosting
{
    public static IServiceCollection AddSignals(this IServiceCollection services) => services
        .AddSingleton<SignalStore>()
        .AddSingleton<SignalClient>()
        .AddSingleton<Triggers>()
        .AddStartCheck(provider => provider.GetRequiredService<Triggers>())
        .AddLeaderJob<SignalCleaner>();
}
