using AgentNet;
using AgentNet.Storage;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Two regions take over from each other by the steps of docs/deploy/standby.md: after one is killed, as planned, and while one is cut off or frozen. Clients
/// submit tasks to both regions throughout each take-over.
/// </summary>
internal static class StandbyStory
{
    private const int LeaseSeconds = 10;
    private const int Tasks = 300;
    private const string IsStandby = "Its database is a standby";

    public static async Task RunAsync(Stage stage)
    {
        using var west = await TestRegion.CreateAsync("west", stage.Cluster.Folder);
        using var east = await TestRegion.CreateAsync("east", stage.Cluster.Folder);
        await west.Cluster.StartAsync();
        await StandByAsync(east, west);
        await Task.WhenAll(east.StartWaitingAsync(IsStandby), MakeMistakesAsync(west, east));
        await RestoreAsync(stage, west);
        await KillAsync(stage, west, east);

        // The nodes in the west have waited since their return, and continue to.
        await StandByAsync(west, east);
        await SwitchAsync(stage, east, west);

        await StandByAsync(east, west);
        await LoseStandbyAsync(stage, west, east);
        await east.StartWaitingAsync(IsStandby);
        await CutOffAsync(stage, west, east);

        await StandByAsync(west, east);
        await FreezeAsync(stage, east, west);
    }

    private static async Task StandByAsync(TestRegion standby, TestRegion active)
    {
        await standby.FollowAsync(active);
        await EnableAsync(standby, active);
    }

    private static Task EnableAsync(TestRegion standby, TestRegion active) => active.RunStandbyAsync($"enable {standby.Name} --lease {LeaseSeconds}s");

    private static async Task MakeMistakesAsync(TestRegion active, TestRegion standby)
    {
        await active.RunStandbyAsync("enable north", exitCode: 2, "invalid-request");
        await active.RunStandbyAsync($"enable {standby.Name} --lease 1h", exitCode: 2, "standby-enabled");
        await active.RunStandbyAsync("take-over --force", exitCode: 2, "standby-wrong-server");
        await standby.RunStandbyAsync("disable --force", exitCode: 2, "standby-wrong-server");
        await standby.RunStandbyAsync("take-over", exitCode: 2, "region-active");

        // pg_basebackup copies this setting from a primary that has a synchronous standby.
        await SetAsync(standby, "synchronous_standby_names", "near");
        await standby.RunStandbyAsync(exitCode: 1, error: "standby-cannot-write");
        await standby.RunStandbyAsync("take-over --force", exitCode: 2, "standby-cannot-write");
        await SetAsync(standby, "synchronous_standby_names", "");

        await active.RunStandbyAsync("disable");
        await standby.RunStandbyAsync("take-over --force", exitCode: 2, "standby-disabled");

        // A node of an earlier release holds only this lock.
        using (var earlier = new StoreLock(new Database(active.Cluster.Store)))
        {
            earlier.Take(formsNetwork: false);
            await active.RunStandbyAsync($"enable {standby.Name}", exitCode: 2, "update-unfinished");
        }

        await EnableAsync(standby, active);
    }

    private static async Task SetAsync(TestRegion region, string setting, string value)
    {
        await region.Postgres.AskAsync($"ALTER SYSTEM SET {setting} = '{value}'");
        await region.Postgres.AskAsync("SELECT pg_reload_conf()");
        await TestCluster.UntilAsync(
            $"{region.Name} has the new {setting}", TimeSpan.FromSeconds(30), async () => Equals(await region.Postgres.AskAsync($"SHOW {setting}"), value));
    }

    private static async Task RestoreAsync(Stage stage, TestRegion active)
    {
        var backup = Path.Combine(active.Cluster.Folder, "copy.backup");
        StoreBackup.Create(new Database(active.Cluster.Store), backup);
        StoreBackup.Restore(backup, new Database(new AgentNetOptions { Database = await active.Postgres.CreateDatabaseAsync("restored") }));
        var rows = await active.Postgres.AskAsync("SELECT count(*) FROM agentnet.settings WHERE name LIKE 'standby%'", "restored");
        stage.Expect(rows is 0L, "a restored store waits for the standby of the original");
    }

    /// <summary>The active region dies, and returns with its old database after the take-over.</summary>
    private static async Task KillAsync(Stage stage, TestRegion active, TestRegion standby)
    {
        using RegionTraffic before = new(active), after = new(standby);
        await before.WaitForMoreAsync(Tasks);
        var lag = (await standby.RunStandbyAsync()).GetProperty("lagMs");
        stage.Tell($"{Tasks / (await before.WaitForMoreAsync(Tasks)).TotalSeconds:0} tasks/s, {lag} ms behind");

        standby.Link!.Cut();
        active.Postgres.Kill();
        active.Cluster.KillAll([]);
        var shown = await TakeOverAsync(stage, "killed", before, after);

        await active.Postgres.StartAsync();
        await active.StartWaitingAsync($"The standby '{standby.Name}' confirms no writes");
        await active.RunStandbyAsync("disable", exitCode: 2, "standby-behind");
        await JudgeAsync(stage, "killed", before, after, shown);
    }

    private static async Task SwitchAsync(Stage stage, TestRegion active, TestRegion standby)
    {
        using RegionTraffic before = new(active), after = new(standby);
        await before.WaitForMoreAsync(Tasks);
        foreach (var node in active.Cluster.Nodes) node.Stop();
        await active.WaitUntilEndedAsync();
        await active.RunStandbyAsync();

        var shown = await TakeOverAsync(stage, "planned", before, after);
        stage.Expect(await JudgeAsync(stage, "planned", before, after, shown) == 0, "a planned switch has lost tasks");
    }

