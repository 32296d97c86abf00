using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using AgentNet.Joining;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Joining;

/// <summary>Tests which pods count as nodes. tests/Kubernetes tests the rest with a real API server.</summary>
public sealed class PodDiscoveryTests
{
    [Theory]
    [InlineData("running", "running", true)]
    [InlineData("running", "waiting", true)]
    [InlineData("waiting", "running", false)]
    [InlineData("terminated", "running", false)]
    public void A_pod_counts_while_the_container_with_the_management_port_runs(string node, string sidecar, bool counts) =>
        PodDiscovery.FindNode(Pod(node, sidecar), 8558).ShouldBe(counts ? IPEndPoint.Parse("[fd00::7]:8558") : null);

    [Fact]
    public void Settings_can_name_the_port_and_the_container()
    {
        PodDiscovery.FindNode(Pod(), 1, portName: "management")!.Port.ShouldBe(8558);
        PodDiscovery.FindNode(Pod(), 1, portName: "other").ShouldBeNull();
        PodDiscovery.FindNode(Pod(sidecar: "waiting"), 8558, containerName: "proxy").ShouldBeNull();
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"status":{"phase":"Pending","podIP":"10.0.0.7"}}""")]
    [InlineData("""{"status":{"phase":"Running"}}""")]
    [InlineData("""{"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"},"status":{"phase":"Running","podIP":"10.0.0.7"}}""")]
    public void Pods_that_have_not_started_or_are_stopping_do_not_count(string pod) => PodDiscovery.FindNode(JsonNode.Parse(pod)!, 8558).ShouldBeNull();

    [Fact]
    public async Task An_address_that_refuses_connections_does_not_count()
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        var running = (IPEndPoint)node.LocalEndpoint;
        IPEndPoint crashed;
        using (var stopped = new TcpListener(IPAddress.Loopback, 0))
        {
            stopped.Start();
            crashed = (IPEndPoint)stopped.LocalEndpoint;
        }

        (await ContactPoints.WithoutStoppedAsync([running, crashed], new FakeTimeProvider())).ShouldHaveSingleItem().Port.ShouldBe(running.Port);
    }

    private static JsonNode Pod(string node = "running", string sidecar = "running") => JsonNode.Parse($$"""
        {
          "spec": { "containers": [{ "name": "proxy" }, { "name": "shop", "ports": [{ "name": "management", "containerPort": 8558 }] }] },
          "status": {
            "phase": "Running",
            "podIP": "fd00::7",
            "containerStatuses": [{ "name": "proxy", "state": { "{{sidecar}}": {} } }, { "name": "shop", "state": { "{{node}}": {} } }]
          }
        }
        """)!;
}
