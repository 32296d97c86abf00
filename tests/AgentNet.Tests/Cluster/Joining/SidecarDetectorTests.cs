using System.Net;
using System.Net.Sockets;
using AgentNet.Joining;

namespace AgentNet.Tests.Joining;

public sealed class SidecarDetectorTests
{
    [Theory]
    [InlineData("10.0.0.1", "10.0.0.2", false, false)]
    [InlineData("10.0.0.1", "127.0.0.6", false, true)]
    [InlineData("10.0.0.1", "10.0.0.1", false, true)]
    [InlineData("10.0.0.1", "10.0.0.1", true, false)]
    [InlineData("127.0.0.2", "127.0.0.1", false, false)]
    public void A_caller_on_this_machine_is_a_proxy_unless_another_node_runs_here(string local, string remote, bool hasNeighbour, bool isProxy) =>
        SidecarDetector.AreFromProxy([(IPAddress.Parse(local), IPAddress.Parse(remote))], hasNeighbour).ShouldBe(isProxy);

    [FactIf(Has.SecondLoopback)]
    public async Task The_callers_of_a_port_are_found()
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        using var caller = new TcpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        await caller.ConnectAsync((IPEndPoint)node.LocalEndpoint);
        using var call = await node.AcceptSocketAsync();

        var connections = SidecarDetector.FindConnections(((IPEndPoint)node.LocalEndpoint).Port);

        // Another test may have the same port on another address. Linux can list a connection twice while others open and close.
        connections.Where(one => one.Local.Equals(IPAddress.Loopback)).Distinct().ShouldBe([(IPAddress.Loopback, IPAddress.Parse("127.0.0.2"))]);
    }

    [Fact]
    public void Without_connections_it_is_unknown() => SidecarDetector.AreFromProxy([], hasNeighbour: false).ShouldBeNull();
}
