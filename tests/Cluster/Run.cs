using System.Diagnostics;
using ClusterTests.Clients;
using ClusterTests.Judging;
using ClusterTests.Nodes;
using ClusterTests.Stories;

namespace ClusterTests;

/// <summary>Runs stories, each with the nodes that its setup requires. Those that share nodes run one after the other.</summary>
internal sealed class Run(IReadOnlyList<Story> stories, TimeSpan budget, Random random, string folder)
{
    private const int MistakesToShow = 10;
    private static readonly TimeSpan TimeForLastStory = TimeSpan.FromSeconds(30);
    private static readonly Dictionary<Setup, EarlierBuild> EarlierBuilds =
        new() { [Setup.Earlier] = EarlierBuild.Oldest, [Setup.WithoutHistory] = EarlierBuild.WithoutHistory };

    private readonly DateTime _startedAt = DateTime.UtcNow;

    // Built while other stories run, since these leave a part of the machine idle.
    private readonly Dictionary<Setup, Task<string?>> _earlierBuilds = EarlierBuilds.Where(earlier => stories.Any(story => story.Setup == earlier.Key))
        .ToDictionary(earlier => earlier.Key, earlier => earlier.Value.MakeAsync(Path.Combine(folder, $"build-{earlier.Value.Commit[..8]}")));

    private readonly Lock _reporting = new();
    private readonly List<Story> _late = [];
    private int _passed;
    private int _failed;

    /// <summary>Returns the exit code.</summary>
    public async Task<int> RunAsync(CancellationToken stop)
    {
        OracleProof.Run();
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
                foreach (var setup in EarlierBuilds.Keys) await RunAsync(setup, postgres, stop);
            }
            else
            {
                Console.WriteLine("PostgreSQL is not installed: its stories count as failed.");
                _failed += stories.Count(story => story.Setup == Setup.Postgres || EarlierBuilds.ContainsKey(story.Setup));
            }
        }

        Console.WriteLine($"{_passed} passed, {_failed} failed");
        return _failed == 0 ? 0 : 1;
    }

    /// <summary>A busy machine can make a story miss a time, so such a story runs once more, on new nodes. No other mistake gets a second run.</summary>
    private async Task RunAsync(Setup setup, PostgresServer? postgres, CancellationToken stop)
    {
        var name = $"{setup}".ToLowerInvariant();
        await RunAsync(setup, name, [.. stories.Where(story => story.Setup == setup)], postgres, stop);
        await RunAsync(setup, $"{name}_2", [.. _late.Where(story => story.Setup == setup)], postgres, stop);
    }

    private async Task RunAsync(Setup setup, string name, List<Story> chosen, PostgresServer? postgres, CancellationToken stop)
    {
        if (chosen.Count == 0) return;

        var isReplicated = setup is Setup.Replicated or Setup.FiveReplicas or Setup.LargeReplicas;
        var database = isReplicated ? TestCluster.Replicated : postgres is null ? null : await postgres.CreateDatabaseAsync($"{name}_nodes");
        using var cluster = new TestCluster(Path.Combine(folder, name), database, hasCertificate: isReplicated || setup == Setup.Postgres, size: setup == Setup.FiveReplicas ? 5 : 3);
        if (EarlierBuilds.ContainsKey(setup) && !await UseEarlierBuildAsync(cluster, setup)) return;

        using var reading = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var history = new History { Streams = [new EventStream("The first reader"), new EventStream("The second reader")] };
        var readers = Task.CompletedTask;
        var known = new HashSet<string>();
        var background = new List<Task>();
        foreach (var story in chosen)
        {
            var clock = Stopwatch.StartNew();
            using var client = new Client(cluster, history);
            var stage = new Stage(story.Name, cluster, client, random, postgres, _startedAt + budget - TimeForLastStory);
            if (story.IsInBackground)
            {
                background.Add(RunInBackgroundAsync(story, name, stage, stop));
                continue;
            }

            try
            {
                await cluster.StartAsync().WaitAsync(stop);
                if (readers.IsCompleted) readers = Task.WhenAll(history.Streams.Select(stream => EventReader.ReadAsync(cluster, stream, reading.Token)));
                await story.RunAsync(stage).WaitAsync(stop);
                await cluster.StartAsync().WaitAsync(stop);
                await LookAtAllAsync(stage, history).WaitAsync(stop);
            }
            catch (StoryLeftOutException reason)
            {
                Console.WriteLine($"left out {name}  {story.Name}, since {reason.Message}");
                continue;
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                stage.Fail(failure);
            }

            stage.Mistakes.AddRange(Oracle.Judge(history).Where(known.Add));
            Report(story, name, clock.Elapsed, stage);
        }

        await reading.CancelAsync();
        await Task.WhenAll([readers, .. background]);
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

    /// <summary>Returns false if there is no earlier build, so the story must be skipped.</summary>
    private async Task<bool> UseEarlierBuildAsync(TestCluster cluster, Setup setup)
    {
        try
        {
            if (await _earlierBuilds[setup] is not { } build)
            {
                var commit = EarlierBuilds[setup].Commit;
                Console.WriteLine($"This copy of the repository has no commit {commit}, so its nodes were not updated. Get it with: git fetch --unshallow");
                return false;
            }

            foreach (var node in cluster.Nodes) (node.Build, node.Program) = (build, ["--Agents", EarlierBuilds[setup].Agents]);
            return true;
        }
        catch (StoryFailedException failure)
        {
            Console.WriteLine($"FAILED  {failure.Message}");
            _failed++;
            return false;
        }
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
        if (isRight) _passed++;
        else if (runsAgain) _late.Add(story);
        else _failed++;
        Console.WriteLine($"{(isRight ? "passed" : runsAgain ? "late  " : "FAILED")}  {setup,-14}  {story.Name,-16}  {took.TotalSeconds,3:0} s  {string.Join(", ", stage.Facts)}");
        foreach (var mistake in stage.Mistakes.Take(MistakesToShow)) Console.WriteLine($"        {mistake}");
        if (stage.Mistakes.Count > MistakesToShow) Console.WriteLine($"        and {stage.Mistakes.Count - MistakesToShow} more");
    }
}
