using System.Collections.Concurrent;
using AgentNet.Common;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Storage;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Tests.Joining;

/// <summary>Actor systems stand in for other releases, on a store that 0.2b has left. The stories of the part "upgrade" use real ones.</summary>
[Trait("Speed", "Slow")]
public sealed class ReleaseGuardTests : IAsyncLifetime
{
    private const int OldFormat = 8;

    private readonly TemporaryFolder _folder = new();
    private readonly LogLines _log = new();
    private readonly ConcurrentQueue<Member> _joined = [];
    private readonly Database _store;
    private readonly StoreLock _lock;
    private ActorSystem? _other;
    private IHost? _node;

    public ReleaseGuardTests()
    {
        _store = new Database(new AgentNetOptions { DataFolder = _folder.Path });
        _store.Initialize();
        _store.Write([StoredSettings.Save("format", $"{Feature.Sleep}")]);
        _lock = new StoreLock(_store);
    }

    private int StoredFormat => int.Parse(_store.Read(db => db.FindSetting("format"))!, null);

    private bool IsStopping => _node!.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_node is not null) await _node.StopAsync();
        _node?.Dispose();
        if (_other is not null) await _other.Terminate();
        _lock.Dispose();
        _store.Dispose();
        _log.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_node_exits_before_it_joins_old_nodes_and_leaves_them_their_store()
    {
        await StartNodeAsync(await FormOtherAsync(OldFormat, "pool-keeper"));

        await Wait.UntilAsync(() => IsStopping);
        _log.Text.ShouldContain("Update all nodes to 0.2c or 0.3 or 0.4 first, or stop all of them for the update.");
        _joined.ShouldHaveSingleItem();
        StoredFormat.ShouldBe(Feature.Sleep);
    }

    [Fact]
    public async Task A_node_that_may_wait_takes_over_when_the_old_nodes_have_stopped()
    {
        await StartNodeAsync(await FormOtherAsync(OldFormat, "pool-keeper"), ("AgentNet:WaitForStore", "true"));
        await Wait.UntilAsync(() => _node!.Services.GetRequiredService<NodeWait>().Reason, reason => reason?.Contains("(release-too-old)") == true);
        StoredFormat.ShouldBe(Feature.Sleep);

        await _other!.Terminate();
        _lock.Dispose();

        await _node!.UntilReadyAsync();
        StoredFormat.ShouldBe(Formats.Oldest);
    }

    [Fact]
    public async Task A_node_leaves_again_if_it_sees_an_old_member_only_after_joining()
    {
        await StartNodeAsync(await FormOtherAsync(OldFormat, "relay-chooser", "pool-keeper"));

        await Wait.UntilAsync(() => IsStopping);
        _log.Text.ShouldContain("other runs a release before 0.2c");
        Cluster.Get(_other!).SelfMember.Status.ShouldBe(MemberStatus.Up);
        StoredFormat.ShouldBe(Feature.Sleep);
    }

    [Fact]
    public async Task A_node_that_joins_the_oldest_supported_release_closes_the_store_to_older_ones()
    {
        await new NodeStore(_store).AddAsync("127.0.0.1:1#17");
        await StartNodeAsync(await FormOtherAsync(Formats.Oldest, "relay-chooser", "pool-keeper"));

        await Wait.UntilAsync(() => StoredFormat, format => format == Formats.Oldest);
        IsStopping.ShouldBeFalse();
    }

    [Fact]
    public async Task An_old_node_that_had_opened_the_store_earlier_is_removed_when_it_joins()
    {
        await StartNodeAsync(seed: null);
        await _node!.UntilReadyAsync();
        var network = Cluster.Get(_node!.Services.GetRequiredService<ActorSystem>());

        StartOther(OldFormat).Join(network.SelfAddress);

        await Wait.UntilAsync(() => _log.Text, text => text.Contains("A node is removed from the cluster. other runs a release before 0.2c"));
        await Wait.UntilAsync(() => network.State.Members, members => members.Count == 1);
        IsStopping.ShouldBeFalse();
    }

    private async Task StartNodeAsync(Address? seed, params (string, string)[] settings)
    {
        if (seed is not null) settings = [.. settings, ("AgentNet:Seeds:0", $"{seed.Host}:{seed.Port}")];
        var builder = TestHost.CreateBuilder(_folder.Path, [.. settings, ("akka:coordinated-shutdown:default-phase-timeout", "1s")]);
        builder.Logging.AddProvider(_log);
        builder.AddAgentNet();
        _node = builder.Build();
        await _node.StartNodeAsync();
    }

    private async Task<Address> FormOtherAsync(int format, params string[] actors)
    {
        _lock.Take(formsNetwork: false);
        var cluster = StartOther(format);
        foreach (var actor in actors) _other!.ActorOf(Props.Empty, actor);
        cluster.Subscribe(_other!.ActorOf(Props.Create(() => new Witness(_joined))), typeof(ClusterEvent.IMemberEvent));
        await cluster.JoinAsync(cluster.SelfAddress);
        return cluster.SelfAddress;
    }

    private Cluster StartOther(int format) => Cluster.Get(_other = ActorSystem.Create("agentnet", $$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          cluster.roles = [other, "{{NodeId.RoleOf("other")}}", agentnet-format-{{format}}]
          cluster.downing-provider-class = ""
        }
        """));

    private sealed class Witness : ReceiveActor
    {
        public Witness(ConcurrentQueue<Member> joined) =>
            Receive<ClusterEvent.IMemberEvent>(changed => !joined.Contains(changed.Member), changed => joined.Enqueue(changed.Member));
    }
}
