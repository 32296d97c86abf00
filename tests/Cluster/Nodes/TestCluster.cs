using System.Diagnostics;
using System.Text.Json;
using AgentNet;
using AgentNet.Security;
using Support;

namespace ClusterTests.Nodes;

/// <summary>Three nodes that share a folder or a PostgreSQL database, and a fourth that may join them. With a replicated store, there are only three, or five.</summary>
internal sealed class TestCluster : IDisposable
{
    /// <summary>The value of AgentNet:Database for nodes that store everything themselves.</summary>
    public const string Replicated = "replicated";

    private const int DiskMegabytes = 512;
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(50);

    private readonly int _size;
    private readonly List<NodeProcess> _all = [];
    private readonly Dictionary<NodeProcess, string> _addresses = [];
    private readonly List<TestDisk> _disks = [];

    public TestCluster(string folder, string? database, bool hasCertificate, int size = 3)
    {
        _size = size;
        Folder = folder;
        Store = new AgentNetOptions { DataFolder = Path.Combine(folder, "data"), Database = database };
        RunsFolder = Path.Combine(folder, "runs");
        Directory.CreateDirectory(RunsFolder);
        string[] shared =
        [
            "--Runs", RunsFolder, .. database is null ? [] : new[] { "--AgentNet:Database", database },

            // Often enough that new coordinators also start from snapshots.
            "--AgentNet:Tasks:EventsPerSnapshot", "20000",
        ];

        // Nodes with a replicated store also use the next port.
        var places = Enumerable.Range(1, size + 1).Select(number => (Name: $"n{number}", Host: $"127.0.0.{number}", Port: Ports.Take(2))).ToList();
        if (hasCertificate) Certificate = new CertificateFolder(Path.Combine(folder, "certificates")).Issue([.. places.Select(place => place.Host)], TimeSpan.FromDays(1));
        var publicPorts = places.ConvertAll(place => Network.Open(place.Host, place.Port));
        string[] seeds = [.. places.Take(size).SelectMany((place, index) => new[] { $"--AgentNet:Seeds:{index}", $"{place.Host}:{publicPorts[index]}" })];
        foreach (var ((name, host, port), publicPort) in places.Zip(publicPorts))
        {
            var node = new NodeProcess(name, host, Path.Combine(folder, $"{name}.log"),
            [
                .. shared, .. seeds, "--AgentNet:DataFolder", FolderOf(name), "--AgentNet:Name", name, "--AgentNet:Host", host, "--AgentNet:Port", $"{port}",
                "--akka:remote:dot-netty:tcp:public-port", $"{publicPort}", .. Certificate is null ? [] : new[] { "--AgentNet:Certificate", Certificate },
            ]);
            _all.Add(node);
            _addresses.Add(node, $"{host}:{publicPort}");
        }
    }

    /// <summary>Returns the folder in which a node stores data.</summary>
    public string FolderOf(string node) => Store.Database == Replicated ? Path.Combine(Store.DataFolder, node) : Store.DataFolder;

    /// <summary>
    /// Moves the data of the nodes to disks that can fail, one for each folder, and returns these. The nodes are killed, and the story starts them again.
    /// </summary>
    public IReadOnlyList<TestDisk> UseDisks()
    {
        if (_disks.Count > 0) return _disks;

        foreach (var node in Nodes) node.Kill();
        foreach (var folder in Nodes.Select(node => FolderOf(node.Name)).Distinct()) _disks.Add(TestDisk.Create(folder, DiskMegabytes));
        return _disks;
    }

    /// <summary>Kills the nodes, which start with these settings next time.</summary>
    public void KillAll(string[] nextProgram)
    {
        foreach (var node in Nodes)
        {
            node.Kill();
            node.Program = nextProgram;
        }
    }

    /// <summary>Deletes everything that a node has stored, as when it gets a new disk.</summary>
    public void Wipe(NodeProcess node)
    {
        var folder = new DirectoryInfo(FolderOf(node.Name));
        foreach (var file in folder.GetFiles()) file.Delete();
        foreach (var subfolder in folder.GetDirectories()) subfolder.Delete(recursive: true);
    }

    /// <summary>The nodes that every story has.</summary>
    public IReadOnlyList<NodeProcess> Nodes => _all[.._size];

    public NodeProcess Fourth => _all[_size];

    public NodeNetwork Network { get; } = new();

    /// <summary>Returns the address at which the others reach a node, as HOST:PORT.</summary>
    public string GetAddress(NodeProcess node) => _addresses[node];

