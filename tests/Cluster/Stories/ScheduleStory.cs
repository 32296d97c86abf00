using System.Globalization;
using System.Text.Json;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// A schedule is due every second while its manager is killed or frozen. Each due time must get exactly one task. A large run takes ten minutes.
/// </summary>
internal static class ScheduleStory
{
    private const string Name = "tick";
    private static readonly TimeSpan TimeToTakeOver = TimeSpan.FromSeconds(60);

    public static async Task RunAsync(Stage stage)
    {
        var (cluster, began) = (stage.Cluster, DateTime.UtcNow);
        var until = began + (stage.IsLarge ? TimeSpan.FromMinutes(10) : TimeSpan.Zero);
        var schedule = new { cron = "* * * * * *", overlap = "allow", task = new { capability = "echo", input = "tick" } };
        using (var answer = await cluster.Nodes[0].Http.PutAsJsonAsync($"/v1/schedules/{Name}", schedule)) answer.EnsureSuccessStatusCode();

        var faults = 0;
        do
        {
            // The schedules run on the node of the coordinator.
            var victim = await cluster.FindCoordinatorAsync();
            if ((faults++ + stage.Random.Next(2)) % 2 == 0)
            {
                victim.Kill();
            }
            else
            {
                victim.Freeze();
                await Task.Delay(TimeSpan.FromSeconds(stage.Random.Next(1, 20)));
                victim.Thaw();
            }

            await UntilOnTimeAsync(cluster.Nodes.First(node => node != victim));
            await cluster.StartAsync();
        }
        while (DateTime.UtcNow < until);

        using (var answer = await cluster.Nodes[0].Http.PostAsync($"/v1/schedules/{Name}/pause", null)) answer.EnsureSuccessStatusCode();
        var due = await FindDueTimesAsync(cluster.Nodes[0]);
        var missing = Enumerable.Range(0, (int)(due.Max() - due.Min()).TotalSeconds).Select(second => due.Min().AddSeconds(second)).Except(due).ToList();
        stage.Expect(missing.Count == 0, $"{missing.Count} due times have no task, the first at {missing.FirstOrDefault():HH:mm:ss}");
        stage.Expect(due.Distinct().Count() == due.Count, "a due time has two tasks");
        stage.Tell($"{due.Count} due times, {faults} faults");
    }

    /// <summary>Waits until the last due time is not long ago.</summary>
    private static Task UntilOnTimeAsync(NodeProcess node) => TestCluster.UntilAsync("the schedule runs again", TimeToTakeOver, async () =>
    {
        var schedule = await node.Http.GetFromJsonAsync<JsonElement>($"/v1/schedules/{Name}");
        return schedule.TryGetProperty("lastAt", out var last) && DateTimeOffset.UtcNow - last.GetDateTimeOffset() < TimeSpan.FromSeconds(3);
    });

    private static async Task<List<DateTimeOffset>> FindDueTimesAsync(NodeProcess node)
    {
        var (due, token) = (new List<DateTimeOffset>(), "");
        do
        {
            var page = await node.Http.GetFromJsonAsync<JsonElement>($"/v1/tasks?label=schedule:{Name}&pageSize=1000{token}");
            due.AddRange(page.GetProperty("tasks").EnumerateArray().Select(task => DateTimeOffset.Parse(task.GetProperty("labels").GetProperty("due").GetString()!, CultureInfo.InvariantCulture)));
            token = page.TryGetProperty("nextPageToken", out var next) ? $"&pageToken={next}" : null;
        }
        while (token is not null);
        return due;
    }
}
