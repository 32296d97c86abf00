using AgentNet.Common;
using AgentNet.Gateway.Http;
using AgentNet.Joining;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace AgentNet.Gateway;

/// <summary>The address of a running node, in a file in its data folder by which programs on the same machine find it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeFile(string Name, Uri Url, int ProcessId)
{
    /// <summary>Finds the running nodes that use a data folder, in the order of their names.</summary>
    public static IReadOnlyList<NodeFile> FindRunning(string dataFolder) =>
        [.. LocalNode.FindOn(dataFolder).Select(node => new NodeFile(node.Name, node.Url, node.ProcessId))];

    internal static void KeepWhileRunning(IServiceProvider services, MappedRoutes mapped)
    {
        var lifetime = services.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStarted.Register(() =>
        {
            // A node that waits has the name, and so the file, of the one that works.
            var wait = services.GetRequiredService<NodeWait>();
            if (wait.IsWaiting) _ = wait.Ended.ContinueWith(_ => Keep(), lifetime.ApplicationStopping, TaskContinuationOptions.None, TaskScheduler.Default);
            else Keep();
        });

        void Keep()
        {
            foreach (var file in Announce(services, mapped)) lifetime.ApplicationStopping.Register(file.Dispose);
        }
    }

    private static IReadOnlyList<IDisposable> Announce(IServiceProvider services, MappedRoutes mapped)
    {
        // There is no address if a test calls the application without a server.
        if (services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault() is not { } address) return [];

        var binding = BindingAddress.Parse(address);
        var host = binding.Host is "*" or "+" or "0.0.0.0" or "[::]" ? "localhost" : binding.Host;
        var url = new Uri($"{binding.Scheme}://{host}:{binding.Port}{mapped.Prefix}{(mapped.Prefix == "" ? "" : "/")}");
        var options = services.GetRequiredService<AgentNetOptions>();
        var node = new LocalNode(options.Name, url, Environment.ProcessId)
        {
            Defaults = options.NamesDefaults ? options.Defaults : options.IsForDevelopment ? null : "",
            DefaultsInUse = options.DefaultsInUse,
        };
        return mapped.Parts.HasFlag(AgentNetRoutes.Api) ? node.Announce(options.DataFolder) : node.AnnounceWithoutApi(options.DataFolder);
    }
}
