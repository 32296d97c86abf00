using AgentNet.Common;
using AgentNet.Common.Security;
using AgentNet.Security;
using AgentNet.Storage;

namespace AgentNet.Joining;

internal static class JoiningHosting
{
    public static IServiceCollection AddMembership(this IServiceCollection services) => services
        .AddSingleton<DiscoveryStatus>()
        .AddStartCheck(provider => DiscoveryHosting.Check(provider.GetRequiredService<AgentNetOptions>()))
        .AddSingleton<ReleaseProbe>()
        .AddSingleton<CopyProbe>()
        .AddSingleton<NetworkJoiner>()
        .AddSingleton<StoreWaiter>()
        .AddSingleton<StoreProbe>()
        .AddSingleton<SidecarDetector>()
        .AddSingleton<DeploymentStore>()
        .AddSingleton(CreateCertificateList)
        .AddSingleton<ICertificateList>(provider => provider.GetRequiredService<CertificateList>())
        .AddHostedService<Membership>()
        .AddHostedService<CertificateKeeper>()
        .AddLeaderJob<NodeCleaner>()
        .AddActor<ReleaseGuard>("release-guard")
        .AddActor<StoreWitness>(StoreWitness.Name)
        .AddActor<ConnectionSharer>("connection-sharer")
        .AddActor<MemberLog>("member-log");

    // Nodes on one machine have no certificate.
    private static CertificateList CreateCertificateList(IServiceProvider services) => new(
        services.GetRequiredService<AgentNetOptions>(),
        services.GetRequiredService<NodeStore>(),
        () => services.GetRequiredService<NodeCertificate>().Certificate);
}
