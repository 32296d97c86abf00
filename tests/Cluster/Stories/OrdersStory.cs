using ClusterTests.Nodes;
using Support;

namespace ClusterTests.Stories;

/// <summary>
/// Orders charge, race a signal against a delay, ship or cancel, sleep and mail, while each node is killed once and ended tasks are kept for only a few
/// seconds. Their effects show that no work is repeated and no decision changes.
/// </summary>
internal static class OrdersStory
{
    private const int Orders = 1000;
    private const int RequestsAtOnce = 20;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly string[] Program = ["--Agents", $"{NodeProgram.UsualAgents},shop,order", "--AgentNet:Tasks:Retention", "5s"];

    public static Task RunAsync(Stage stage) => RunAsync(stage, Program);

    public static Task RunWithOldestDefaultsAsync(Stage stage) => RunAsync(stage, [.. Program, "--AgentNet:Defaults", TestDefaults.Oldest]);

    private static async Task RunAsync(Stage stage, string[] program)
    {
        var (cluster, client) = (stage.Cluster, stage.Client);
        cluster.KillAll(program);
        try
        {
            await cluster.StartAsync();

            // These tasks expire, so the oracle must not ask for them.
            var (control, orders) = (stage.NextId(), Enumerable.Range(0, Orders).Select(_ => stage.NextId()).ToList());
            await client.PostAsync("/v1/tasks?wait=10", new { id = control, capability = "reserve", input = "control" });
            await RunOrdersAsync(stage, orders);

            await TestCluster.UntilAsync("a task has expired", Patience, () => client.CountTasksAsync("capability=reserve"), left => left == 0);
            var kept = await client.CountTasksAsync("capability=charge");
            stage.Expect(kept == Orders, $"{Orders - kept} charges were deleted while their orders slept");

            var before = Shop.ReadEffects(cluster.RunsFolder);
            await SignalAsync(stage, "closed", orders[..(Orders / 2)]);
            (await cluster.FindCoordinatorAsync()).Kill();
            await Task.WhenAll(SignalAsync(stage, "closed", orders[(Orders / 2)..]), cluster.StartAsync());
            await UntilAsync(stage, "all orders have sent their mail", orders, Orders, "mail");
            await TestCluster.UntilAsync("all orders have ended", Patience,
                () => client.CountTasksAsync("capability=order&state=pending,assigned,in-progress"), open => open == 0);
            stage.Expect(await client.CountTasksAsync("capability=order&state=failed") == 0, "orders have failed");
            Judge(stage, orders, before);
        }
        finally
        {
            cluster.KillAll(nextProgram: []);
        }
    }

    /// <summary>Returns when all orders wait for their last signal.</summary>
    private static async Task RunOrdersAsync(Stage stage, List<string> orders)
    {
        var (cluster, client) = (stage.Cluster, stage.Client);
        var coordinator = await cluster.FindCoordinatorAsync();
        var others = cluster.Nodes.Where(node => node != coordinator).ToList();

        // A third is packed at once, a third when the time is about to be over, and a third too late.
        var thirds = orders.Index().ToLookup(order => order.Index % 3, order => order.Item);
        await SignalAsync(stage, "packed", thirds[0]);
        var submitting = ForEachAsync(orders.Index(), order =>
            client.PostAsync("/v1/tasks", new { id = order.Item, capability = "order", input = order.Index % 4 < 2 }));
        await UntilAsync(stage, "orders are being charged", orders, Orders / 4, "charge");
        others[0].Kill();
        await Task.WhenAll(submitting, cluster.StartAsync());

        await UntilAsync(stage, "the first orders are cancelled", orders, 1, "cancel");
        var signalling = SignalAsync(stage, "packed", thirds[1].Reverse());
        others[1].Kill();
        await Task.WhenAll(signalling, cluster.StartAsync());

        await UntilAsync(stage, "all orders are shipped or cancelled", orders, Orders, "ship", "cancel");
        await SignalAsync(stage, "packed", thirds[2]);
        await TestCluster.UntilAsync("all orders wait to be closed", Patience, async () =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            return (await client.FindWaitingAsync("closed")).Count;
        }, waiting => waiting == Orders);
    }

    /// <param name="before">The effects when all orders slept. A sub-task may run twice if its node is killed, but not after it has ended.</param>
    private static void Judge(Stage stage, List<string> orders, ILookup<string, (string Effect, string TaskId)> before)
    {
        var effects = Shop.ReadEffects(stage.Cluster.RunsFolder);
        foreach (var (index, order) in orders.Index())
        {
            var done = string.Join(' ', effects[order].Distinct().Select(one => one.Effect).Order());
            var isRight = done == "charge mail ship" ? index % 3 != 2 : done == "cancel charge mail" && index % 3 != 0;
            stage.Expect(isRight, $"{order} has the effects: {done}");
            stage.Expect(effects[order].Count(one => one.Effect != "mail") == before[order].Count(), $"{order} has repeated a sub-task after its sleep");
        }

        var shipped = orders.Count(order => effects[order].Any(one => one.Effect == "ship"));
        stage.Tell($"{shipped} shipped, {Orders - shipped} cancelled");
        stage.Tell($"{orders.Sum(order => effects[order].Count() - effects[order].Distinct().Count())} sub-tasks ran again after a kill");
    }

    private static Task UntilAsync(Stage stage, string what, List<string> orders, int count, params string[] anyOf) =>
        TestCluster.UntilAsync(what, Patience, () =>
        {
            var effects = Shop.ReadEffects(stage.Cluster.RunsFolder);
            return Task.FromResult(orders.Count(order => effects[order].Any(one => anyOf.Contains(one.Effect))));
        }, found => found >= count);

    private static Task SignalAsync(Stage stage, string name, IEnumerable<string> orders) =>
        ForEachAsync(orders, order => stage.Client.SignalAsync(name, order));

    private static Task ForEachAsync<T>(IEnumerable<T> items, Func<T, Task> send) =>
        Parallel.ForEachAsync(items, new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce }, async (item, _) => await send(item));
}
