using System.Reflection;
using AgentNet.Common;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static AgentNet.Tests.Node.Guest.CartApplication;

namespace AgentNet.Tests.Node.Guest;

/// <summary>An application of Akka.NET first runs alone, and then with a node.</summary>
public sealed class GuestTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly TemporaryFolder _folder = new();
    private readonly LogLines _log = new();
    private readonly List<IHost> _hosts = [];

    [Theory]
    [InlineData("AddAkka first")]
    [InlineData("AddAkka last")]
    [InlineData("ConfigureAkka")]
    [InlineData("ConfigureAkka with another plugin")]
    public async Task The_application_and_the_agents_keep_their_data(string way)
    {
        var alone = await StartAsync("without a node");
        (await AddAsync(alone, "ada", "book")).ShouldBe("book");
        var usual = Describe(alone);
        await StopAsync(alone);
        var plain = await StartAsync("without actors");
        (await WishAsync(plain, "Dune")).ShouldBe("Dune");
        await StopAsync(plain);

        var both = await StartAsync(way);

        Describe(both).ShouldBe(usual);
        (await AddAsync(both, "ada", "pen")).ShouldBe("book pen");
        (await WishAsync(both, "Emma")).ShouldBe("Dune Emma");
        (await both.Services.GetRequiredService<IRequiredActor<Cashier>>().ActorRef.Ask<string>("ada", Patience)).ShouldBe("Packed book pen receipt");
        SystemOf(both).ActorSelection("/user/nobody").Tell(new Uri("https://example.com"));
        await Wait.UntilAsync(() => _log.Text, log => log.Contains("The cart has got pen.") && log.Contains("Uri"));
        NodeId.ServiceOf(Akka.Cluster.Cluster.Get(NodeOf(both)).SelfMember).ShouldBe("shop");
        await StopAsync(both);

        (await AddAsync(await StartAsync("without a node"), "ada", "ink")).ShouldBe("book pen receipt ink");
    }

    [Theory]
    [InlineData("AddAkka first")]
    [InlineData("ConfigureAkka")]
    public async Task Carts_and_threads_outlive_one_of_two_nodes(string way)
    {
        var first = await StartAsync(way);
        var second = await StartAsync(way, seed: first);
        await Wait.UntilAsync(() => Akka.Cluster.Cluster.Get(SystemOf(second)).SelfMember.Status == Akka.Cluster.MemberStatus.Up);
        string[] customers = [.. Enumerable.Range(1, 10).Select(number => $"customer{number}")];
        foreach (var customer in customers) await Task.WhenAll(AddAsync(second, customer, "book"), WishAsync(second, "Dune", customer));

        foreach (var system in ((ActorSystem[])[SystemOf(second), NodeOf(second)]).Distinct()) ((ExtendedActorSystem)system).Abort();
        await Wait.UntilAsync(() => Akka.Cluster.Cluster.Get(SystemOf(first)).State.Members.Count == 1);

        foreach (var customer in customers)
            (await Task.WhenAll(AddAsync(first, customer, "pen"), WishAsync(first, "Emma", customer))).ShouldBe(["book pen", "Dune Emma"]);
    }

    [Theory]
    [InlineData("resolver", "akka.cluster.downing-provider-class")]
    [InlineData("remoting", "Set AgentNet:Host")]
    [InlineData("role", "the role 'node-red'")]
    public async Task A_setting_that_the_node_relies_on_is_named_at_the_start(string setting, string named)
    {
        var builder = TestHost.CreateBuilder(_folder.Path, ("AgentNet:Defaults", TestDefaults.Newest));
        builder.AddAgentNet(net => net.ConfigureAkka((akka, _) =>
        {
            if (setting == "resolver") akka.WithClustering(new ClusterOptions { SplitBrainResolver = SplitBrainResolverOption.Default });
            if (setting == "remoting") akka.WithRemoting("127.0.0.2", 0);
            if (setting == "role") akka.WithClustering(new ClusterOptions { Roles = ["node-red"] });
        }));
        using var host = builder.Build();

        (await Should.ThrowAsync<AgentNetException>(host.StartNodeAsync)).Message.ShouldContain(named);
    }

    [Fact]
    public void No_service_of_the_node_takes_the_actor_system_of_the_application()
    {
        var builder = TestHost.CreateBuilder(_folder.Path);
        builder.AddAgentNet();

        var wrong = from service in builder.Services
                    let type = service.IsKeyedService ? null : service.ImplementationType ?? service.ServiceType
                    where type?.Assembly == typeof(TaskClient).Assembly
                    from parameter in type!.GetConstructors().SelectMany(constructor => constructor.GetParameters())
                    where parameter.ParameterType == typeof(ActorSystem) && !parameter.IsDefined(typeof(OfNodeAttribute))
                    select type.Name;

        wrong.ShouldBeEmpty("Mark the parameter with [OfNode].");
    }

    [Fact]
    public async Task No_factory_gives_a_service_of_the_node_the_actor_system_of_the_application()
    {
        var host = await StartAsync("AddAkka last");

        var wrong = from type in typeof(TaskClient).Assembly.GetTypes()
                    from field in type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
                    where field.FieldType == typeof(ActorSystem) && !type.ContainsGenericParameters
                    let service = host.Services.GetService(type)
                    where service is not null && field.GetValue(service) == SystemOf(host)
                    select type.Name;

        wrong.ShouldBeEmpty();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        while (_hosts.Count > 0) await StopAsync(_hosts[^1]);
    }

    public void Dispose() => _folder.Dispose();

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static ActorSystem NodeOf(IHost host) => host.Services.GetRequiredKeyedService<ActorSystem>("agentnet");

    private static string[] Describe(IHost host) =>
    [
        .. ((string[])["loglevel", "scheduler.tick-duration", "cluster.sharding.passivate-idle-entity-after"])
            .Select(path => SystemOf(host).Settings.Config.GetString($"akka.{path}").ToUpperInvariant()),
        SystemOf(host).Serialization.FindSerializerForType(typeof(Google.Protobuf.WellKnownTypes.StringValue)).GetType().FullName!,
    ];

    private static Task<string> AddAsync(IHost host, string customer, string item) =>
        host.Services.GetRequiredService<ActorRegistry>().Get<Cart>().Ask<string>(new ShardingEnvelope(customer, item), Patience);

    private static async Task<string> WishAsync(IHost host, string title, string customer = "ada") =>
        (await host.Services.GetRequiredService<TaskClient>().CallAsync<string>("wish", title, new() { Agent = $"librarian@{customer}" }))!;

    private static async Task<string> RememberAsync(string title, TaskContext context)
    {
        var wishes = $"{await context.Memory.GetAsync<string>("wishes")} {title}".Trim();
        await context.Memory.SetAsync("wishes", wishes);
        return wishes;
    }

    private async Task StopAsync(IHost host)
    {
        _hosts.Remove(host);
        using (host)
            if (!SystemOf(host).WhenTerminated.IsCompleted) await host.StopAsync();
    }

    private async Task<IHost> StartAsync(string way, IHost? seed = null)
    {
        var builder = TestHost.CreateBuilder(
            _folder["node"], ("AgentNet:Defaults", TestDefaults.Newest), ("AgentNet:Service", "shop"), ("AgentNet:Name", $"n{_hosts.Count + 1}"));
        if (seed is not null) builder.Configuration["AgentNet:Seeds:0"] = Akka.Cluster.Cluster.Get(NodeOf(seed)).SelfAddress.HostPort().Split('@')[1];
        builder.Logging.AddProvider(_log);
        if (way is "without a node" or "AddAkka first") AddAkka();
        if (way != "without a node")
        {
            builder.AddAgentNet(net =>
            {
                net.AddAgent("librarian", "wish", RememberAsync).AddAgent("packer", "pack", (string items) => $"Packed {items}");
                if (way.StartsWith("ConfigureAkka")) net.ConfigureAkka((akka, _) => akka.WithCarts(_folder["carts.db"], way == "ConfigureAkka" ? "sql" : "own"));
            });
        }

        if (way == "AddAkka last") AddAkka();
        _hosts.Add(builder.Build());
        await _hosts[^1].StartNodeAsync();
        if (way != "without a node") await _hosts[^1].UntilReadyAsync();
        return _hosts[^1];

        void AddAkka() => builder.Services.AddAkka(
            "shop", akka => akka.WithOwnCluster(seed is null ? null : Akka.Cluster.Cluster.Get(SystemOf(seed)).SelfAddress).WithCarts(_folder["carts.db"]));
    }
}
