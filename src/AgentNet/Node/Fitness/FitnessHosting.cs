using AgentNet.Common;
using AgentNet.Common.Compatibility;

namespace AgentNet.Node.Fitness;

internal static class FitnessHosting
{
    public static IServiceCollection AddFitness(this IServiceCollection services) => services
        .AddSingleton<NodeFitness>()
        .AddSingleton(provider => provider.GetRequiredService<NodeFitness>().Writers)
        .AddSingleton(provider => ActivatorUtilities.CreateInstance<NodeDrain>(
            provider, provider.GetRequiredService<AgentNetOptions>().Has(Change.NodesDrainInOrder)))
        .AddSingleton<NodeExaminer>()
        .AddSingleton<FitnessMonitor>()
        .AddSingleton<FitnessMetrics>()
        .AddAkkaSetup((akka, provider) =>
        {
            akka.Setups.Add(provider.GetRequiredService<NodeFitness>());
            akka.WithActors((system, _) =>
            {
                provider.GetRequiredService<FitnessMetrics>().Publish();
                provider.GetRequiredService<FitnessMonitor>().Start(system);
            });
        });
}
