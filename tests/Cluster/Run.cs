using System.Diagnostics;
using ClusterTests.Clients;
using ClusterTests.Judging;
using ClusterTests.Nodes;
using ClusterTests.Stories;
using Support;

namespace ClusterTests;

/// <summary>Runs stories, each with the nodes that its setup requires. Those that share nodes run one after the other.</summary>
internal sealed class Run(IReadOnlyList<Story> stories, int seed, int? faults, string folder, string buildsFolder)
{
    private const int MistakesToShow = 10;
    private const int LogLinesToShow = 30;
    private static readonly bool NeedsAllStories = Environment.GetEnvironmentVariable("AGENTNET_ALL_TESTS") is { Length: > 0 };
    private static readonly Dictionary<Setup, EarlierBuild> EarlierBuilds = new()
    {
        [Setup.LastRelease] = EarlierBuild.Last,
        [Setup.Managed] = EarlierBuild.Last,
        [Setup.PreviousRelease] = EarlierBuild.Previous,
        [Setup.WithoutMarks] = EarlierBuild.WithoutMarks,
        [Setup.Earlier] = EarlierBuild.Oldest,
        [Setup.WithoutHistory] = EarlierBuild.WithoutHistory,
        [Setup.OldSqlite] = EarlierBuild.WithoutHistory,
        [Setup.OldReplicas] = EarlierBuild.WithoutHistory,
    };

    private readonly Dictionary<EarlierBuild, Task<string?>> _builds = [];
    private readonly Lock _reporting = new();
    private readonly List<Story> _late = [];
    private readonly Tally _tally = new();

    /// <summary>Returns the exit code.</summary>
    public async Task<int> RunAsync(CancellationToken stop)
    {
        OracleProof.Run();

        // Built before the first story, since a compiler would disturb the times that stories judge.
        var needed = stories.Select(story => EarlierBuilds.GetValueOrDefault(story.Setup)).OfType<EarlierBuild>();
        await Task.WhenAny(Task.WhenAll(needed.Select(GetBuildAsync))).WaitAsync(stop);
        await RunAsync(Setup.Sqlite, postgres: null, stop);
        await RunAsync(Setup.Replicated, postgres: null, stop);
        await RunAsync(Setup.FiveReplicas, postgres: null, stop);
        await RunAsync(Setup.LargeReplicas, postgres: null, stop);
        await RunAsync(Setup.TwoRegions, postgres: null, stop);
        using (var postgres = await PostgresServer.StartAsync(Path.Combine(folder, "postgres-server")))
        {
            if (postgres is not null)
            {
                await RunAsync(Setup.Postgres, postgres, stop);
                await RunAsync(Setup.OwnNodes, postgres, stop);
                foreach (var setup in EarlierBuilds.Keys) await RunAsync(setup, postgres, stop);
            }
            else
            {
                Console.WriteLine("PostgreSQL is not installed: its stories count as failed.");
                _tally.Add(isPassed: false, stories.Count(story => story.Setup is Setup.Postgres or Setup.OwnNodes || EarlierBuilds.ContainsKey(story.Setup)));
            }
        }

        if (_tally.HasFailed) Console.WriteLine($"== Logs and databases are kept in {folder}");
        return _tally.End();
    }

    /// <summary>A busy machine can make a story miss a time, so such a story runs once more, on new nodes. No other mistake gets a second run.</summary>
    private async Task RunAsync(Setup setup, PostgresServer? postgres, CancellationToken stop)
    {
        var name = $"{setup}".ToLowerInvariant();
        var clusters = 0;
        foreach (var round in new[] { stories, _late })
        {
            var waiting = new Queue<Story>(round.Where(story => story.Setup == setup));
            while (waiting.Count > 0) await RunAsync(setup, ++clusters == 1 ? name : $"{name}_{clusters}", waiting, postgres, stop);
        }
    }

