using System.ComponentModel.DataAnnotations;
using System.Globalization;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Pools;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.HostedWorkers;

/// <summary>A worker whose program the nodes start, in the section "AgentNet:HostedWorkers:NAME".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HostedWorkerOptions
{
    private const int MaxUnits = 1_000_000;
    private const string DefaultFolder = ".";

    private static readonly TimeSpan DefaultStartTimeout = TimeSpan.FromMinutes(5);
    private static readonly Dictionary<string, long> Units = new() { ["Ki"] = 1L << 10, ["Mi"] = 1L << 20, ["Gi"] = 1L << 30 };

    /// <summary>The command that starts the program, such as "python3 countdown.py". A shell runs it.</summary>
    public string Command { get; set; } = "";

    /// <summary>The image of a container that runs instead of a command, such as example/countdown:1.2.</summary>
    public string? Image { get; set; }

    /// <summary>The runtime of the container, such as runsc for gVisor. The default is that of the engine.</summary>
    public string? Runtime { get; set; }

    /// <summary>
    /// Whether the container runs without root, privileges and network, and reaches its node only as this worker. With the defaults of 0.4,
    /// the default is true.
    /// </summary>
    public bool? Sandbox { get; set; }

    /// <summary>The GPUs of each container: "all", a number, or devices such as "device=0,1".</summary>
    public string? Gpus { get; set; }

    /// <summary>The network of the container, such as bridge. By default a sandbox has none, and other containers share that of the machine.</summary>
    public string? Network { get; set; }

    /// <summary>The address at which the container reaches this node, if that is not localhost. Each node needs its own.</summary>
    public Uri? Url { get; set; }

    /// <summary>The folder in which the command runs, by default that of the node.</summary>
    public string Folder { get; set; } = DefaultFolder;

    /// <summary>Environment variables for the program. A command also has those of the node.</summary>
    public Dictionary<string, string> Environment { get; set; } = [];

    /// <summary>The number of instances on all nodes together: "3", or a range such as "1..10", within which it follows the number of waiting tasks.</summary>
    public string Instances { get; set; } = "1";

    /// <summary>The number of processors that each instance may use, such as 0.5. For commands, only a node that can create control groups limits this.</summary>
    [Range(0.01, 1000, ErrorMessage = "Use a number of processors from 0.01 to 1000.")]
    public double? Cpu { get; set; }

    /// <summary>The memory that each instance may use, with all processes that it starts, such as 512Mi or 2Gi.</summary>
    public string? Memory { get; set; }

    /// <summary>
    /// The time in which a program must ask for its first task, or else is started again. With the defaults of 0.4 it is 5 minutes, and
    /// otherwise there is no limit.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan? StartTimeout { get; set; }

    /// <summary>Whether the program runs in a sandbox, by <see cref="Sandbox"/> or by the defaults.</summary>
    internal bool IsSandbox { get; set; }

    internal bool UsesRelay => IsSandbox && Url is null;

    /// <summary>Returns <see cref="Memory"/> in bytes, or null if it is not set or not valid.</summary>
    internal long? ReadMemory() =>
        Memory is { Length: > 2 } && Units.TryGetValue(Memory[^2..], out var unit) && long.TryParse(Memory[..^2], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number is > 0 and <= MaxUnits
            ? number * unit
            : null;

    /// <summary>Returns the smallest and the largest number of instances, or null if <see cref="Instances"/> is neither a number nor a range.</summary>
    internal InstanceRange? ReadInstances() => InstanceRange.Parse(Instances);

    /// <summary>Applies the defaults, and checks the result.</summary>
    internal void Complete(string name, AgentNetOptions node)
    {
        IsSandbox = Image is not null && (Sandbox ?? node.Has(Change.ContainersAreSandboxes));
        if (node.Has(Change.WorkersHaveStartTimeout)) StartTimeout ??= DefaultStartTimeout;
        Check(name);
    }

    private void Check(string name)
    {
        var setting = $"AgentNet:HostedWorkers:{name}";
        if (!Names.IsValid(name)) throw Wrong($"'{setting}' has a name that cannot be used. Use up to 100 letters, digits, '.', '_' and '-'.");
        if (string.IsNullOrWhiteSpace(Command) && string.IsNullOrWhiteSpace(Image)) throw Wrong($"'{setting}' has no Command. Set the one that starts the program, such as: python3 countdown.py. Or set the Image of a container.");
        if (Image is not null && (Command != "" || Folder != DefaultFolder)) throw Wrong($"'{setting}' has an Image, so it can have neither Command nor Folder. The image contains the program.");
        if (Image is null && (Runtime ?? Network ?? Url?.OriginalString) is not null) throw Wrong($"'{setting}' has no Image. Runtime, Network and Url are only for containers.");
        if (Url is not null && !(Url.IsAbsoluteUri && Url.Scheme is "http" or "https")) throw Wrong($"'{setting}:Url' cannot be '{Url}'. Write it like https://node1.example.com:8443.");
        if (Image is null && (Sandbox == true || Gpus is not null)) throw Wrong($"'{setting}' has no Image. Sandbox and Gpus are only for containers.");
        if (Gpus is not null && !ContainerGpus.IsValid(Gpus))
            throw Wrong($"'{setting}:Gpus' cannot be '{Gpus}'. Write all, a number such as 2, or device=0,1.");
        if (IsSandbox) SandboxRules.CheckSettings(name, this);
        if (!UsesRelay && !ContainerNetwork.IsShared(Network) && Url is not { IsLoopback: false })
            throw Wrong($"'{setting}' has a network of its own, '{Network}', from which it cannot reach this node at localhost. Set Url to an address of this node that it can reach, such as https://node1.example.com:8443, or remove Network.");
        InstanceRange.Check(setting, Instances);
        if (Memory is not null && ReadMemory() is null) throw Wrong($"'{setting}:Memory' cannot be '{Memory}'. Write it like 512Mi or 2Gi.");
    }

    /// <summary>Checks what only a node can check, since commands read its settings in other folders.</summary>
    internal void CheckFolder(string name)
    {
        if (!Directory.Exists(Folder)) throw Wrong($"The folder of 'AgentNet:HostedWorkers:{name}' does not exist: {Path.GetFullPath(Folder)}. Create it, or correct the setting.");
    }

    private static AgentNetException Wrong(string message) => new("invalid-setting", message);
}
