using AgentNet.Gateway;

namespace AgentNet.Security;

internal static class SecurityHosting
{
    public static IServiceCollection AddSecurity(this IServiceCollection services) => services
        .AddSingleton<NodeCertificate>()
        .AddSingleton<PrivateNetworkGuard>();
}
