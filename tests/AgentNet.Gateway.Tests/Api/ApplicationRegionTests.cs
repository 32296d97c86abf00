using System.Net.Http.Json;
using AgentNet.Gateway.Cluster;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests;

[NotUnder(Profile.Tenant, "Only a client without a tenant sees the cluster.")]
public sealed class ApplicationRegionTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_regions_of_the_application_are_shown_beside_those_of_agents(bool hasOwnSystem)
    {
        using var folder = new TemporaryFolder();
        await using var app = GatewayNode.Create(folder.Path, net =>
        {
            net.AddAgent<TestAgent>();
            if (!hasOwnSystem) net.ConfigureAkka((akka, _) => AddCarts(akka));
            else net.Services.AddAkka("shop", akka => AddCarts(akka.WithRemoting("127.0.0.1", 0).WithClustering().AddStartup(JoinItself)));
        });
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        await app.Services.GetRequiredService<ActorRegistry>().Get<Cart>().Ask<string>(new ShardingEnvelope("ada", "tea"), TimeSpan.FromMinutes(1));
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };

        var regions = (await http.GetFromJsonAsync<string[]>("/v1/cluster/regions"))!;

        regions[2..].ShouldBe(["carts"]);
        (await http.GetFromJsonAsync<RegionResource>("/v1/cluster/regions/carts"))!.Hosts.Single().Entities.ShouldBe(1);
        (await http.GetFromJsonAsync<RegionResource>($"/v1/cluster/regions/{regions[0]}"))!.Hosts.Single().Entities!.Value.ShouldBePositive();
        (await http.GetFromJsonAsync<EntityResource>("/v1/cluster/regions/carts/entities/ada"))!.Id.ShouldBe("ada");
        (await http.GetStringAsync("/v1/actors?path=/user/agents&depth=0")).ShouldContain("/user/agents");
        (await http.GetStringAsync("/v1/cluster")).ShouldContain("akka.tcp://agentnet@");
        await app.StopAsync();
    }

    private static void JoinItself(ActorSystem system, IActorRegistry actors) => Akka.Cluster.Cluster.Get(system).Join(Akka.Cluster.Cluster.Get(system).SelfAddress);

    private static void AddCarts(AkkaConfigurationBuilder akka) => akka.WithShardRegion<Cart>(
        "carts", _ => Props.Create<Cart>(), HashCodeMessageExtractor.Create(10, _ => null), new ShardOptions { StateStoreMode = StateStoreMode.DData });

    public sealed class Cart : ReceiveActor
    {
        public Cart() => ReceiveAny(item => Sender.Tell(item));
    }
}
