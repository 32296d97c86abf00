using System.Security.Cryptography;
using AgentNet.Common.Security;
using AgentNet.Joining;
using AgentNet.Security;
using AgentNet.Storage;
using AgentNet.Tests.Storage;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.DependencyInjection;
using Akka.Remote;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Joining;

public sealed class CertificateListTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly string OldKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private static readonly string NewKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private readonly StoreFolder _folder = new();
    private readonly NodeStore _store;
    private int _nodes;

    public CertificateListTests() => _store = new NodeStore(_folder.CreateStore());

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_certificate_is_accepted_only_while_it_is_listed()
    {
        var (one, other) = (await ListAsync(), Create());
        (await one.FindFaultAsync(other)).ShouldNotBeNull().ShouldContain("not listed in the store");

        await other.RenewAsync();
        (await one.FindFaultAsync(other)).ShouldBeNull();

        await _store.DeleteAsync(other.Id);
        await one.RenewAsync();
        (await one.FindFaultAsync(other)).ShouldNotBeNull();
    }

    [Fact]
    public async Task A_node_lists_its_certificate_again_if_the_row_was_lost()
    {
        var node = await ListAsync();
        await _store.DeleteAsync(node.Id);

        await node.RenewAsync();

        (await Create().FindFaultAsync(node)).ShouldBeNull();
    }

    [Fact]
    public async Task Nodes_with_keys_accept_each_other_if_they_share_one()
    {
        var (before, during, after) = (await ListAsync(OldKey), await ListAsync(OldKey, NewKey), await ListAsync(NewKey));

        (await before.FindFaultAsync(during)).ShouldBeNull();
        (await after.FindFaultAsync(during)).ShouldBeNull();
        (await during.FindFaultAsync(before)).ShouldBeNull();
        (await after.FindFaultAsync(before)).ShouldNotBeNull().ShouldContain("AgentNet:Seal:Keys");
    }

    [Fact]
    public async Task A_node_without_keys_is_accepted_only_on_request()
    {
        var (withKey, without) = (await ListAsync(NewKey), await ListAsync());
        (await withKey.FindFaultAsync(without)).ShouldNotBeNull().ShouldContain("AdmitNodesWithoutKeys");

        withKey.Options.Seal.AdmitNodesWithoutKeys = true;

        (await withKey.FindFaultAsync(without)).ShouldBeNull();
    }

    [Fact]
    public async Task The_proof_of_a_key_is_valid_for_one_certificate()
    {
        var (member, other) = (await ListAsync(NewKey), await ListAsync());
        var rows = (await _store.FindCertificatesAsync()).ToDictionary(row => row.Node);

        await _store.SaveCertificateAsync(new NodeCertificateRow { Node = other.Id, Hash = rows[other.Id].Hash, Proofs = $"{rows[member.Id].Proofs} AAAA ?" });

        (await member.FindFaultAsync(other)).ShouldNotBeNull();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Nodes_connect_only_if_both_are_listed(bool isCallerListed)
    {
        var (member, other) = (await ListAsync(), Create());
        var (caller, called) = isCallerListed ? (Start(member), Start(other)) : (Start(other), Start(member));
        try
        {
            var echo = caller.ActorSelection(called.ActorOf<Echo>("echo").Path.ToStringWithAddress(AddressOf(called)));
            var failure = new TaskCompletionSource();
            caller.EventStream.Subscribe(caller.ActorOf(Props.Create(() => new Listener(failure))), typeof(AssociationErrorEvent));
            var answer = echo.Ask<string>("Are you there?", Patience);
            (await Task.WhenAny(failure.Task, answer)).ShouldBe(failure.Task);

            await other.RenewAsync();
            await Wait.UntilAsync(IsAnsweredAsync, isAnswered => isAnswered);

            // Akka.NET drops messages for a moment after a failure.
            async Task<bool> IsAnsweredAsync() => await echo.Ask<string>("And now?", TimeSpan.FromSeconds(1)).ContinueWith(ask => ask.IsCompletedSuccessfully);
        }
        finally
        {
            await Task.WhenAll(caller.Terminate(), called.Terminate());
        }
    }

    private async Task<Node> ListAsync(params string[] keys)
    {
        var node = Create(keys);
        await node.RenewAsync();
        return node;
    }

    private Node Create(params string[] keys)
    {
        var options = new AgentNetOptions { Discovery = "store", Seal = { Keys = keys } };
        var certificate = new NodeCertificate(options, TimeProvider.System, NullLogger<NodeCertificate>.Instance);
        return new Node($"node:{++_nodes}#1", options, certificate, new CertificateList(options, _store, () => certificate.Certificate));
    }

    private static Address AddressOf(ActorSystem node) => ((ExtendedActorSystem)node).Provider.DefaultAddress;

    private static ActorSystem Start(Node node)
    {
        var services = new ServiceCollection().AddSingleton(node.Options).AddSingleton(node.Certificate).AddSingleton<ICertificateList>(node.List);
        return ActorSystem.Create("agentnet", ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig($$"""
                akka {
                  loglevel = OFF
                  stdout-loglevel = OFF
                  actor.provider = remote
                  remote.retry-gate-closed-for = 100ms
                  remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, transport-class = "{{typeof(TlsTransport).FullName}}, AgentNet" }
                }
                """),
            DependencyResolverSetup.Create(services.BuildServiceProvider())));
    }

    private sealed record Node(string Id, AgentNetOptions Options, NodeCertificate Certificate, CertificateList List)
    {
        public Task RenewAsync() => List.RenewAsync(Id, CancellationToken.None);

        public Task<string?> FindFaultAsync(Node other) => List.FindFaultAsync(other.Certificate.Certificate, CancellationToken.None);
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(TaskCompletionSource received) => ReceiveAny(_ => received.TrySetResult());
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }
}
