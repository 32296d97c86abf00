using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;

namespace ClusterTests.Nodes;

/// <summary>Instances of the <see cref="Clinic"/>, each with its own way to the database.</summary>
internal sealed class Ward(string folder, string database, int databasePort, bool toleratesLongPauses) : IDisposable
{
    private readonly Instances _instances = new(folder, database) { ToleratesLongPauses = toleratesLongPauses };
    private readonly ConcurrentDictionary<NodeProcess, Forwarder> _links = [];

    /// <summary>The instances that get the requests of clients.</summary>
    public NodeProcess[] Serving { get; set; } = [];

    public string RunsFolder => _instances.RunsFolder;

    /// <summary>Whether a text begins with the name that an instance has in the cluster, which ends with random letters.</summary>
    public static bool Names(string text, NodeProcess node) => text.StartsWith($"{node.Name}-", StringComparison.Ordinal);

    public Forwarder LinkOf(NodeProcess node) => _links[node];

    /// <summary>Starts instances, and waits until they are one cluster with those that serve.</summary>
    public async Task AddAsync(int count, string version = "1.0.0")
    {
        NodeProcess[] all = [.. Serving, .. Enumerable.Range(0, count).Select(_ => Start(version))];
        await Instances.UntilOneNetworkAsync(all);
        Serving = all;
    }

    public NodeProcess Start(string version = "1.0.0")
    {
        var link = new Forwarder(IPAddress.Loopback, databasePort);
        var node = _instances.Start(
        [
            .. Instances.Discovery, "--Agents", Clinic.Name, "--AgentNet:Database", $"{database};Port={link.Port}", "--AgentNet:Version", version,
            "--AgentNet:Name", $"instance-{_links.Count + 1}", "--AgentNet:HasSidecar", "false",
        ]);
        _links[node] = link;
        return node;
    }

    public async Task<NodeProcess> FindCoordinatorAsync()
    {
        var name = (await TestCluster.GetMembersAsync(Serving[0])).Single(member => member.IsCoordinator).Name;
        return _links.Keys.Single(node => Names(name, node));
    }

    /// <summary>Returns the summaries of what `agentnet doctor` finds.</summary>
    public async Task<List<string>> DiagnoseAsync() =>
        [.. (await Serving[0].Http.GetFromJsonAsync<JsonElement[]>("/v1/findings"))!.Select(finding => finding.GetProperty("summary").GetString()!)];

    public void Dispose()
    {
        _instances.Dispose();
        foreach (var link in _links.Values) link.Dispose();
    }
}
