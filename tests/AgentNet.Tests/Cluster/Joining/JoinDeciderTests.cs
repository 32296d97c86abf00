using System.Net;
using AgentNet.Joining;
using AgentNet.Storage;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Management.Cluster.Bootstrap;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Tests.Joining;

public sealed class JoinDeciderTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    private static readonly Address Other = Address.Parse("akka.tcp://agentnet@10.0.0.1:4053");

    private readonly TemporaryFolder _folder = new();
    private readonly DiscoveryStatus _status = new();
    private readonly Database _database;
    private readonly StoreLock _store;
    private readonly ActorSystem _system;
    private readonly JoinDecider _decider;
    private readonly SeedNodesObservation _self;

    public JoinDeciderTests()
    {
        _database = new Database(new AgentNetOptions { DataFolder = _folder.Path });
        _database.Initialize();
        _store = new StoreLock(_database);
        var config = ConfigurationFactory.ParseString("""
            akka {
              loglevel = OFF
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              management.cluster.bootstrap.contact-point-discovery.contact-with-all-contact-points = off
            }
            """).WithFallback(ClusterBootstrap.DefaultConfiguration());
        _system = ActorSystem.Create("agentnet", ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(config),
            DependencyResolverSetup.Create(new ServiceCollection().AddSingleton(_store).AddSingleton(_status)
                .AddSingleton(new ReleaseProbe(_database)).AddSingleton(new CopyProbe(_database, _store)).BuildServiceProvider())));
        _decider = new JoinDecider(_system, ClusterBootstrapSettings.Create(config, _system.Log));
        _self = Answer("10.0.0.5", Cluster.Get(_system).SelfAddress);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        _store.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_network_that_differs_in_TLS_is_not_joined()
    {
        var foreign = Other.WithProtocol("akka.ssl.tcp");
        (await DecideAsync(second: 6, [_self, Answer("10.0.0.1", foreign, foreign)])).ShouldBeOfType<JoinSelf>();
        _status.Advice.ShouldContain("The nodes at 10.0.0.1 were ignored");
    }

    [Fact]
    public async Task A_node_with_a_lower_address_goes_first_but_cannot_hold_up_the_others()
    {
        (await DecideAsync(second: 6, [_self, Answer("10.0.0.1", Other)])).ShouldBeOfType<KeepProbing>();
        (await DecideAsync(second: 25, [_self, Answer("10.0.0.1", Other)])).ShouldBeOfType<JoinSelf>();
    }

    [Fact]
    public async Task A_minority_never_forms_a_network_and_names_the_nodes_that_are_missing()
    {
        (await DecideAsync(second: 6, [_self], "10.0.0.8", "fd00::9")).ShouldBeOfType<KeepProbing>();
        (await DecideAsync(second: 50, [_self], "10.0.0.8", "fd00::9")).ShouldBeOfType<KeepProbing>();
        _status.Advice.ShouldContain("these do not: 10.0.0.8, [fd00::9].");
    }

    [Fact]
    public async Task A_node_that_does_not_find_the_users_of_its_store_says_so()
    {
        using var running = new StoreLock(_database);
        running.Take(formsNetwork: true);

        (await DecideAsync(second: 6, [_self])).ShouldBeOfType<KeepProbing>();
        _status.Advice.ShouldStartWith("Other nodes use its store");
    }

    [Fact]
    public async Task A_running_network_is_joined_at_once()
    {
        using var running = new StoreLock(_database);
        running.Take(formsNetwork: true);

        (await DecideAsync(second: 0, [Answer("10.0.0.1", Other, Other)], "10.0.0.8")).ShouldBeOfType<JoinOtherSeedNodes>();
        _status.Advice.ShouldStartWith("It has found the cluster at 10.0.0.1:4053");
    }

    private static SeedNodesObservation Answer(string host, Address node, params Address[] seeds) =>
        new(Start, ContactPoints.At(IPAddress.Parse(host)), node, [.. seeds]);

    private Task<IJoinDecision> DecideAsync(int second, SeedNodesObservation[] answers, params string[] silent) => _decider.Decide(new SeedNodesInformation(
        Start.AddSeconds(second),
        Start,
        [.. answers.Select(node => node.ContactPoint), .. silent.Select(host => ContactPoints.At(IPAddress.Parse(host)))],
        [.. answers]));
}
