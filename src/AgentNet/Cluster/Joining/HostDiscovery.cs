using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.DependencyInjection;
using Akka.Discovery;

namespace AgentNet.Joining;

/// <summary>Finds nodes by the names and addresses in <see cref="AgentNetOptions.Discovery"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HostDiscovery(ExtendedActorSystem system) : ServiceDiscovery
{
    private readonly AgentNetOptions _options = DependencyResolver.For(system).Resolver.GetService<AgentNetOptions>();
    private readonly TimeProvider _clock = DependencyResolver.For(system).Resolver.GetService<TimeProvider>();
    private readonly DiscoveryStatus _status = DependencyResolver.For(system).Resolver.GetService<DiscoveryStatus>();

    public override async Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
    {
        using var limit = new CancellationTokenSource(resolveTimeout);
        var failures = new ConcurrentQueue<string>();
        var nodes = await Task.WhenAll(DiscoveryName.ParseList(_options.Discovery!).Select(name => ResolveAsync(name, failures, limit.Token)));
        _status.SearchFailure = nodes.Any(found => found.Any()) ? null : failures.FirstOrDefault();
        return new Resolved(lookup.ServiceName, nodes.SelectMany(node => node));
    }

    private async Task<IEnumerable<ResolvedTarget>> ResolveAsync(DiscoveryName name, ConcurrentQueue<string> failures, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = await name.ResolveAsync(cancellationToken);

            // A node with addresses for both IPv4 and IPv6 listens on one of them, and must not count twice.
            if (IPAddress.TryParse(_options.Host, out var own) && addresses.Any(address => address.AddressFamily == own.AddressFamily))
                addresses = Array.FindAll(addresses, address => address.AddressFamily == own.AddressFamily);

            // A name for many nodes, such as a headless service of Kubernetes, also lists those whose program is not running.
            var port = _options.ManagementPort!.Value;
            return addresses.Length > 1
                ? await ContactPoints.WithoutStoppedAsync(addresses.Select(address => new IPEndPoint(address, port)), _clock)
                : addresses.Select(address => ContactPoints.At(address, port));
        }
        catch (Exception failure) when (name.Server is not null && failure is SocketException or IOException or OperationCanceledException)
        {
            // Only that server knows the name, so it is of no use as a contact point.
            var reason = failure is OperationCanceledException ? "No answer" : failure.Message.TrimEnd('.');
            failures.Enqueue(
                $"The DNS server {name.Server.Authority} has not resolved {name.Host}: {reason}. Check AgentNet:Discovery. "
                + "In Consul, the service needs an IP address, and a check of /health/live instead of /health/ready.");
            return [];
        }
        catch (SocketException)
        {
            // The host still counts as a node that does not answer: more than half of them must answer before a network forms.
            return [new ResolvedTarget(name.Host)];
        }
    }
}
