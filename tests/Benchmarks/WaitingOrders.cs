using System.Diagnostics;
using System.Globalization;
using AgentNet;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures orders whose sub-task waits for a signal, on a node with a small heap that is killed while all of them sleep.</summary>
internal static class WaitingOrders
{
    private const long HeapLimit = 512 << 20;
    private const int BatchSize = 1_000;
    private const int MaxAwake = 4_000;
    private const int Restarts = 3;

    /// <param name="sleeps">Whether the orders sleep too. Otherwise each of them runs again after a restart.</param>
    public static async Task MeasureAsync(string folder, int count, bool sleeps)
    {
        // The processes of the node inherit this.
        Environment.SetEnvironmentVariable("AgentNet__Tasks__SleepOnCalls", $"{sleeps}");
        var empty = await MeasureRestartAsync(Path.Combine(folder, "empty"), count: 0);
        var full = await MeasureRestartAsync(Path.Combine(folder, "full"), count);
        Console.WriteLine($"ready after a kill: {full.TotalSeconds:0.0} s with {count:n0} orders, {empty.TotalSeconds:0.0} s without ({full / empty:0.0} x)");
        if (sleeps && full > 2 * empty) throw new InvalidOperationException("The node has needed more than twice the time of one with an empty store.");
    }

    /// <summary>Runs the node, and does what the lines of its input say.</summary>
    public static async Task HostAsync(string folder)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null, net => net.AddAgent<ShopAgent>());
        var (tasks, signals) = (app.Services.GetRequiredService<TaskClient>(), app.Services.GetRequiredService<SignalClient>());
        var asleepPerOrder = app.Services.GetRequiredService<AgentNetOptions>().Tasks.SleepOnCalls ? 2 : 1;
        await tasks.CallAsync<string>("echo", "hello");
        Console.WriteLine("ready");
        while (Console.ReadLine()?.Split(' ') is [var command, var number])
        {
            var (count, clock) = (int.Parse(number, CultureInfo.InvariantCulture), Stopwatch.StartNew());
            await (command == "start" ? StartAsync(tasks, count, asleepPerOrder) : PayAsync(tasks, signals, count));
            var what = command == "start" ? "began to wait" : "were paid and completed";
            Console.WriteLine(count == 0 ? "" : $"{count:n0} orders {what} in {clock.Elapsed.TotalSeconds:0} s, heap: {GC.GetTotalMemory(true) >> 20} MiB");
        }
    }

    /// <summary>Returns the median time from the start of a process to the result of its first task. Each process is killed.</summary>
    private static async Task<TimeSpan> MeasureRestartAsync(string folder, int count)
    {
        Directory.CreateDirectory(folder);
        await RunAndKillAsync(folder, $"start {count}");
        var times = new List<TimeSpan>();
        for (var restart = 1; restart <= Restarts; restart++) times.Add(await RunAndKillAsync(folder, restart == Restarts ? $"pay {count}" : null));
        return times.Order().ElementAt(Restarts / 2);
    }

    private static async Task<TimeSpan> RunAndKillAsync(string folder, string? command)
    {
        var clock = Stopwatch.StartNew();
        using var node = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, ["shop", folder])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_GCHeapHardLimit"] = $"{HeapLimit:x}" },
        })!;
        try
        {
            await ReadAsync();
            var ready = clock.Elapsed;
            if (command is not null)
            {
                await node.StandardInput.WriteLineAsync(command);
                if (await ReadAsync() is not "" and var report) Console.WriteLine(report);
            }

            return ready;
        }
        finally
        {
            node.Kill();
            await node.WaitForExitAsync();
        }

        async Task<string> ReadAsync() =>
            await node.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("The node has ended. Its errors are above.");
    }

    /// <summary>Submits the orders as fast as they fall asleep.</summary>
    private static async Task StartAsync(TaskClient tasks, int count, int asleepPerOrder)
    {
        foreach (var orders in Enumerable.Range(0, count).Chunk(BatchSize))
        {
            await UntilAsync(tasks, statistics => statistics.Sleeping >= asleepPerOrder * (orders[0] - MaxAwake));
            await tasks.SubmitAsync(
                [.. orders.Select(order => new TaskRequest { Id = $"order-{order}", Capability = "order", Input = Payload.FromObject($"{order}") })]);
        }

        await UntilAsync(tasks, statistics => statistics.Sleeping == asleepPerOrder * count);
    }

    private static async Task PayAsync(TaskClient tasks, SignalClient signals, int count)
    {
        var before = (await tasks.GetStatisticsAsync()).Totals.Completed;
        foreach (var orders in Enumerable.Range(0, count).Chunk(BatchSize))
        {
            await UntilAsync(tasks, statistics => statistics.Totals.Completed - before >= 2 * (orders[0] - MaxAwake));
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = 50 };
            await Parallel.ForEachAsync(orders, parallel, async (order, stop) => await signals.SendAsync("paid", $"{order}", "now", cancellationToken: stop));
        }

        await UntilAsync(tasks, statistics => statistics.Totals.Completed - before == 2 * count);
    }

    public static async Task UntilAsync(TaskClient tasks, Func<Statistics, bool> holds)
    {
        for (var clock = Stopwatch.StartNew(); await tasks.GetStatisticsAsync() is var statistics && !holds(statistics); await Task.Delay(100))
            if (clock.Elapsed > TimeSpan.FromMinutes(5)) throw new TimeoutException($"The orders do not go on: {statistics}");
    }

    [Agent("shop")]
    private sealed class ShopAgent
    {
        [Capability("order")]
        public Task<string> OrderAsync(string order, TaskContext context) => context.CallAsync<string>("await-payment", order);

        [Capability("await-payment")]
        public Task<string?> AwaitPaymentAsync(string order, TaskContext context) => context.WaitForAsync<string>("paid", order);
    }
}
