using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Channels;
using AgentNet.Common.Security;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AgentNet.Tests.Security;

/// <summary>A node, and another one that does what it wants.</summary>
public sealed class TlsAssociationTests : IAsyncLifetime
{
    private const int MaxLength = 1000;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Heard _heard = new();
    private TlsAssociation _association = null!;
    private SslStream _other = null!;

    public async Task InitializeAsync()
    {
        using var certificate = CreateCertificate();
        var (called, calling) = await ConnectAsync(certificate);
        (_association, _other) = (Associate(called, _heard), calling.Stream);
    }

    public async Task DisposeAsync()
    {
        _association.Close();
        await _other.DisposeAsync();
        await _association.Closed.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_message_may_arrive_byte_by_byte()
    {
        foreach (var part in Frame(3, "one").Concat(Frame(0, "")).Concat(Frame(3, "two"))) await _other.WriteAsync(new[] { part });
        foreach (var text in new[] { "one", "", "two" })
            (await _heard.NextAsync()).ShouldBeOfType<InboundPayload>().Payload.ToStringUtf8().ShouldBe(text);
    }

    [Theory]
    [InlineData(MaxLength + 1)]
    [InlineData(-1)]
    public async Task Whoever_announces_a_message_of_impossible_length_is_cut_off(int length)
    {
        await _other.WriteAsync(Frame(length, ""));
        (await _heard.NextAsync()).ShouldBeOfType<Disassociated>();
        await _association.Closed.WaitAsync(Patience);
    }

    [Fact]
    public async Task Whoever_leaves_in_the_middle_of_a_message_is_gone()
    {
        await _other.WriteAsync(Frame(3, "on"));
        await _other.DisposeAsync();
        (await _heard.NextAsync()).ShouldBeOfType<Disassociated>();
        await _association.Closed.WaitAsync(Patience);
    }

    [Fact]
    public async Task Whoever_takes_nothing_fills_no_memory_and_holds_nobody_up()
    {
        var (message, written) = (ByteString.CopyFrom(new byte[1 << 20]), 0);
        while (_association.Write(message)) (++written).ShouldBeLessThan(100);

        _association.Close();
        await _association.Closed.WaitAsync(Patience);
        (await _heard.NextAsync()).ShouldBeOfType<Disassociated>();
    }

    [Fact]
    public async Task What_was_written_before_the_end_still_arrives()
    {
        _association.Write(ByteString.CopyFromUtf8("the last words")).ShouldBeTrue();
        _association.Close();
        var received = new MemoryStream();
        await _other.CopyToAsync(received).WaitAsync(Patience);
        received.ToArray().ShouldBe(Frame(14, "the last words"));
    }

    /// <summary>A TLS shutdown beside a read makes OpenSSL fail here, or crashes the process.</summary>
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Both_sides_may_write_and_close_at_the_same_moment()
    {
        using var certificate = CreateCertificate();
        await Parallel.ForAsync(0, 3000, new ParallelOptions { MaxDegreeOfParallelism = 3 }, async (number, _) =>
        {
            var (called, calling) = await ConnectAsync(certificate);
            await Task.WhenAll(WriteAndCloseAsync(called, number % 60), WriteAndCloseAsync(calling, number % 59));
        });

        static async Task WriteAndCloseAsync(End end, int messages)
        {
            var heard = new Heard();
            var association = Associate(end, heard);
            for (var sent = 0; sent < messages; sent++)
            {
                association.Write(ByteString.CopyFrom(new byte[200]));
                await Task.Yield();
            }

            association.Close();
            await association.Closed.WaitAsync(Patience);
            while (await heard.NextAsync() is InboundPayload message) message.Payload.Length.ShouldBe(200);
        }
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.Now.AddDays(-1), DateTimeOffset.Now.AddDays(1));
    }

    private static async Task<(End Called, End Calling)> ConnectAsync(X509Certificate2 certificate)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var calling = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await calling.ConnectAsync(listener.LocalEndpoint);
        var client = new SslStream(new NetworkStream(calling, ownsSocket: true), false, (_, _, _, _) => true);
        var called = await listener.AcceptSocketAsync();
        called.NoDelay = true;
        var server = new SslStream(new NetworkStream(called, ownsSocket: true));
        await Task.WhenAll(server.AuthenticateAsServerAsync(certificate), client.AuthenticateAsClientAsync("node"));
        return (new End(server, called), new End(client, calling));
    }

    private static TlsAssociation Associate(End end, Heard heard)
    {
        var association = new TlsAssociation(Address.AllSystems, Address.AllSystems, end.Stream, end.Socket, MaxLength);
        association.ReadHandlerSource.SetResult(heard);
        return association;
    }

    private static byte[] Frame(int length, string text)
    {
        var frame = new byte[sizeof(int) + text.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, length);
        ByteString.CopyFromUtf8(text).Span.CopyTo(frame.AsSpan(sizeof(int)));
        return frame;
    }

    private sealed record End(SslStream Stream, Socket Socket);

    private sealed class Heard : IHandleEventListener
    {
        private readonly Channel<IHandleEvent> _events = Channel.CreateUnbounded<IHandleEvent>();

        public void Notify(IHandleEvent happened) => _events.Writer.TryWrite(happened);

        public Task<IHandleEvent> NextAsync() => _events.Reader.ReadAsync().AsTask().WaitAsync(Patience);
    }
}
