using System.Globalization;
using AgentNet.HostedWorkers;
using Docker.DotNet.Models;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>The rules for a container with untrusted code. It reaches its node only through a <see cref="SandboxRelay"/>, unless it has a Url.</summary>
internal static class SandboxRules
{
    /// <summary>The user of images that name none, or root, or one whose number only the image knows.</summary>
    public const string DefaultUser = "65532:65532";

    private const int MaxProcesses = 4096;
    private const string KernelFile = "/proc/sys/kernel/osrelease";

    /// <summary>The release of the kernel that this node runs on; null unless that is Linux.</summary>
    public static string? OwnKernel { get; } = File.Exists(KernelFile) ? File.ReadAllText(KernelFile).Trim() : null;

    /// <summary>Returns the user of a container. A name is replaced, since the image could give it the number of root.</summary>
    public static string ChooseUser(string? ofImage)
    {
        var parts = (ofImage ?? "").Split(':');
        return NumberOf(parts[0]) is { } user ? $"{user}:{NumberOf(parts[^1]) ?? user}" : DefaultUser;

        static int? NumberOf(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id > 0 ? id : null;
    }

    public static void Restrict(CreateContainerParameters container, string user, SystemInfoResponse engine)
    {
        var host = container.HostConfig!;
        container.User = user;
        host.CapDrop = ["ALL"];
        host.SecurityOpt = ["no-new-privileges"];
        if (engine.PidsLimit) host.PidsLimit = MaxProcesses;
    }

    /// <exception cref="AgentNetException">The engine would ignore the restrictions.</exception>
    public static void CheckEngine(string worker, SystemInfoResponse engine)
    {
        if (engine.OSType != "linux") throw Reject(worker, $"The engine runs containers for '{engine.OSType}'. Switch it to Linux containers");
    }

    /// <summary>Admits only a network from which the ports at localhost of the node's machine are known to be out of reach.</summary>
    /// <param name="kernel">See <see cref="OwnKernel"/>.</param>
    public static void CheckNetwork(string worker, NetworkResponse network, SystemInfoResponse engine, Uri address, string? kernel)
    {
        if (network.Driver is not ("bridge" or "overlay" or "macvlan" or "ipvlan"))
            throw Reject(worker, $"The network '{network.Name}' has the driver '{network.Driver}', which may not isolate it. Name a bridge, or remove Network");

        // Docker Desktop, Podman's machine, WSL and their like forward an address such as host.docker.internal to the loopback of the real machine.
        var isOnThisKernel = engine.KernelVersion == kernel
            && engine.OperatingSystem != ContainerNetwork.VirtualMachine
            && !engine.KernelVersion.Contains("microsoft", StringComparison.OrdinalIgnoreCase);
        if (network.Internal || isOnThisKernel || ContainerNetwork.IsElsewhere(address)) return;

        throw Reject(
            worker,
            $"The engine runs in a virtual machine, so the network '{network.Name}' can reach all ports at localhost. "
            + "Name one from `docker network create --internal`, or remove Network");
    }

    /// <summary>Checks what the settings alone can tell.</summary>
    public static void CheckSettings(string worker, HostedWorkerOptions options)
    {
        if (options.Network is { } network && (network is "host" or "" || network.Contains(':')))
            throw Reject(worker, $"The network '{network}' could reach all ports at localhost. Remove Network: a sandbox reaches its node without it");
        if (options is { Url: not null, Network: null })
            throw Reject(worker, "Without a Network, the container cannot reach its Url. Remove Url, which it does not need to reach its node");
        if (options is { Url: null, Runtime: { } runtime }
            && (runtime.Contains("runsc", StringComparison.Ordinal) || runtime.Contains("kata", StringComparison.Ordinal)))
            throw Reject(worker, $"The runtime '{runtime}' has its own network stack, and cannot use the node's relay. Set Network and Url");
    }

    private static AgentNetException Reject(string worker, string reason) =>
        new("invalid-setting", $"{worker} runs in a sandbox. {reason}. If you trust its code, set AgentNet:HostedWorkers:{worker}:Sandbox=false.");
}
