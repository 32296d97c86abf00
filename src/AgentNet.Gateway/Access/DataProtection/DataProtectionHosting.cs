using AgentNet.Common;
using AgentNet.Gateway.Access.DataProtection;
using AgentNet.Storage;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;

namespace AgentNet;

/// <summary>Shares the keys of ASP.NET Core Data Protection between the nodes. See docs/deploy/production.md.</summary>
public static class DataProtectionHosting
{
    /// <summary>
    /// Keeps the keys in the store of the cluster, so that each node accepts the login cookies and antiforgery tokens of the others, also after an
    /// update. They are encrypted if the node has seal keys.
    /// </summary>
    /// <example><code>builder.Services.AddDataProtection().PersistKeysToAgentNet();</code></example>
    public static IDataProtectionBuilder PersistKeysToAgentNet(this IDataProtectionBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddOptions<KeyManagementOptions>().Configure<IServiceProvider>((keys, services) =>
        {
            if (services.GetService<NodeSystem>() is null) throw new InvalidOperationException("PersistKeysToAgentNet needs a node. Call builder.AddAgentNet().");

            keys.XmlRepository = new SharedKeys(() => Open(services).Read(), (name, key) => Open(services).Add(name, key));
        });
        return builder;
    }

    // The application may protect data before its host starts. Creating the actor system opens the store.
    private static KeyRingStore Open(IServiceProvider services)
    {
        NodeSystem.In(services);
        return ActivatorUtilities.CreateInstance<KeyRingStore>(services);
    }
}
