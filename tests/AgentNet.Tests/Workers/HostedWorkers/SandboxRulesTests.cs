using AgentNet.Workers.HostedWorkers;
using Docker.DotNet.Models;

namespace AgentNet.Tests.HostedWorkers;

public sealed class SandboxRulesTests
{
    [Theory]
    [InlineData(null, "65532:65532")]
    [InlineData("root", "65532:65532")]
    [InlineData("app", "65532:65532")]
    [InlineData("00:1000", "65532:65532")]
    [InlineData("4294967296", "65532:65532")]
    [InlineData("1654", "1654:1654")]
    [InlineData("1654:0", "1654:1654")]
    [InlineData("1654:root", "1654:1654")]
    [InlineData("1654:100", "1654:100")]
    public void No_image_can_choose_root(string? ofImage, string user) => SandboxRules.ChooseUser(ofImage).ShouldBe(user);

    [Theory]
    [InlineData("bridge", false, "Debian", "6.1", "6.1", true)]
    [InlineData("host", false, "Debian", "6.1", "6.1", false)]
    [InlineData("plugin", true, "Debian", "6.1", "6.1", false)]
    [InlineData("bridge", false, "Docker Desktop", "6.10-linuxkit", null, false)]
    [InlineData("bridge", true, "Docker Desktop", "6.10-linuxkit", null, true)]
    [InlineData("bridge", false, "Docker Desktop", "6.1", "6.1", false)]
    [InlineData("bridge", false, "fedora", "6.9-fc40", "6.1", false)]
    [InlineData("bridge", false, "Ubuntu", "5.15-microsoft-standard-WSL2", "5.15-microsoft-standard-WSL2", false)]
    public void A_network_must_be_known_to_keep_localhost_out_of_reach(
        string driver, bool isInternal, string system, string engineKernel, string? ownKernel, bool isAllowed)
    {
        var network = new NetworkResponse { Name = "lan", Driver = driver, Internal = isInternal };
        var engine = new SystemInfoResponse { OperatingSystem = system, KernelVersion = engineKernel };

        var failure = Record.Exception(() => SandboxRules.CheckNetwork("countdown", network, engine, new Uri("unix:///run/docker.sock"), ownKernel));

        (failure as AgentNetException)?.Message.ShouldEndWith("set AgentNet:HostedWorkers:countdown:Sandbox=false.");
        (failure is null).ShouldBe(isAllowed);
    }

    [Fact]
    public void Containers_of_Windows_are_rejected() =>
        Should.Throw<AgentNetException>(() => SandboxRules.CheckEngine("countdown", new SystemInfoResponse { OSType = "windows" }));
}
