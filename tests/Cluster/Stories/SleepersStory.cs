using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Release 0.2b, whose tasks have no history, puts tasks to sleep. It refuses a rolling update, so all nodes stop and start with this release. The
/// tasks wake afterwards, and none repeats a call or a step.
/// </summary>
internal static class SleepersStory
{
    private const int TasksOfEachKind = 10;
    private const string Before = "before";
    private const string Updated = "updated";
    private const string Last = "last";

    public static async Task RunAsync(Stage stage)
    {
        var (nodes, earlier) = (stage.Cluster.Nodes, stage.Cluster.Nodes[0].Build);
        if (earlier == NodeProcess.ThisBuild) throw new StoryLeftOutException("the nodes run no earlier release");

        // The earlier release changes the winner of a race when a task wakes, so only this one continues such tasks.
        List<Sleeper> sleepers = [.. await SubmitAsync(stage, races: true, Updated), .. await SubmitAsync(stage, races: false, Before, Updated, Last)];

        // Only its last step shows reliably that a race is over: on a slow machine, the delay may have woken the task again.
        await TestCluster.UntilAsync("all races are over", TimeSpan.FromSeconds(60), () => Task.FromResult(
            Shop.ReadEffects(stage.Cluster.RunsFolder).Count(order => order.Any(done => done.Effect == $"before-{Updated}")) == TasksOfEachKind));
        foreach (var (task, signals, _) in sleepers.Where(sleeper => !sleeper.Effects.Contains("reserve"))) await UntilAsleepAsync(stage, task.Id, signals[0]);
        var delaysEnd = Task.Delay(Shop.TimeToReserve);

        await OldReleaseStory.ExpectThisBuildRefusedAsync(stage, nodes[0]);
        await WakeAsync(stage, sleepers, Before);

        foreach (var node in nodes) node.Stop();
        await TestCluster.UntilAsync("all nodes have ended", TimeSpan.FromMinutes(2), () => Task.FromResult(!nodes.Any(node => node.IsRunning)));
        await OldReleaseStory.StartAllAsync(stage.Cluster);
        await delaysEnd;
        await WakeAsync(stage, sleepers, Updated);

        await OldReleaseStory.ExpectOldBuildRefusedAsync(stage, nodes[^1], earlier);
        await WakeAsync(stage, sleepers, Last);

        var effects = Shop.ReadEffects(stage.Cluster.RunsFolder);
        foreach (var (task, _, expected) in sleepers)
        {
            var done = effects[task.Id].Select(one => one.Effect).Order().ToList();
            stage.Expect(done.SequenceEqual(expected.Order()), $"{task.Id}, a task for {task.Capability}, has the effects: {string.Join(' ', done)}");
        }

        stage.Tell($"{sleepers.Count} tasks went on with {effects.Sum(order => order.Count())} effects");
    }

    /// <summary>Submits methods and workflows that wait for these signals, one after the other.</summary>
    private static async Task<List<Sleeper>> SubmitAsync(Stage stage, bool races, params string[] signals)
    {
        var sleepers = new List<Sleeper>();
        for (var count = 0; count < TasksOfEachKind; count++)
        {
            var purchase = new TestTask(stage.NextId(), "purchase", new Shop.Purchase(races, signals), "completed \"done\"");
            string[] calls = races ? ["charge", "reserve", "ship", "mail"] : ["charge", "ship", "mail"];
            sleepers.Add(new(purchase, signals, [.. calls, .. signals.Select(signal => $"before-{signal}")]));
            sleepers.Add(new(CreateWorkflow(stage.NextId(), signals), signals, ["charge", "mail"]));
        }

        await Task.WhenAll(sleepers.Select(sleeper => stage.Client.SubmitAsync(sleeper.Task)));
        return sleepers;
    }

    private static TestTask CreateWorkflow(string id, string[] signals)
    {
        string[] order = ["charge", .. signals, "mail"];
        var stages = order.Select((name, index) =>
        {
            var stage = new Dictionary<string, object> { ["id"] = name, ["after"] = order[..index] };
            if (signals.Contains(name)) stage["wait-for"] = $"{name}/{id}";
            else (stage["capability"], stage["input"]) = (name, id);
            return stage;
        });
        return new TestTask(id, "workflow.run", new { workflow = new { name = "purchase", stages }, inputs = new { } }, "completed \"done\"");
    }

    /// <summary>Sends a signal to the tasks that wait for it. Returns when each of them has ended or waits for its next one.</summary>
    private static async Task WakeAsync(Stage stage, List<Sleeper> sleepers, string signal)
    {
        var waiting = sleepers.FindAll(sleeper => sleeper.Signals.Contains(signal));
        foreach (var sleeper in waiting) await UntilAsleepAsync(stage, sleeper.Task.Id, signal);
        foreach (var sleeper in waiting) await stage.Client.SignalAsync(signal, sleeper.Task.Id);
        foreach (var (task, signals, _) in waiting)
        {
            if (signals[^1] == signal) await stage.Client.WaitAsync(task.Id);
            else await UntilAsleepAsync(stage, task.Id, signals[Array.IndexOf(signals, signal) + 1]);
        }
    }

    private static Task UntilAsleepAsync(Stage stage, string taskId, string signal) => TestCluster.UntilAsync(
        $"{taskId} waits for the signal '{signal}'", TimeSpan.FromSeconds(60), async () => (await stage.Client.FindWaitingAsync(signal)).Contains(taskId));

    private sealed record Sleeper(TestTask Task, string[] Signals, string[] Effects);
}
