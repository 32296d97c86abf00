using AgentNet.HostedWorkers;
using Docker.DotNet.Models;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Decides whether a container can reach its node. By default it shares the network of the machine, unless it is a sandbox.</summary>
internal static class ContainerNetwork
{
    // Virtual machines of Docker Desktop have a network of their own, also for containers that share "the network of the machine".
    public const string VirtualMachine = "Docker Desktop";

    /// <summary>Whether containers of this network can reach the node at localhost. Those in "container:NAME" share the network of another container, such as that of the node.</summary>
    public static bool IsShared(string? network) => network is null or "host" || network.StartsWith("container:", StringComparison.Ordinal);

    /// <summary>Whether the engine at this address is on another machine.</summary>
    public static bool IsElsewhere(Uri address) => address.Scheme is "tcp" or "http" or "https" && !address.IsLoopback;

    /// <exception cref="AgentNetException">A container of this engine would not reach the node.</exception>
    public static void Check(string worker, HostedWorkerOptions options, SystemInfoResponse engine, Uri address)
    {
        if (options.IsSandbox || options.Url is not null || options.Network is not null) return;

        var isElsewhere = IsElsewhere(address);
        var reason =
            isElsewhere ? $"The engine at {address} is on another machine"
            : engine.OperatingSystem == VirtualMachine ? $"{VirtualMachine} runs containers in a virtual machine"
            : Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true" ? "This node runs in a container itself"
            : null;
        if (reason is null) return;

        throw new AgentNetException(
            "invalid-setting",
            $"{reason}, so its containers cannot reach this node at localhost. Set AgentNet:HostedWorkers:{worker}:Url to an address that they can reach{(isElsewhere ? "" : ", or Network to container:NAME if the node is the container NAME")}.");
    }
}
