using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>The cluster, client and other tools of a story, which also reports here what happened.</summary>
internal sealed class Stage(
    Story story, TestCluster cluster, Client client, Random random, PostgresServer? postgres, int? faults, Func<EarlierBuild, Task<string>> getBuild)
{
    private int _lastTask;

    public TestCluster Cluster => cluster;

    public Client Client => client;

    public Random Random => random;

    /// <summary>The database server; null if the nodes share a folder.</summary>
    public PostgresServer? Postgres => postgres;

    /// <summary>The number of faults in the story "wear"; null for its default.</summary>
    public int? Faults => faults;

    public bool IsLarge => story.IsLarge;

    public List<string> Facts { get; } = [];

    public List<string> Mistakes { get; } = [];

    /// <summary>How many of the mistakes only say that something took too long.</summary>
    public int MissedTimes { get; private set; }

    /// <summary>Returns the assembly that the nodes of an earlier release run.</summary>
    public Task<string> GetBuildAsync(EarlierBuild release) => getBuild(release);

    public string NextId() => $"{story.Name}-{Interlocked.Increment(ref _lastTask)}";

    /// <summary>Starts clients that submit tasks and have conversations. By default there are few, since nodes that start need the processor.</summary>
    public Traffic StartTraffic(int? submitters = null, int? speakers = null) =>
        new(client, story.Name, submitters ?? (IsLarge ? 16 : 8), speakers ?? (IsLarge ? 4 : 2), random);

    /// <summary>Starts instances of the <see cref="Clinic"/> on a database of their own.</summary>
    public async Task<Ward> OpenWardAsync(int nodes, bool toleratesLongPauses = true)
    {
        var name = story.Name.Replace('-', '_');
        var database = await postgres!.CreateDatabaseAsync($"{name}_{Guid.NewGuid():n}");
        var ward = new Ward(Path.Combine(cluster.Folder, name), database, postgres.Port, toleratesLongPauses);
        try
        {
            await ward.AddAsync(nodes);
            return ward;
        }
        catch
        {
            ward.Dispose();
            throw;
        }
    }

    public void Tell(string fact) => Facts.Add(fact);

    public void Expect(bool holds, string otherwise)
    {
        if (!holds) Mistakes.Add(otherwise);
    }

    public void Fail(Exception failure) => Mistakes.Add(failure is StoryFailedException or StoryLeftOutException ? failure.Message : $"{failure}");

    /// <summary>Reports how long something took. Machines are busy, so only twice the promised time is a failure, and none in the gate.</summary>
    public void Time(string what, TimeSpan took, double promisedSeconds)
    {
        Tell($"{what} {took.TotalSeconds:0.0} s");
        if (WaitLimit.IgnoresTimes || took.TotalSeconds <= 2 * promisedSeconds) return;

        Mistakes.Add($"{what} {took.TotalSeconds:0.0} s, and {promisedSeconds} s are promised");
        MissedTimes++;
    }

    /// <summary>Returns the time from a moment until a new task was accepted. Submits one if all clients have waited for earlier requests since then.</summary>
    public async Task<TimeSpan> AcceptedAgainAfterAsync(DateTime moment)
    {
        if (client.AcceptedAgainAfter(moment) is null) await client.RunAsync(TestTask.Echo(NextId(), "again"));
        return client.AcceptedAgainAfter(moment)!.Value;
    }

    /// <summary>Expects a node that the others have removed to end, with the exit code for that.</summary>
    public async Task ExpectGivenUpAsync(NodeProcess node) =>
        Tell($"{node.Name} ended after {(await ExpectEndAsync(node, exitCode: 75)).TotalSeconds:0.0} s");

    public async Task<TimeSpan> ExpectEndAsync(NodeProcess node, int exitCode)
    {
        var took = await TestCluster.UntilAsync($"{node.Name} has ended", TimeSpan.FromSeconds(120), () => Task.FromResult(!node.IsRunning));
        Expect(node.ExitCode == exitCode, $"{node.Name} ended with exit code {node.ExitCode} instead of {exitCode}");
        return took;
    }

    /// <summary>Finds a node on which the coordinator does not run.</summary>
    public async Task<NodeProcess> FindOtherAsync()
    {
        var coordinator = await cluster.FindCoordinatorAsync();
        var others = cluster.Nodes.Where(node => node != coordinator).ToList();
        return others[random.Next(others.Count)];
    }
}
