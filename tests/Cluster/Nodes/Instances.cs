using System.Net.Http.Headers;

namespace ClusterTests.Nodes;

/// <summary>Instances of one program, as a hosting platform starts them: each is a new process with a folder of its own, and none is restarted.</summary>
/// <param name="database">The connection string that all of them get.</param>
internal sealed class Instances(string folder, string database) : IDisposable
{
    public static readonly string[] Discovery = ["--AgentNet:Discovery", "store"];

    private const string ApiKey = "the-key-of-the-load-balancer-0123456789";
    private const int ApiPort = 8080;
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);

    private readonly List<NodeProcess> _all = [];

    /// <summary>The folder in which the agents of the <see cref="Shop"/> write their effects.</summary>
    public string RunsFolder { get; } = Directory.CreateDirectory(Path.Combine(folder, "runs")).FullName;

    /// <summary>Nodes that start on one machine miss heartbeats, and would remove each other with the default pause.</summary>
    public bool ToleratesLongPauses { get; init; } = true;

    /// <summary>Starts an instance on this machine.</summary>
    public NodeProcess Start(params string[] settings) => Start(Create("127.0.0.1", [], settings));

    /// <summary>Starts an instance on a new machine.</summary>
    public NodeProcess StartOn(MachineNetwork network, params string[] settings) => StartOn(network, _ => settings);

    /// <summary>Does the same with settings that depend on the address of the machine.</summary>
    public NodeProcess StartOn(MachineNetwork network, Func<string, string[]> settingsAt)
    {
        var (address, launcher) = network.AddMachine();
        var settings = settingsAt(address);
        var node = Create(address, launcher, [.. settings, "--urls", $"http://*:{ApiPort}", "--Gateway:BehindProxy", "true", "--Gateway:ApiKeys", ApiKey]);
        node.Http.BaseAddress = new Uri($"http://{address}:{ApiPort}");
        node.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", ApiKey);
        return Start(node);
    }

    /// <summary>Waits until these nodes accept tasks, and see each other and no further node.</summary>
    public static Task<TimeSpan> UntilOneNetworkAsync(params NodeProcess[] nodes) => TestCluster.UntilAsync("the nodes are one network", StartLimit, async () =>
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200));
        foreach (var node in nodes)
        {
            if (!node.IsRunning) throw new StoryFailedException($"{node.Name} has ended with exit code {node.ExitCode}");
            if (!await node.CheckReadyAsync()) return $"{node.Name} is not ready";
            var members = await TestCluster.GetMembersAsync(node);
            if (members.Count != nodes.Length || members.Any(member => member.Status != "up")) return $"{node.Name} sees {string.Join(", ", members)}";
        }

        return "";
    }, problem => problem == "");

    public void Dispose() => _all.ForEach(node => node.Dispose());

    private NodeProcess Create(string host, string[] launcher, string[] settings)
    {
        var name = $"instance-{_all.Count + 1}";
        var own = Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
        string[] shared =
        [
            "--Runs", RunsFolder, "--Agents", "echo,shop", "--AgentNet:Database", database,
            .. ToleratesLongPauses ? ["--akka:cluster:failure-detector:acceptable-heartbeat-pause", "15s"] : Array.Empty<string>(),
        ];
        return new NodeProcess(name, host, $"{own}.log", [.. shared, .. settings]) { Launcher = [.. launcher, "env", "-C", own] };
    }

    private NodeProcess Start(NodeProcess node)
    {
        _all.Add(node);
        node.Start();
        return node;
    }
}
