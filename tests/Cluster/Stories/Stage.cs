using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>The cluster, client and other tools of a story, which also reports here what happened.</summary>
internal sealed class Stage(string story, TestCluster cluster, Client client, Random random, PostgresServer? postgres, DateTime until)
{
    public static readonly TimeSpan LongRun = TimeSpan.FromMinutes(20);

    private int _lastTask;

    public TestCluster Cluster => cluster;

    public Client Client => client;

    public Random Random => random;

    /// <summary>The database server; null if the nodes share a folder.</summary>
    public PostgresServer? Postgres => postgres;

    /// <summary>The time at which a story stops that would otherwise never end.</summary>
    public DateTime Until => until;

    /// <summary>Whether there is much time, so that a story can do more than in CI: `--budget` is above 20 minutes.</summary>
    public bool IsLong { get; } = until - DateTime.UtcNow > LongRun;

    public List<string> Facts { get; } = [];

    public List<string> Mistakes { get; } = [];

    /// <summary>How many of the mistakes only say that something took too long.</summary>
    public int MissedTimes { get; private set; }

    public string NextId() => $"{story}-{Interlocked.Increment(ref _lastTask)}";

    /// <summary>Starts clients that submit tasks and have conversations. By default there are few in CI, where nodes that start need the processor.</summary>
    public Traffic StartTraffic(int? submitters = null, int? speakers = null) => new(client, story, submitters ?? (IsLong ? 16 : 8), speakers ?? (IsLong ? 4 : 2));

    public void Tell(string fact) => Facts.Add(fact);

    public void Expect(bool holds, string otherwise)
    {
        if (!holds) Mistakes.Add(otherwise);
    }

    public void Fail(Exception failure) => Mistakes.Add(failure is StoryFailedException ? failure.Message : $"{failure}");

    /// <summary>Reports how long something took. Machines are busy, so only twice the promised time is a failure.</summary>
    public void Time(string what, TimeSpan took, double promisedSeconds)
    {
        Tell($"{what} {took.TotalSeconds:0.0} s");
        if (took.TotalSeconds <= 2 * promisedSeconds) return;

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
