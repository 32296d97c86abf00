using System.Diagnostics;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using LinqToDB.Data;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures a node with many sleeping tasks, its restart, and how fast tasks wake.</summary>
internal static class SleepingTasks
{
    private const int WokenInMinute = 100_000;
    private const int BatchSize = 1_000;

    public static async Task MeasureAsync(string folder, int count)
    {
        await using (var app = await BenchmarkNode.StartAsync(folder, postgres: null))
        {
            var clock = Stopwatch.StartNew();
            await SubmitAsync(app, count, _ => DateTimeOffset.UtcNow.AddDays(3));
            await Growth.PrintAsync(app, folder, clock.Elapsed, () => new TaskRequest { Capability = "echo" });
            using var db = app.Services.GetRequiredService<Database>().Open();
            var snapshot = db.Execute<long>("SELECT COALESCE(MAX(LENGTH(snapshot)), 0) FROM snapshot WHERE persistence_id = 'coordinator'");
            Measure.Print("the coordinator's snapshot", $"{snapshot >> 10:n0} kB");
            await app.StopAsync();
        }

        var restart = Stopwatch.StartNew();
        await using var again = await BenchmarkNode.StartAsync(folder, postgres: null);
        Measure.Print("restart", $"{restart.Elapsed.TotalSeconds:0.0} s");

        var begin = DateTimeOffset.UtcNow.AddMinutes(1);
        var ids = await SubmitAsync(again, WokenInMinute, number => begin.AddMinutes((double)number / WokenInMinute));
        var tasks = again.Services.GetRequiredService<TaskClient>();
        var late = new List<double>();
        foreach (var some in ids.Chunk(BatchSize))
        {
            foreach (var id in some) await tasks.WaitAsync(id);
            var ended = await tasks.FindAsync(new FindTasks { Ids = { some }, Limit = BatchSize });
            late.AddRange(ended.Select(task => (double)(task.Attempts[0].StartedAt - task.Request.StartAt)));
        }

        late.Sort();
        Measure.Print($"delay of {WokenInMinute:n0} that wake in a minute", $"{late[late.Count / 2]:0} ms, p99 {late[late.Count * 99 / 100]:0} ms");
        await again.StopAsync();
    }

    /// <summary>Measures a node whose tasks all wait for a signal, and how fast they continue when their signals arrive.</summary>
    public static async Task MeasureSignalsAsync(string folder, int count)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null, net => net.AddAgent<WaitingAgent>());
        var (clock, tasks) = (Stopwatch.StartNew(), app.Services.GetRequiredService<TaskClient>());
        foreach (var keys in Enumerable.Range(0, count).Chunk(BatchSize))
            await tasks.SubmitAsync([.. keys.Select(key => new TaskRequest { Id = $"wait-{key}", Capability = "wait", Input = Payload.FromObject($"{key}") })]);
        while ((await tasks.GetStatisticsAsync()).Sleeping < count) await Task.Delay(100);
        await Growth.PrintAsync(app, folder, clock.Elapsed, () => new TaskRequest { Capability = "echo" });

        await SendSignalsAsync(app, count);
        await app.StopAsync();
    }

    private static async Task SendSignalsAsync(WebApplication app, int count)
    {
        var (clock, tasks, signals) = (Stopwatch.StartNew(), app.Services.GetRequiredService<TaskClient>(), app.Services.GetRequiredService<SignalClient>());
        var ended = (await tasks.GetStatisticsAsync()).Totals.Completed + count;
        await Parallel.ForEachAsync(Enumerable.Range(0, count), new ParallelOptions { MaxDegreeOfParallelism = 50 }, async (key, stop) => await signals.SendAsync("go", $"{key}", "now", cancellationToken: stop));
        while ((await tasks.GetStatisticsAsync()).Totals.Completed < ended) await Task.Delay(50);
        Measure.Print("tasks that a signal completes, a second", $"{count / clock.Elapsed.TotalSeconds:n0}");
    }

    private static async Task<List<string>> SubmitAsync(WebApplication app, int count, Func<int, DateTimeOffset> startAt)
    {
        var (tasks, ids) = (app.Services.GetRequiredService<TaskClient>(), new List<string>());
        foreach (var part in Enumerable.Range(0, count).Chunk(BatchSize))
        {
            var batch = part.Select(number => Growth.WithInput(new TaskRequest { Capability = "echo", StartAt = startAt(number).ToUnixTimeMilliseconds() }));
            ids.AddRange((await tasks.SubmitAsync([.. batch])).Select(task => task.Id));
        }

        return ids;
    }
}
