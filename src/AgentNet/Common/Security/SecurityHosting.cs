using AgentNet.Gateway;
using AgentNet.Security;

namespace AgentNet.Common.Security;

internal static class SecurityHosting
{
    public static IServiceCollection AddSecurity(this IServiceCollection services) => services
        .AddSingleton<NodeCertificate>()
        .AddSingleton<PrivateNetworkGuard>();
}
