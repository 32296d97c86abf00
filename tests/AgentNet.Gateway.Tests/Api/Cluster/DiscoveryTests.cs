using System.Net;

namespace AgentNet.Gateway.Tests.Cluster;

[NotUnder(Profile.Replicated, "Replicas need a list of nodes, instead of discovery.")]
[Trait("Speed", "Slow")]
public sealed class DiscoveryTests
{
    [TheoryIf(Has.SecondLoopback)]
    [InlineData("127.0.0.1, 127.0.0.2")]
    [InlineData("mdns")]
    public async Task Nodes_that_start_together_form_one_network_and_open_a_port_for_that_and_for_health_and_metrics_alone(string discovery)
    {
        using var folder = new TemporaryFolder();
        var port = Ports.Take();
        var nodes = await Task.WhenAll(new[] { "127.0.0.1", "127.0.0.2" }.Select(host => GatewayNode.StartAsync(
            folder.Path,
            net => net.AddAgent<TestAgent>(),
            ("AgentNet:Name", host),
            ("AgentNet:Host", host),
            ("AgentNet:Discovery", discovery),
            ("AgentNet:ManagementPort", $"{port}"))));

        using var management = new HttpClient { BaseAddress = new Uri($"http://127.0.0.2:{port}") };
        (await management.GetStringAsync("/health/ready")).ShouldBe("Healthy");
        (await management.GetStringAsync("/bootstrap/seed-nodes")).ShouldContain("127.0.0.1");
        (await management.GetStringAsync("/metrics")).ShouldContain("agentnet_members");
        (await management.GetAsync("/v1/agents")).StatusCode.ShouldBe(HttpStatusCode.NotFound);
        (await management.PostAsync("/bootstrap/seed-nodes", null)).StatusCode.ShouldBe(HttpStatusCode.MethodNotAllowed);

        foreach (var node in nodes)
        {
            await node.StopAsync();
            await node.DisposeAsync();
        }
    }

    [FactIf(Has.SecondLoopback)]
    public async Task Nodes_form_one_network_by_a_name_in_Consul_which_lists_them_once_their_check_passes()
    {
        using var folder = new TemporaryFolder();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var (port, hosts, queries) = (Ports.Take(), new[] { "127.0.0.1", "127.0.0.2" }, 0);

        // The first queries come before the first check.
        using var consul = new ConsulDns(async () =>
            Interlocked.Increment(ref queries) <= 4 ? [] : (await Task.WhenAll(hosts.Select(CheckAsync))).OfType<string>());
        var nodes = await Task.WhenAll(hosts.Select(host => GatewayNode.StartAsync(
            folder.Path,
            net => net.AddAgent<TestAgent>(),
            ("AgentNet:Name", host),
            ("AgentNet:Host", host),
            ("AgentNet:Discovery", $"{ConsulDns.Service}@{consul.Address}"),
            ("AgentNet:ManagementPort", $"{port}"))));

        foreach (var host in hosts)
            await Wait.UntilAsync(() => http.GetStringAsync($"http://{host}:{port}/bootstrap/seed-nodes"), members => hosts.All(members.Contains));

        foreach (var node in nodes)
        {
            await node.StopAsync();
            await node.DisposeAsync();
        }

        async Task<string?> CheckAsync(string host)
        {
            try
            {
                await http.GetStringAsync($"http://{host}:{port}/health/live");
                return host;
            }
            catch (HttpRequestException)
            {
                return null;
            }
        }
    }
}
