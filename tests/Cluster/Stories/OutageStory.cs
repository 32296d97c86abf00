using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// 500 tasks without retries use a model with a quota. It is down for 70 s, or ten minutes in a large story, and the coordinator is killed meanwhile.
/// No task may fail or be answered twice, and under 5 % of the requests may get a 429.
/// </summary>
internal static class OutageStory
{
    private const int Tasks = 500;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public static async Task RunAsync(Stage stage)
    {
        await using var model = new QuotaServer();
        stage.Cluster.KillAll(
        [
            "--Agents", $"{NodeProgram.UsualAgents},writer", "--AgentNet:Tasks:WaitForModels", "true", "--Models:default:Endpoint", model.Url,
            "--Models:default:Name", "stand-in", "--Models:default:ApiKeyVariable", "STAND_IN_KEY",
            "--Models:default:TokensPerMinute", $"{QuotaServer.TokensPerMinute}",
        ]);
        try
        {
            await stage.Cluster.StartAsync();
            await stage.Cluster.AgreeOnAgentsAsync();
            await RunTasksAsync(stage, model);
        }
        finally
        {
            stage.Cluster.KillAll(nextProgram: []);
        }
    }

    private static async Task RunTasksAsync(Stage stage, QuotaServer model)
    {
        var (cluster, outage) = (stage.Cluster, TimeSpan.FromSeconds(stage.IsLarge ? 600 : 70));
        var victim = await cluster.FindCoordinatorAsync();
        var witness = cluster.Nodes.First(node => node != victim);
        var submitting = Task.WhenAll(Enumerable.Range(0, Tasks)
            .Select(_ => stage.Client.PostAsync("/v1/tasks", new { id = stage.NextId(), capability = "writer", input = "Hello", maxRetries = 0 })));
        await TestCluster.UntilAsync("the model answers", Limit, () => Task.FromResult(model.Count(200) >= 50));

        model.IsDown = true;
        var isOver = Task.Delay(outage);
        await submitting;
        await Task.Delay(outage / 3);
        await ExpectFindingAsync();

        // The requests that were on their way have failed by now.
        var beforeProbes = model.Count(503);
        victim.Kill();
        await cluster.StartAsync();
        await ExpectFindingAsync();
        await isOver;
        model.IsDown = false;

        var took = await TestCluster.UntilAsync(
            "all tasks have ended", Limit, () => stage.Client.CountTasksAsync("capability=writer&state=pending,assigned,in-progress"), open => open == 0);
        var completed = await stage.Client.CountTasksAsync("capability=writer&state=completed");
        var (answered, limited, failed) = (model.Count(200), model.Count(429), model.Count(503));
        stage.Tell($"{completed} of {Tasks} tasks completed, the last one {took.TotalSeconds:0} s after an outage of {outage.TotalSeconds:0} s. "
            + $"{answered} requests were answered, {limited} got a 429, and {failed} a 503");
        stage.Expect(completed == Tasks, $"{Tasks - completed} tasks have failed");
        stage.Expect(answered == Tasks, "a task was answered twice");
        stage.Expect(limited < 0.05 * (answered + limited + failed), "5 % of the requests or more got a 429");
        stage.Expect(failed - beforeProbes < 15 + (outage.TotalSeconds / 10), $"the model got {failed - beforeProbes} probes while it was down");

        Task ExpectFindingAsync() => TestCluster.UntilAsync("a finding shows the outage", Limit, async () =>
            (await witness.Http.GetStringAsync("/v1/findings")).Contains("model-down"));
    }
}
