using AgentNet.HostedWorkers;
using AgentNet.Workers.HostedWorkers;
using Docker.DotNet.Models;

namespace AgentNet.Tests.HostedWorkers;

public sealed class ContainerNetworkTests
{
    [Theory]
    [InlineData("unix:///run/docker.sock", "Docker Desktop", "Docker Desktop runs containers in a virtual machine, so its containers cannot reach this node at localhost. Set AgentNet:HostedWorkers:countdown:Url")]
    [InlineData("tcp://build.example.com:2376", "Debian", "The engine at tcp://build.example.com:2376")]
    public void An_engine_whose_containers_cannot_reach_the_node_is_refused(string address, string system, string reason)
    {
        var options = new HostedWorkerOptions { Image = "countdown:1" };
        Should.Throw<AgentNetException>(() => Check()).Message.ShouldStartWith(reason);

        options.Url = new Uri("https://node1.example.com:8443");
        Check();

        void Check() => ContainerNetwork.Check("countdown", options, new SystemInfoResponse { OperatingSystem = system }, new Uri(address));
    }
}
