using System.Net;
using Akka.DependencyInjection;
using Akka.Discovery;
using Akka.Discovery.KubernetesApi;

namespace AgentNet.Joining;

/// <summary>
/// Finds nodes by the labels of their pods, with the settings in akka:discovery:kubernetes-api. Akka.NET's own class for them fails with
/// IPv6, counts pods that keep crashing as nodes, and does not report failures as errors.
/// </summary>
internal sealed class PodDiscovery : ServiceDiscovery
{
    private static readonly TimeSpan PermissionCheckInterval = TimeSpan.FromSeconds(5);

    private readonly KubernetesDiscoverySettings _settings;
    private readonly DiscoveryStatus _status;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly int _managementPort;
    private readonly KubernetesApi _api;

    public PodDiscovery(ExtendedActorSystem system)
    {
        var services = DependencyResolver.For(system).Resolver;
        _settings = KubernetesDiscoverySettings.Create(system);
        _status = services.GetService<DiscoveryStatus>();
        _clock = services.GetService<TimeProvider>();
        _logger = services.GetService<ILogger<PodDiscovery>>();
        _managementPort = services.GetService<AgentNetOptions>().ManagementPort ?? 0;
        _api = new KubernetesApi(_settings);
        _ = KeepCheckingPermissionAsync(system);
    }

    /// <summary>Returns the management port of a pod, or null if no node can be running in it.</summary>
    public static IPEndPoint? FindNode(JsonNode pod, int defaultPort, string? portName = null, string? containerName = null)
    {
        var status = pod["status"];
        if (pod["metadata"]?["deletionTimestamp"] is not null || (string?)status?["phase"] != "Running") return null;
        if (!IPAddress.TryParse((string?)status["podIP"], out var address)) return null;

        var ports = (from container in Items(pod["spec"]?["containers"])
                     from declared in Items(container["ports"])
                     select (Container: (string?)container["name"], Name: (string?)declared["name"], Number: (int?)declared["containerPort"])).ToList();
        var port = string.IsNullOrEmpty(portName) ? defaultPort : ports.Find(declared => declared.Name?.Contains(portName) == true).Number;
        if (port is null) return null;

        // The phase of a pod stays "Running" while its container waits for the next restart.
        containerName ??= ports.Find(declared => declared.Number == port).Container;
        var containers = Items(status["containerStatuses"]).Where(container => containerName is null || (string?)container["name"] == containerName).ToList();
        var isStopped = containers.Count > 0 && containers.All(container => (container["state"]?["waiting"] ?? container["state"]?["terminated"]) is not null);
        return isStopped ? null : new IPEndPoint(address, port.Value);

        static IEnumerable<JsonNode> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonNode>();
    }

    public override async Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
    {
        var selector = _settings.PodLabelSelector(lookup.ServiceName);
        try
        {
            var pods = await _api.ListPodsAsync($"labelSelector={Uri.EscapeDataString(selector)}");
            Report(pods.Count > 0 ? null : $"Kubernetes has no pods with the label {selector}. Add it to the pods of all nodes.");
            var nodes = pods.Select(pod => FindNode(pod!, _managementPort, lookup.PortName, _settings.ContainerName)).OfType<IPEndPoint>();
            return new Resolved(lookup.ServiceName, await ContactPoints.WithoutStoppedAsync(nodes, _clock));
        }
        catch (Exception failure)
        {
            Report(failure.Message);
            throw;
        }
    }

    /// <summary>A member no longer searches for others. Without this check, a lost permission would show only when no new pod can join.</summary>
    private async Task KeepCheckingPermissionAsync(ActorSystem system)
    {
        using var api = _api;
        using var timer = new PeriodicTimer(PermissionCheckInterval, _clock);
        system.RegisterOnTermination(timer.Dispose);
        while (await timer.WaitForNextTickAsync())
        {
            if (Cluster.Get(system).SelfMember.Status != MemberStatus.Up) continue;

            try
            {
                await api.ListPodsAsync("limit=1");
                Report(null);
            }
            catch (HttpRequestException refusal) when (refusal.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized)
            {
                Report($"{refusal.Message} This node continues, but new nodes cannot join.");
            }
            catch (Exception)
            {
                // The API is unavailable now and then, for example during an update of Kubernetes. Members do not need it.
            }
        }
    }

    private void Report(string? failure)
    {
        if (failure == _status.SearchFailure) return;

        _status.SearchFailure = failure;
        if (failure is null) _logger.LogInformation("Kubernetes lists the pods again.");
        else _logger.LogError("{Problem}", failure);
    }
}
