using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.State;

internal static class StateHosting
{
    public static IServiceCollection AddSharedState(this IServiceCollection services) => services
        .AddSingleton<StateStore>()
        .AddSingleton<SharedState>()
        .AddAkkaSetup((akka, provider) => akka.AddStartup((_, _) => provider.GetRequiredService<SharedState>().Restore()));
}
