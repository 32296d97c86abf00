using System.Net;
using System.Net.Sockets;
using Makaretu.Dns;

namespace AgentNet.Gateway.Tests.Cluster;

/// <summary>
/// A DNS server on loopback that answers over TCP as Consul 1.7.3 was seen to: with the healthy instances of a service in random order, without a time
/// to live, and with NXDOMAIN if none is healthy. Like an agent without recursors, it fails for names outside of its domain.
/// </summary>
internal sealed class ConsulDns : IDisposable
{
    public const string Service = "shop.service.consul";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Func<Task<IEnumerable<string>>> _findHealthy;

    public ConsulDns(params string[] healthy)
        : this(() => Task.FromResult(healthy.AsEnumerable()))
    {
    }

    public ConsulDns(Func<Task<IEnumerable<string>>> findHealthy)
    {
        _findHealthy = findHealthy;
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true) _ = ServeAsync(await _listener.AcceptSocketAsync());
    }

    private async Task ServeAsync(Socket client)
    {
        await using var stream = new NetworkStream(client, ownsSocket: true);
        var length = new byte[2];
        await stream.ReadExactlyAsync(length);
        var query = new byte[(length[0] << 8) | length[1]];
        await stream.ReadExactlyAsync(query);
        var answer = (await AnswerAsync((Message)new Message().Read(query))).ToByteArray();
        await stream.WriteAsync((byte[])[(byte)(answer.Length >> 8), (byte)answer.Length, .. answer]);
    }

    private async Task<Message> AnswerAsync(Message query)
    {
        var (question, answer) = (query.Questions.Single(), query.CreateResponse());
        answer.RD = query.RD;
        answer.AA = question.Name.IsSubdomainOf("consul");
        var healthy = (question.Name == Service ? await _findHealthy() : [])
            .Select(host => Makaretu.Dns.AddressRecord.Create(Service, IPAddress.Parse(host))).ToList();
        healthy.ForEach(record => record.TTL = TimeSpan.Zero);
        answer.Status = !answer.AA ? MessageStatus.ServerFailure : healthy.Count == 0 ? MessageStatus.NameError : MessageStatus.NoError;
        answer.Answers.AddRange(healthy.Where(record => record.Type == question.Type).Shuffle());
        if (answer is { AA: true, Answers: [] })
            answer.AuthorityRecords.Add(new SOARecord { Name = "consul", PrimaryName = "ns.consul", Mailbox = "hostmaster.consul", TTL = TimeSpan.Zero });
        return answer;
    }
}
