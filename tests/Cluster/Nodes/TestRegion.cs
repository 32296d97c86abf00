using System.Diagnostics;
using System.Text.Json;
using Support;

namespace ClusterTests.Nodes;

/// <summary>A PostgreSQL server and two nodes that know only each other. Their user has only the rights that docs/deploy/standby.md names.</summary>
internal sealed class TestRegion : IDisposable
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(90);

    private TestRegion(string name, string folder, PostgresServer postgres)
    {
        Name = name;
        Postgres = postgres;
        Cluster = new TestCluster(Path.Combine(folder, name), $"{postgres.ConnectionString};Username=shop;Database=shop", hasCertificate: false, size: 2);
    }

    /// <summary>The name of the region and of its replication slot.</summary>
    public string Name { get; }

    public PostgresServer Postgres { get; }

    public TestCluster Cluster { get; }

    /// <summary>The link through which it follows the other region.</summary>
    public RegionLink? Link { get; private set; }

    public static async Task<TestRegion> CreateAsync(string name, string folder)
    {
        var postgres = await PostgresServer.StartAsync(Path.Combine(folder, $"{name}-postgres"))
            ?? throw new StoryFailedException("PostgreSQL is not installed.");
        await postgres.AskAsync("CREATE ROLE shop LOGIN");
        await postgres.CreateDatabaseAsync("shop", "OWNER shop");
        await postgres.AskAsync("GRANT EXECUTE ON FUNCTION pg_promote TO shop", "shop");
        return new TestRegion(name, folder, postgres);
    }

    /// <summary>Replaces its database by a copy that follows the other region.</summary>
    public Task FollowAsync(TestRegion active)
    {
        Link?.Dispose();
        Link = new RegionLink(active.Postgres.Port);
        return Postgres.FollowAsync(Link.Port, slot: Name);
    }

    /// <summary>Starts the nodes, and returns when each has logged that it waits for this reason.</summary>
    public Task StartWaitingAsync(string reason) => Task.WhenAll(Cluster.Nodes.Select(node =>
    {
        var logged = File.Exists(node.Log) ? File.ReadAllText(node.Log).Length : 0;
        node.Start();
        return TestCluster.UntilAsync($"{node.Name} in {Name} logs: {reason}", WaitLimit, async () =>
            File.Exists(node.Log) && (await File.ReadAllTextAsync(node.Log))[logged..].Contains($"This node waits. {reason}"));
    }));

    public Task<TimeSpan> WaitUntilEndedAsync() =>
        TestCluster.UntilAsync($"the nodes in {Name} have ended", WaitLimit, () => Task.FromResult(Cluster.Nodes.All(node => !node.IsRunning)));

    /// <summary>Runs `agentnet standby` against the server of this region, and returns its output.</summary>
    /// <param name="error">The code of the expected error.</param>
    public async Task<JsonElement> RunStandbyAsync(string arguments = "", int exitCode = 0, string error = "")
    {
        var start = new ProcessStartInfo("dotnet", [Programs.Tool, "standby", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--json"])
        {
            Environment = { ["AgentNet__Database"] = Cluster.Store.Database },
        };
        var (ended, output, errors) = await ProcessResult.RunAsync(start);
        if (ended != exitCode || !errors.Contains(error))
            throw new StoryFailedException($"`agentnet standby {arguments}` in {Name}: expected {exitCode} {error}, got {ended} {errors}");
        return output == "" ? default : JsonElement.Parse(output);
    }

    public void Dispose()
    {
        Cluster.Dispose();
        Postgres.Dispose();
        Link?.Dispose();
    }
}
