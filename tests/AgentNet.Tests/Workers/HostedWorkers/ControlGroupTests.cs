using AgentNet.Workers.HostedWorkers;

namespace AgentNet.Tests.HostedWorkers;

/// <summary>Uses a folder that looks like the control groups of a service with Delegate=yes.</summary>
public sealed class ControlGroupTests : IDisposable
{
    private readonly TemporaryFolder _root = new();

    public ControlGroupTests()
    {
        Write("self", "0::/agentnet.service\n");
        Write("agentnet.service/cgroup.controllers", "cpuset cpu io memory pids\n");
        Write("agentnet.service/cgroup.procs", "42\n");
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Each_instance_gets_a_group_with_its_limits()
    {
        var parent = FindParent()!;
        Read("agentnet.service/agentnet-node/cgroup.procs").ShouldBe("42");
        Read("agentnet.service/cgroup.subtree_control").ShouldBe("+cpu +memory");

        Write("agentnet.service/countdown/memory.swap.max", "max\n");
        var group = ControlGroup.TryCreate(parent, "countdown", processors: 0.5, memory: 512 << 20)!;

        Read("agentnet.service/countdown/cpu.max").ShouldBe("50000 100000");
        Read("agentnet.service/countdown/memory.max").ShouldBe("536870912");
        Read("agentnet.service/countdown/memory.swap.max").ShouldBe("0");
        group.IsOutOfMemory.ShouldBeFalse();
        Write("agentnet.service/countdown/memory.events", "low 0\noom 1\noom_kill 3\n");
        group.IsOutOfMemory.ShouldBeTrue();
    }

    [Theory]
    [InlineData("agentnet.service/cgroup.controllers", "hugetlb\n")]
    [InlineData("agentnet.service/cgroup.procs", "42\n43\n")]
    [InlineData("self", "9:memory:/\n")]
    public void A_node_that_cannot_divide_its_group_has_none(string file, string content)
    {
        Write(file, content);

        FindParent().ShouldBeNull();
    }

    private string? FindParent() => ControlGroup.FindParent(_root.Path, _root["self"], processId: 42);

    private string Read(string file) => File.ReadAllText(_root[file]);

    private void Write(string file, string content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root[file])!);
        File.WriteAllText(_root[file], content);
    }
}
