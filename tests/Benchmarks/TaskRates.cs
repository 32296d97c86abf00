using System.Diagnostics;
using System.Net.Http.Json;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures the latency and throughput of tasks that return their input.</summary>
internal static class TaskRates
{
    public static async Task MeasureAsync(string folder, string? postgres)
    {
        var app = await BenchmarkNode.StartAsync(folder, postgres);
        var tasks = app.Services.GetRequiredService<TaskClient>();
        await MeasureTasksAsync(tasks);
        Measure.Print("50 in flight, over HTTP", await Programs.ReadOwnAsync("client", app.Urls.First()));

        GC.Collect();
        Measure.Print("memory after these tasks", $"{Environment.WorkingSet >> 20} MB");

        await SubmitForLaterAsync(app.Urls.First(), tasks);
        await app.StopAsync();
        await app.DisposeAsync();
        var restart = await Programs.ReadOwnAsync(["restart", folder, .. postgres is null ? [] : (string[])[postgres]]);
        Measure.Print("first result of a restart with 50,000 open tasks", restart);
    }

    /// <summary>Runs three nodes in this process. The tasks are submitted to the last one, and the first one has the coordinator.</summary>
    public static async Task MeasureNetworkAsync(string folder, string database)
    {
        var nodes = database == "replicated" ? await BenchmarkNode.StartReplicasAsync(folder) : await BenchmarkNode.StartNetworkAsync(folder, database, 3);
        await MeasureTasksAsync(nodes[^1].Services.GetRequiredService<TaskClient>());
        foreach (var node in nodes.Reverse()) await node.StopAsync();
    }

    public static async Task MeasureCostAsync(string folder)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null);
        var tasks = app.Services.GetRequiredService<TaskClient>();
        await TaskCost.PrintAsync("one by one, 50 in flight", inFlight: 50, tasksAtOnce: 1, () => tasks.RunAsync(NewTask("echo")));
        await TaskCost.PrintAsync("in batches of 100", inFlight: 8, tasksAtOnce: 100, () => RunBatchAsync(tasks));
        await app.StopAsync();
    }

    public static async Task PostAsync(string url)
    {
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        var rate = await Measure.RateAsync(50, async () =>
            (await http.PostAsJsonAsync("/v1/tasks", new { capability = "echo", input = "hello" })).EnsureSuccessStatusCode());
        Console.WriteLine($"{rate:n0}");
    }

    public static async Task RestartAsync(string folder, string? postgres)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres);
        await app.Services.GetRequiredService<TaskClient>().RunAsync(NewTask("echo"));
        Console.WriteLine($"{(DateTime.Now - Process.GetCurrentProcess().StartTime).TotalSeconds:0.0} s");
        Environment.Exit(0);
    }

    private static async Task MeasureTasksAsync(TaskClient tasks)
    {
        var (median, p99) = await Measure.LatencyAsync(() => tasks.RunAsync(NewTask("echo")));
        Measure.Print("median latency when idle", $"{median:0.0} ms");
        Measure.Print("99th percentile", $"{p99:0.0} ms");
        await PrintRateAsync("tasks a second, 50 in flight", 50, () => "");
        await PrintRateAsync("200 in flight", 200, () => "");
        Measure.Print("in batches of 100", $"{100 * await Measure.RateAsync(8, () => RunBatchAsync(tasks)):n0}");
        await PrintRateAsync("200 in flight, with own ids in order", 200, () => $"{Guid.CreateVersion7()}");
        await PrintRateAsync("200 in flight, with own random ids", 200, () => $"{Guid.NewGuid()}");

        async Task PrintRateAsync(string figure, int inFlight, Func<string> createId) =>
            Measure.Print(figure, $"{await Measure.RateAsync(inFlight, () => tasks.RunAsync(NewTask("echo", createId()))):n0}");
    }

    private static async Task RunBatchAsync(TaskClient tasks)
    {
        var batch = await tasks.SubmitAsync([.. Enumerable.Range(0, 100).Select(_ => NewTask("echo"))]);
        await Task.WhenAll(batch.Select(task => tasks.WaitAsync(task.Id)));
    }

    private static async Task SubmitForLaterAsync(string url, TaskClient tasks)
    {
        using var http = new HttpClient();
        (await http.PostAsync($"{url}/v1/agents/later/pause", null)).EnsureSuccessStatusCode();
        foreach (var part in Enumerable.Range(0, 50_000).Chunk(1000)) await tasks.SubmitAsync([.. part.Select(_ => NewTask("later"))]);
    }

    private static TaskRequest NewTask(string capability, string id = "") => Growth.WithInput(new() { Id = id, Capability = capability });
}
