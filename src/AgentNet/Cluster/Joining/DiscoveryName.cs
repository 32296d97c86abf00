using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Makaretu.Dns;

namespace AgentNet.Joining;

/// <summary>A name or an address in <see cref="AgentNetOptions.Discovery"/>. A name can have its own DNS server: shop.service.consul@127.0.0.1:8600.</summary>
internal sealed record DiscoveryName(string Host, Uri? Server)
{
    private const int DnsPort = 53;

    /// <exception cref="AgentNetException">A name with a DNS server is malformed.</exception>
    public static List<DiscoveryName> ParseList(string discovery) =>
        [.. discovery.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Parse)];

    /// <exception cref="SocketException">The name has no address, or the server cannot be reached.</exception>
    /// <exception cref="IOException">The server has failed, or is not a DNS server.</exception>
    public async Task<IPAddress[]> ResolveAsync(CancellationToken cancellationToken)
    {
        if (Server is null) return await Dns.GetHostAddressesAsync(Host, cancellationToken);

        IPAddress[] addresses = [.. await AskAsync(Server, DnsType.A, cancellationToken), .. await AskAsync(Server, DnsType.AAAA, cancellationToken)];
        return addresses.Length > 0 ? addresses : throw new SocketException((int)SocketError.HostNotFound, "The name has no address");
    }

    private static DiscoveryName Parse(string text) => text.Split('@') switch
    {
        [var host] => new(host, null),
        [var host, var server] when Uri.CheckHostName(host) == UriHostNameType.Dns && ParseServer(server) is { } address => new(host.TrimEnd('.'), address),
        _ => throw new AgentNetException(
            "invalid-setting", $"'{text}' in AgentNet:Discovery is not a name with its DNS server. Write it like shop.service.consul@127.0.0.1:8600."),
    };

    private static Uri? ParseServer(string text) =>
        Uri.TryCreate($"dns://{text}", UriKind.Absolute, out var server) && server is { Host: not "", Port: not 0, PathAndQuery: "/" } ? server : null;

    // Uses TCP. Over UDP, Consul returns three random addresses, without a sign that there are more.
    private async Task<IEnumerable<IPAddress>> AskAsync(Uri server, DnsType type, CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(server.DnsSafeHost, server.IsDefaultPort ? DnsPort : server.Port, cancellationToken);
        var stream = client.GetStream();
        var query = new Message { RD = true, Questions = { new Makaretu.Dns.Question { Name = Host, Type = type } } }.ToByteArray();
        var length = new byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16BigEndian(length, (ushort)query.Length);
        await stream.WriteAsync((byte[])[.. length, .. query], cancellationToken);

        await stream.ReadExactlyAsync(length, cancellationToken);
        var bytes = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(bytes, cancellationToken);
        var answer = (Message)new Message().Read(bytes);
        return answer.Status is MessageStatus.NoError or MessageStatus.NameError
            ? answer.Answers.OfType<Makaretu.Dns.AddressRecord>().Select(record => record.Address)
            : throw new IOException($"The server answers with {answer.Status}");
    }
}