    /// <summary>The folder for logs and other files of the stories.</summary>
    public string Folder { get; }

    /// <summary>The settings of the store, which all nodes share.</summary>
    public AgentNetOptions Store { get; }

    /// <summary>The folder with the certificate of all nodes; null if they have none.</summary>
    public string? Certificate { get; }

    /// <summary>The folder in which agents write a file for each run of a task.</summary>
    public string RunsFolder { get; }

    /// <summary>Picks a node for a client. Like a load balancer, it leaves out nodes that are not ready yet. Returns null if none is ready.</summary>
    public NodeProcess? PickReady()
    {
        var ready = _all.FindAll(node => node.IsReady);
        return ready.Count == 0 ? null : ready[Random.Shared.Next(ready.Count)];
    }

    /// <summary>
    /// Waits until all nodes are ready and see each other. Starts those of the <see cref="Nodes"/> that are not running, as often as they end,
    /// as Kubernetes and systemd do.
    /// </summary>
    public Task<TimeSpan> StartAsync() => UntilAsync("all nodes are ready and see each other", StartLimit, async () =>
    {
        foreach (var node in Nodes.Where(node => !node.IsRunning)) node.Start();

        var running = _all.FindAll(node => node.IsRunning);
        foreach (var node in running)
        {
            if (!await node.CheckReadyAsync()) return $"{node.Name} is not ready";
            var members = await GetMembersAsync(node);
            if (members.Count != running.Count || members.Any(member => member is not { Status: "up", IsReachable: true }))
                return $"{node.Name} sees {string.Join(", ", members)}";
        }

        return "";
    }, problem => problem == "");

    /// <summary>Waits until all nodes know the same agents, and where each of them is. Gossip takes a moment.</summary>
    public Task AgreeOnAgentsAsync() => UntilAsync("all nodes know the same agents", StartLimit, async () =>
        (await Task.WhenAll(_all.FindAll(node => node.IsRunning).Select(ListAgentsAsync))).Distinct().Count() == 1);

    private static async Task<string> ListAgentsAsync(NodeProcess node)
    {
        var found = await node.Http.GetFromJsonAsync<JsonElement>("/v1/agents?status=any");
        return string.Join('\n', found.GetProperty("agents").EnumerateArray().Select(agent => $"{agent.GetProperty("id")} {agent.GetProperty("version")} {agent.GetProperty("status")} {agent.GetProperty("node")}"));
    }

    /// <summary>Finds the node of the coordinator, as one of the nodes sees it.</summary>
    public async Task<NodeProcess> FindCoordinatorAsync(NodeProcess? witness = null)
    {
        var members = await GetMembersAsync(witness ?? Nodes[0]);
        return _all.Single(node => node.Name == members.Single(member => member.IsCoordinator).Name);
    }

    public static async Task<List<ClusterMember>> GetMembersAsync(NodeProcess node)
    {
        using var limit = new CancellationTokenSource(WaitLimit.Of(TimeSpan.FromSeconds(5)));
        var cluster = await node.Http.GetFromJsonAsync<JsonElement>("/v1/cluster", limit.Token);
        return cluster.GetProperty("members").Deserialize<List<ClusterMember>>(JsonSerializerOptions.Web)!;
    }

    /// <summary>Waits until a condition holds. Returns how long that took.</summary>
    public static Task<TimeSpan> UntilAsync(string what, TimeSpan limit, Func<Task<bool>> holds) => UntilAsync(what, limit, holds, isTrue => isTrue);

    /// <summary>Reads a value until it meets the condition. A failure shows the last value.</summary>
    public static async Task<TimeSpan> UntilAsync<T>(string what, TimeSpan limit, Func<Task<T>> read, Func<T, bool> holds)
    {
        limit = WaitLimit.Of(limit);
        var clock = Stopwatch.StartNew();
        while (true)
        {
            string last;
            try
            {
                var value = await read();
                if (holds(value)) return clock.Elapsed;
                last = $"{value}";
            }
            catch (Exception silence) when (silence is HttpRequestException or OperationCanceledException)
            {
                // The node does not answer yet.
                last = silence.Message;
            }

            if (clock.Elapsed > limit) throw new StoryFailedException($"not within {limit.TotalSeconds:0} s: {what}. The last value was: {last}");
            await Task.Delay(LookAgainAfter);
        }
    }

    public void Dispose()
    {
        _all.ForEach(node => node.Dispose());
        _disks.ForEach(disk => disk.Dispose());
        Network.Dispose();
    }
}
