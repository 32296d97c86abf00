using AgentNet.Sealing;

namespace AgentNet.Common.Sealing;

internal static class SealHosting
{
    public static IServiceCollection AddSealing(this IServiceCollection services) => services
        .AddSingleton<PayloadSeal>()
        .AddSingleton(provider => new Sealer(provider.GetRequiredService<AgentNetOptions>()) { Opening = provider.GetService<Sealer.OpeningHandler>() })
        .AddAkkaSetup((akka, provider) => akka.AddStartup((system, _) => provider.GetRequiredService<PayloadSeal>().Follow(Cluster.Get(system))));
}
