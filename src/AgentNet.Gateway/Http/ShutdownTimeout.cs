using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Http;

/// <summary>Gives a stopping node the time to finish its tasks, unless the application has set a timeout of its own.</summary>
internal static class ShutdownTimeout
{
    /// <summary>The time that a stopping node needs after its tasks have ended, to hand over its agents.</summary>
    private static readonly TimeSpan TimeToHandOver = TimeSpan.FromSeconds(25);

    /// <summary>Raises the default. It is configured first, so that each setting of the application replaces it.</summary>
    public static void AddShutdownTimeout(this IServiceCollection services) => services.Insert(
        0,
        ServiceDescriptor.Singleton<IConfigureOptions<HostOptions>>(provider => new ConfigureOptions<HostOptions>(host =>
        {
            var needed = NeededBy(provider.GetRequiredService<AgentNetOptions>());
            if (host.ShutdownTimeout < needed) host.ShutdownTimeout = needed;
        })));

    public static void Check(HostOptions host, AgentNetOptions node, ILogger log)
    {
        if (host.ShutdownTimeout == Timeout.InfiniteTimeSpan || host.ShutdownTimeout >= NeededBy(node)) return;

        log.LogWarning(
            "The application's shutdown timeout is {Timeout} s, but the node may need {Needed} s to finish its tasks and hand over its agents. Tasks that "
            + "are interrupted run again. Raise HostOptions.ShutdownTimeout, or lower AgentNet:TimeToFinish.",
            host.ShutdownTimeout.TotalSeconds, NeededBy(node).TotalSeconds);
    }

    private static TimeSpan NeededBy(AgentNetOptions node) => node.TimeToFinish + TimeToHandOver;
}
