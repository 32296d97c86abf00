using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using AgentNet.Storage;
using Akka.DependencyInjection;
using Akka.Discovery;
using Makaretu.Dns;

namespace AgentNet.Joining;

/// <summary>Finds nodes in the local network by multicast DNS. Each node announces the id of its store, so different networks never mix.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MulticastDiscovery : ServiceDiscovery
{
    private static readonly DomainName Service = new("_agentnet._tcp.local");
    private static readonly IPEndPoint MulticastGroup = new(IPAddress.Parse("224.0.0.251"), 5353);

    // Answers arrive within milliseconds. Nodes of earlier versions repeat an answer only once a second.
    private static readonly TimeSpan TimeToAnswer = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan TimeToForget = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(IPAddress Address, int Port), DateTime> _seen = [];
    private readonly string _store;
    private readonly Message _self;
    private readonly Socket _socket;

    public MulticastDiscovery(ExtendedActorSystem system)
    {
        var services = DependencyResolver.For(system).Resolver;
        var options = services.GetService<AgentNetOptions>();
        _store = $"store={services.GetService<Database>().StoreId}";
        var address = Dns.GetHostAddresses(options.Host, AddressFamily.InterNetwork)[0];
        _self = Describe(address, options.ManagementPort!.Value);
        _socket = Open(address);
        var stop = new CancellationTokenSource();
        system.RegisterOnTermination(() =>
        {
            stop.Cancel();
            _socket.Dispose();
        });
        _ = ListenAsync(stop.Token);
    }

    public override async Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
    {
        await SendAsync(new Message { Questions = { new Makaretu.Dns.Question { Name = Service, Type = DnsType.PTR } } });
        await Task.Delay(TimeToAnswer);
        var nodes = _seen.Where(node => node.Value > DateTime.UtcNow - TimeToForget).Select(node => node.Key);
        return new Resolved(lookup.ServiceName, nodes.Select(node => new ResolvedTarget(node.Address.ToString(), node.Port, node.Address)));
    }

    /// <summary>Opens a socket on the network of this address, where other nodes can reach this one. Naming the network also works on a machine that is offline and has no default route.</summary>
    private static Socket Open(IPAddress address)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        socket.Bind(new IPEndPoint(IPAddress.Any, MulticastGroup.Port));
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.AddMembership, new MulticastOption(MulticastGroup.Address, address));
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastInterface, address.GetAddressBytes());
        return socket;
    }

    private Message Describe(IPAddress address, int port)
    {
        var id = Guid.NewGuid().ToString("n");
        var (name, host) = (new DomainName($"{id}.{Service}"), new DomainName($"{id}.agentnet.local"));
        return new Message
        {
            QR = true,
            AA = true,
            Answers = [new PTRRecord { Name = Service, DomainName = name }],
            AdditionalRecords =
            [
                new SRVRecord { Name = name, Port = (ushort)port, Target = host },
                new TXTRecord { Name = name, Strings = [_store] },
                new ARecord { Name = host, Address = address },
            ],
        };
    }

    private async Task ListenAsync(CancellationToken stop)
    {
        var buffer = new byte[9000];
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var length = await _socket.ReceiveAsync(buffer, stop);
                var message = (Message)new Message().Read(buffer, 0, length);
                if (message.IsResponse) AddNodes([.. message.Answers, .. message.AdditionalRecords]);
                else if (message.Questions.Any(question => question.Name == Service)) await SendAsync(_self);
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                // Ignore unreadable messages: any device may send anything to a multicast group.
            }
        }
    }

    private void AddNodes(List<ResourceRecord> records)
    {
        if (!records.OfType<TXTRecord>().Any(text => text.Strings.Contains(_store))) return;

        foreach (var place in records.OfType<SRVRecord>())
            foreach (var host in records.OfType<ARecord>().Where(host => host.Name == place.Target)) _seen[(host.Address, place.Port)] = DateTime.UtcNow;
    }

    private async Task SendAsync(Message message) => await _socket.SendToAsync(message.ToByteArray(), MulticastGroup);
}