    /// <summary>Runs stories on one cluster until one fails, since that may leave nodes frozen or cut off.</summary>
    private async Task RunAsync(Setup setup, string name, Queue<Story> waiting, PostgresServer? postgres, CancellationToken stop)
    {
        if (postgres is { IsRunning: false }) await postgres.StartAsync();

        var isReplicated = setup is Setup.Replicated or Setup.FiveReplicas or Setup.LargeReplicas or Setup.OldReplicas;
        var database = isReplicated ? TestCluster.Replicated
            : postgres is null || setup == Setup.OldSqlite ? null
            : await postgres.CreateDatabaseAsync($"{name}_nodes");
        using var cluster = new TestCluster(Path.Combine(folder, name), database, hasCertificate: isReplicated || setup == Setup.Postgres, size: setup == Setup.FiveReplicas ? 5 : 3);
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var history = new History { Streams = [new EventStream("The first reader"), new EventStream("The second reader")] };
        var readers = Task.CompletedTask;
        var known = new HashSet<string>();
        var background = new List<Task>();
        while (waiting.TryDequeue(out var story))
        {
            var clock = Stopwatch.StartNew();
            using var client = new Client(cluster, history);

            // A story makes the same choices alone as among others.
            var stage = new Stage(story, cluster, client, new Random(seed + story.Name.Sum(letter => letter)), postgres, faults, GetBuildAsync);
            if (story.IsInBackground)
            {
                background.Add(RunInBackgroundAsync(story, name, stage, stop));
                continue;
            }

            try
            {
                await (setup == Setup.OwnNodes ? story.RunAsync(stage) : RunOnClusterAsync(story, stage)).WaitAsync(stop);
            }
            catch (StoryLeftOutException reason) when (!NeedsAllStories)
            {
                Console.WriteLine($"left out {name}  {story.Name}, since {reason.Message}");
                continue;
            }
            catch (Exception failure)
            {
                stage.Fail(failure);
            }

            stage.Mistakes.AddRange(Oracle.Judge(history).Where(known.Add));
            Report(story, name, clock.Elapsed, stage);
            stop.ThrowIfCancellationRequested();
            if (stage.Mistakes.Count > 0) break;
        }

        await reading.CancelAsync();
        await Task.WhenAll([readers, .. background]);

        async Task RunOnClusterAsync(Story story, Stage stage)
        {
            if (EarlierBuilds.ContainsKey(setup)) await UseEarlierBuildAsync(cluster, setup);
            await cluster.StartAsync().WaitAsync(stop);
            if (readers.IsCompleted) readers = Task.WhenAll(history.Streams.Select(stream => EventReader.ReadAsync(cluster, stream, reading.Token)));
            await story.RunAsync(stage).WaitAsync(stop);
            await cluster.StartAsync().WaitAsync(stop);
            await LookAtAllAsync(stage, history).WaitAsync(stop);
        }
    }

    private async Task RunInBackgroundAsync(Story story, string setup, Stage stage, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        try
        {
            await story.RunAsync(stage).WaitAsync(stop);
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            stage.Fail(failure);
        }

        Report(story, setup, clock.Elapsed, stage);
    }

    private async Task UseEarlierBuildAsync(TestCluster cluster, Setup setup)
    {
        var build = await GetBuildAsync(EarlierBuilds[setup]);
        foreach (var node in cluster.Nodes) (node.Build, node.Program) = (build, EarlierBuilds[setup].Settings);
    }

    private async Task<string> GetBuildAsync(EarlierBuild release)
    {
        if (!_builds.TryGetValue(release, out var build))
            _builds[release] = build = release.MakeAsync(Path.Combine(buildsFolder, $"build-{release.Commit[..8]}"));
        return await build
            ?? throw new StoryLeftOutException($"this copy of the repository has no commit {release.Commit}. Get it with: git fetch --unshallow");
    }

    /// <summary>Asks every node for every task, and waits until the clients that follow the events have caught up.</summary>
    private static async Task LookAtAllAsync(Stage stage, History history)
    {
        await stage.Client.LookAtAllAsync();
        var last = TestTask.Echo(stage.NextId(), "last");
        await stage.Client.RunAsync(last);
        foreach (var stream in history.Streams)
            await TestCluster.UntilAsync($"{stream.Name} has all events", TimeSpan.FromSeconds(30), () => Task.FromResult(stream.HasEndOf(last.Id)));
    }

    private void Report(Story story, string setup, TimeSpan took, Stage stage)
    {
        using var alone = _reporting.EnterScope();
        var isRight = stage.Mistakes.Count == 0;
        var runsAgain = !isRight && stage.Mistakes.Count == stage.MissedTimes && !_late.Contains(story);
        if (runsAgain) _late.Add(story);
        else _tally.Add(isRight);
        Console.WriteLine($"{(isRight ? "passed" : runsAgain ? "late  " : "FAILED")}  {setup,-14}  {story.Name,-16}  {took.TotalSeconds,3:0} s  {string.Join(", ", stage.Facts)}");
        foreach (var mistake in stage.Mistakes.Take(MistakesToShow)) Console.WriteLine($"        {mistake}");
        if (stage.Mistakes.Count > MistakesToShow) Console.WriteLine($"        and {stage.Mistakes.Count - MistakesToShow} more");
        if (!isRight && !runsAgain) PrintLogs(stage.Cluster.Folder);
    }

    private static void PrintLogs(string clusterFolder)
    {
        foreach (var log in Directory.GetFiles(clusterFolder, "*.log", new EnumerationOptions { RecurseSubdirectories = true }).Order())
        {
            Console.WriteLine($"== The end of {log}");
            foreach (var line in File.ReadLines(log).TakeLast(LogLinesToShow)) Console.WriteLine($"    {line}");
        }
    }
}
