using System.Net;
using System.Net.Sockets;
using System.Text;
using AgentNet.Security;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Security;

public sealed class TlsTransportTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TemporaryFolder _folder = new();
    private NodeCertificate _certificate = null!;
    private ActorSystem _one = null!;
    private ActorSystem _other = null!;

    public Task InitializeAsync()
    {
        _certificate = new NodeCertificate(
            new AgentNetOptions { Certificate = new CertificateFolder(_folder.Path).Issue(["127.0.0.1"], TimeSpan.FromDays(1)) }, TimeProvider.System, NullLogger<NodeCertificate>.Instance);
        (_one, _other) = (Start(_certificate), Start(_certificate));
        _other.ActorOf<Echo>("echo");
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_one.Terminate(), _other.Terminate());
        _folder.Dispose();
    }

    [Fact]
    public async Task Messages_of_all_sizes_arrive_in_order()
    {
        var texts = Enumerable.Range(0, 200).Select(number => new string('x', number * 500)).ToList();
        (await Task.WhenAll(texts.Select(AskAsync))).ShouldBe(texts);
    }

    [Fact]
    public async Task Nodes_reach_each_other_by_IPv6()
    {
        var node = Start(_certificate, host: "::1");
        var other = Start(_certificate, host: "::1");
        try
        {
            other.ActorOf<Echo>("echo");

            // As seeds are written.
            var address = Address.Parse($"akka.ssl.tcp://agentnet@[::1]:{AddressOf(other).Port}");
            AddressOf(other).ShouldBe(address);
            (await node.ActorSelection(new RootActorPath(address) / "user" / "echo").Ask<string>("Are you there?", Patience)).ShouldBe("Are you there?");
        }
        finally
        {
            await Task.WhenAll(node.Terminate(), other.Terminate());
        }
    }

    [Fact]
    public async Task A_node_survives_that_another_one_dies_while_it_is_called()
    {
        using var dying = new TcpListener(IPAddress.Loopback, 0);
        dying.Start();
        _one.ActorSelection($"akka.ssl.tcp://agentnet@{dying.LocalEndpoint}/user/echo").Tell("Are you there?");
        using (var call = await dying.AcceptSocketAsync()) await call.ReceiveAsync(new byte[1]);

        // Akka.NET gives up such an address, and says so, before it lets go of the connection.
        (await AskAsync("And you?")).ShouldBe("And you?");
        CoordinatedShutdown.Get(_one).ShutdownReason.ShouldBeNull();
    }

    [Theory]
    [InlineData("")]
    [InlineData("GET / HTTP/1.1\r\n\r\n")]
    public async Task Whoever_connects_without_a_certificate_is_sent_away(string says)
    {
        var node = Start(_certificate, timeToConnect: "1s");
        try
        {
            using var stranger = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await stranger.ConnectAsync(IPAddress.Loopback, AddressOf(node).Port!.Value);
            await stranger.SendAsync(Encoding.ASCII.GetBytes(says));

            // What it hears is at most that TLS has failed.
            var received = new MemoryStream();
            await Should.NotThrowAsync(new NetworkStream(stranger).CopyToAsync(received).WaitAsync(Patience));
            received.Length.ShouldBeLessThan(20);
        }
        finally
        {
            await node.Terminate();
        }
    }

    private Task<string> AskAsync(string text) =>
        _one.ActorSelection(new RootActorPath(AddressOf(_other)) / "user" / "echo").Ask<string>(text, Patience);

    private static Address AddressOf(ActorSystem node) => ((ExtendedActorSystem)node).Provider.DefaultAddress;

    private static ActorSystem Start(NodeCertificate certificate, string timeToConnect = "30s", string host = "127.0.0.1") => ActorSystem.Create("agentnet", ActorSystemSetup.Create(
        BootstrapSetup.Create().WithConfig($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "{{host}}", port = 0, connection-timeout = {{timeToConnect}}, transport-class = "{{typeof(TlsTransport).FullName}}, AgentNet" }
            }
            """),
        DependencyResolverSetup.Create(new ServiceCollection().AddSingleton(certificate).BuildServiceProvider())));

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }
}
