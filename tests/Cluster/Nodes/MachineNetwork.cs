using System.Net;
using Support;

namespace ClusterTests.Nodes;

/// <summary>Machines on this one: network namespaces, each with an address of its own on a common bridge.</summary>
internal sealed class MachineNetwork : IDisposable
{
    // Other runs have other ports, and so another subnet. The range is reserved for tests.
    private readonly int _subnet = Ports.Take() % 1000;
    private int _machines;

    /// <exception cref="StoryLeftOutException">This machine does not allow that.</exception>
    public MachineNetwork()
    {
        if (!Environment.IsPrivilegedProcess) throw new StoryLeftOutException("it needs root, which can create network namespaces");

        // A run that was killed has left its network behind.
        Dispose();
        Run($"ip link add {Bridge} type bridge && ip address add {Gateway}/24 dev {Bridge} && ip link set {Bridge} up");
    }

    /// <summary>The address at which the machines reach this one.</summary>
    public IPAddress Gateway => IPAddress.Parse(AddressOf(1));

    private string Bridge => $"agentnet{_subnet}";

    /// <summary>Returns the address of a new machine, and the words before a command that run it there.</summary>
    public (string Address, string[] Launcher) AddMachine()
    {
        var number = ++_machines + 1;
        var name = $"{Bridge}-{number}";
        Run($"ip netns add {name} && ip link add {name} type veth peer name eth0 netns {name} && ip link set {name} master {Bridge} up");
        Run($"ip -n {name} address add {AddressOf(number)}/24 dev eth0 && ip -n {name} link set eth0 up && ip -n {name} link set lo up");
        return (AddressOf(number), ["ip", "netns", "exec", name]);
    }

    public void Dispose() =>
        Run($"for name in $(ip netns list | grep -o '^{Bridge}-[0-9]*'); do ip link delete $name; ip netns delete $name; done; ip link delete {Bridge}; true");

    private string AddressOf(int machine) => $"198.18.{_subnet % 256}.{machine}";

    private static void Run(string script)
    {
        if (ProcessResult.Run("sh", "-c", script) is { ExitCode: not 0 } failed)
            throw new StoryLeftOutException($"this machine creates no network namespaces: {failed.Errors.Trim()}");
    }
}
