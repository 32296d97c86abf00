using AgentNet.Audit;
using AgentNet.Common;

namespace AgentNet.Storage.Audit;

internal static class AuditHosting
{
    /// <summary>Add it before all other hosted services. It then stops last, and writes what they have recorded.</summary>
    public static IServiceCollection AddAudit(this IServiceCollection services) => services
        .AddSingleton<AuditStore>()
        .AddSingleton<AuditLog>()
        .AddHostedService(provider =>
        {
            // A program that joins a network learns from it where the store is. It has joined once it has an actor system.
            var system = NodeSystem.In(provider);
            var log = provider.GetRequiredService<AuditLog>();
            log.Writers = NodeFitness.Of(system).Writers;
            return log;
        })
        .AddLeaderJob<AuditKeeper>();
}
