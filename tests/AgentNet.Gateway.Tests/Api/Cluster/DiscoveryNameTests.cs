using System.Net.Sockets;
using AgentNet.Joining;

namespace AgentNet.Gateway.Tests.Cluster;

public sealed class DiscoveryNameTests
{
    [Theory]
    [InlineData(ConsulDns.Service)]
    [InlineData($"{ConsulDns.Service}.")]
    public async Task A_service_of_Consul_resolves_to_all_of_its_instances(string name)
    {
        string[] instances = [.. Enumerable.Range(1, 100).Select(number => $"127.0.0.{number}"), "::1"];
        using var consul = new ConsulDns(instances);

        (await ResolveAsync(name, consul)).ShouldBe(instances, ignoreOrder: true);
    }

    [Fact]
    public async Task A_service_without_healthy_instances_differs_from_a_failure_of_the_server()
    {
        using var consul = new ConsulDns();

        (await Should.ThrowAsync<SocketException>(ResolveAsync(ConsulDns.Service, consul))).Message.ShouldContain("no address");
        (await Should.ThrowAsync<IOException>(ResolveAsync("shop.example", consul))).Message.ShouldContain("ServerFailure");
    }

    [Theory]
    [InlineData("shop.service.consul@")]
    [InlineData("@127.0.0.1:8600")]
    [InlineData("shop..consul@127.0.0.1:8600")]
    [InlineData("shop.service.consul@127.0.0.1:86000")]
    [InlineData("shop.service.consul@127.0.0.1:8500/v1")]
    [InlineData("127.0.0.1, shop@one@two")]
    public void A_malformed_name_is_refused(string discovery) =>
        Should.Throw<AgentNetException>(() => DiscoveryName.ParseList(discovery)).Code.ShouldBe("invalid-setting");

    private static async Task<string[]> ResolveAsync(string name, ConsulDns consul) =>
        Array.ConvertAll(await DiscoveryName.ParseList($"{name}@{consul.Address}").Single().ResolveAsync(CancellationToken.None), address => $"{address}");
}