    /// <summary>The price of the lease: the active region stops too, until the standby is back or an operator decides.</summary>
    private static async Task LoseStandbyAsync(Stage stage, TestRegion active, TestRegion standby)
    {
        using var traffic = new RegionTraffic(active);
        foreach (var isBack in (bool[])[true, false])
        {
            standby.Postgres.Kill();
            var ended = active.WaitUntilEndedAsync();
            await active.RunStandbyAsync("--max-lag 1s", exitCode: 1, "standby-behind");
            stage.Time("without the standby, nodes ended after", await ended, promisedSeconds: LeaseSeconds + 5);
            stage.Expect(active.Cluster.Nodes.All(node => node.ExitCode is 75 or 137), "a node has neither exited with 75 nor killed itself");

            await active.StartWaitingAsync($"The standby '{standby.Name}' confirms no writes");
            await (isBack ? standby.Postgres.StartAsync() : active.RunStandbyAsync("disable --force"));
            await traffic.WaitForMoreAsync(1);
            await active.Cluster.StartAsync();
        }

        stage.Expect(await traffic.FindLostAsync(active.Cluster.Nodes[0]) is [], "tasks were lost although only the standby died");
        await standby.Postgres.StartAsync();
        await EnableAsync(standby, active);
    }

    /// <summary>The active region keeps its database and its clients, and has an agent that ignores its cancellation.</summary>
    private static async Task CutOffAsync(Stage stage, TestRegion active, TestRegion standby)
    {
        using RegionTraffic before = new(active), after = new(standby);
        await Client.TrySubmitAsync(active.Cluster.Nodes[0], TestTask.Block(stage.NextId(), 600_000, "block-1"));
        await before.WaitForMoreAsync(Tasks);
        standby.Link!.Cut();
        var shown = await TakeOverAsync(stage, "cut off", before, after);
        var lost = await JudgeAsync(stage, "cut off", before, after, shown);
        stage.Expect(lost > 0, "the region accepted nothing while it was cut off, so the story proves nothing");
    }

    /// <summary>The nodes wake up after the take-over, with requests in their sockets. An operator has promoted the standby without the command.</summary>
    private static async Task FreezeAsync(Stage stage, TestRegion active, TestRegion standby)
    {
        using var traffic = new RegionTraffic(active);
        await traffic.WaitForMoreAsync(Tasks);
        foreach (var node in active.Cluster.Nodes) node.Freeze();
        await active.RunStandbyAsync();
        await standby.Postgres.AskAsync("SELECT pg_promote()");
        await standby.StartWaitingAsync("Its database was promoted");

        // Some tools clear this setting at a promotion.
        await SetAsync(standby, "primary_slot_name", "");
        await standby.RunStandbyAsync("take-over", exitCode: 2, $"set its primary_slot_name to '{standby.Name}' again");
        await SetAsync(standby, "primary_slot_name", standby.Name);
        await standby.RunStandbyAsync("take-over");

        foreach (var node in active.Cluster.Nodes) node.Thaw();
        stage.Time("frozen: nodes ended after", await active.WaitUntilEndedAsync(), promisedSeconds: 5);
        await standby.Cluster.StartAsync();
        stage.Expect(await traffic.FindLostAsync(standby.Cluster.Nodes[0]) is [], "a node that was frozen accepted a task after the take-over");
    }

    /// <summary>Returns the time until which the standby was shown as complete.</summary>
    private static async Task<DateTime> TakeOverAsync(Stage stage, string occasion, RegionTraffic before, RegionTraffic after)
    {
        var shown = (await after.Region.RunStandbyAsync("--max-lag 1h")).GetProperty("completeUntil").GetDateTimeOffset().UtcDateTime;
        var began = DateTime.UtcNow;
        await after.Region.RunStandbyAsync("take-over");
        stage.Expect(before.Region.Cluster.Nodes.All(node => !node.IsRunning), $"{occasion}: a node of the old region runs after the take-over");
        stage.Tell($"{occasion}: the command took {(DateTime.UtcNow - began).TotalSeconds:0.0} s");

        await after.WaitForMoreAsync(1);
        var acceptedAfter = after.Accepted.Min(task => task.At) - began;
        stage.Time("accepted again after", acceptedAfter, promisedSeconds: LeaseSeconds + 25);
        Figures.Print($"{occasion}: recovery time", acceptedAfter);
        await after.Region.Cluster.StartAsync();
        return shown;
    }

    /// <summary>Returns the number of lost tasks.</summary>
    private static async Task<int> JudgeAsync(Stage stage, string occasion, RegionTraffic before, RegionTraffic after, DateTime shown)
    {
        var (lost, last) = (await before.FindLostAsync(after.Region.Cluster.Nodes[0]), before.Accepted.Max(task => task.At));
        stage.Expect(after.Accepted.All(task => task.At > last), $"two networks: {before.Region.Name} accepted a task after {after.Region.Name} had begun");
        stage.Expect(lost.All(task => task.At >= shown), $"a task is lost that was accepted before {shown:O}, until which the standby was shown as complete");
        var window = last - lost.Select(task => task.At).DefaultIfEmpty(last).Min();
        stage.Time($"lost {lost.Count} of {before.Accepted.Count} tasks, from the last", window, promisedSeconds: LeaseSeconds);
        Figures.Print($"{occasion}: lost tasks", lost.Count == 0 ? "none" : $"{lost.Count:n0}, from the last {window.TotalSeconds:0.0} s");
        return lost.Count;
    }
}
