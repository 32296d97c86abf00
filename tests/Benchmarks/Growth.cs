using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures the memory and speed of a node with more and more agents, conversations or tasks.</summary>
internal static class Growth
{
    private const int BatchSize = 1000;
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(20);

    public static async Task MeasureAgentsAsync(string folder, int count)
    {
        var pools = Math.Max(1, count / AgentDefinition.MaxPoolSize);
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null, net =>
        {
            for (var pool = 1; pool <= pools; pool++) net.AddAgent<ManyAgent>($"many{pool}");
        });
        var (clock, registry) = (Stopwatch.StartNew(), app.Services.GetRequiredService<AgentRegistry>());
        if (count < AgentDefinition.MaxPoolSize) throw new ArgumentException($"At least {AgentDefinition.MaxPoolSize} agents.");
        while (registry.View.Agents.Count(agent => agent.Capabilities.Contains("many")) < pools * AgentDefinition.MaxPoolSize) await Task.Delay(100);
        await PrintAsync(app, folder, clock.Elapsed, () => new TaskRequest { Capability = "many" });
        await app.StopAsync();
    }

    public static async Task MeasureConversationsAsync(string folder, int count)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null);
        var time = await RunAsync(app, count, number => new TaskRequest { Capability = "echo", Agent = $"echo@{number}" });
        await PrintAsync(app, folder, time, () => new TaskRequest { Capability = "echo", Agent = $"echo@{Random.Shared.Next(count)}" });
        await app.StopAsync();
    }

    public static async Task MeasureTasksAsync(string folder, int count)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null);
        var time = await RunAsync(app, count, _ => new TaskRequest { Capability = "echo" });
        await PrintAsync(app, folder, time, () => new TaskRequest { Capability = "echo" });

        var clock = Stopwatch.StartNew();
        await app.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = 50 });
        Measure.Print("list of the newest 50 tasks", $"{clock.Elapsed.TotalMilliseconds:0} ms");
        await app.StopAsync();
    }

    /// <summary>Runs tasks, and returns how long they took.</summary>
    public static async Task<TimeSpan> RunAsync(WebApplication app, int count, Func<int, TaskRequest> create)
    {
        var (clock, tasks) = (Stopwatch.StartNew(), app.Services.GetRequiredService<TaskClient>());
        await Parallel.ForEachAsync(Enumerable.Range(0, count).Chunk(BatchSize), new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (numbers, stop) =>
        {
            var batch = await tasks.SubmitAsync([.. numbers.Select(create).Select(WithInput)], stop);
            await Task.WhenAll(batch.Select(task => tasks.WaitAsync(task.Id, stop)));
        });
        return clock.Elapsed;
    }

    /// <param name="others">Other processes whose processor time and memory count too.</param>
    public static async Task PrintAsync(WebApplication app, string folder, TimeSpan timeToCreate, Func<TaskRequest> create, params IEnumerable<Process> others)
    {
        // Idle conversations are unloaded after a minute.
        await Task.Delay(TimeSpan.FromSeconds(70));
        GC.Collect();
        using var process = Process.GetCurrentProcess();
        List<Process> all = [process, .. others];
        var before = all.Sum(one => one.TotalProcessorTime.TotalSeconds);
        await Task.Delay(Quiet);
        all.ForEach(one => one.Refresh());
        var processor = (all.Sum(one => one.TotalProcessorTime.TotalSeconds) - before) / Quiet.TotalSeconds;
        var disk = new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length) >> 20;
        var (median, _) = await Measure.LatencyAsync(() => app.Services.GetRequiredService<TaskClient>().RunAsync(WithInput(create())));
        Measure.Print("time to create", $"{timeToCreate.TotalSeconds:0} s");
        Measure.Print("share of a core when idle", $"{processor:0.0 %}");
        Measure.Print("memory", $"{all.Sum(one => one.WorkingSet64) >> 20:n0} MB");
        Measure.Print("disk", $"{disk:n0} MB");
        Measure.Print("median latency of a task", $"{median:0.0} ms");
    }

    public static TaskRequest WithInput(TaskRequest task)
    {
        task.Input ??= PayloadStore.ToInline("\"hello\""u8.ToArray());
        return task;
    }
}
