using System.Net;
using AgentNet.Storage;
using Akka.DependencyInjection;
using Akka.Discovery;
using Akka.Event;
using dotnet_etcd;
using Etcdserverpb;
using Grpc.Core;

namespace AgentNet.Joining;

/// <summary>Finds nodes in etcd, where each running node keeps its address under the id of its store.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EtcdDiscovery : ServiceDiscovery
{
    private static readonly TimeSpan WriteAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TimeToLive = 3 * WriteAgainAfter;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly EtcdClient _etcd;
    private readonly string _folder;

    public EtcdDiscovery(ExtendedActorSystem system)
    {
        var services = DependencyResolver.For(system).Resolver;
        var options = services.GetService<AgentNetOptions>();
        _etcd = new EtcdClient(options.Discovery!);
        _folder = $"/agentnet/{services.GetService<Database>().StoreId}/";
        _ = KeepWritingAsync($"{_folder}{options.Host}:{options.ManagementPort}", system);
    }

    public override async Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
    {
        var nodes = await _etcd.GetRangeValAsync(_folder, deadline: DateTime.UtcNow + resolveTimeout);
        return new Resolved(lookup.ServiceName, nodes.Keys.Select(key => ToTarget(key[_folder.Length..])));
    }

    private static ResolvedTarget ToTarget(string node)
    {
        var colon = node.LastIndexOf(':');
        var host = node[..colon];
        var port = int.Parse(node[(colon + 1)..]);
        return IPAddress.TryParse(host, out var address) ? ContactPoints.At(address, port) : new ResolvedTarget(host, port);
    }

    private async Task KeepWritingAsync(string key, ActorSystem system)
    {
        var isAway = false;
        while (!system.WhenTerminated.IsCompleted)
        {
            try
            {
                // With a new lease each time, an outage of etcd needs no special handling. The old lease expires.
                var lease = await _etcd.LeaseGrantAsync(new LeaseGrantRequest { TTL = (long)TimeToLive.TotalSeconds }, deadline: DateTime.UtcNow + Patience);
                await _etcd.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), Lease = lease.ID }, deadline: DateTime.UtcNow + Patience);
                isAway = false;
            }
            catch (RpcException away)
            {
                if (!isAway) Logging.GetLogger(system, this).Warning("etcd does not answer, so other nodes may not find this one: {0}", away.Status.Detail);
                isAway = true;
            }

            await Task.WhenAny(Task.Delay(WriteAgainAfter), system.WhenTerminated);
        }

        _etcd.Dispose();
    }
}
