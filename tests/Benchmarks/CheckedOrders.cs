using System.Diagnostics;
using AgentNet;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures the check of a build against sleeping orders, each with two steps and a call behind it.</summary>
internal static class CheckedOrders
{
    private const int BatchSize = 1_000;

    public static async Task MeasureAsync(string folder, int count)
    {
        await using var app = await StartAsync(folder);
        var tasks = app.Services.GetRequiredService<TaskClient>();
        foreach (var orders in Enumerable.Range(0, count).Chunk(BatchSize))
        {
            await tasks.SubmitAsync([.. orders.Select(order => new TaskRequest { Capability = "order", Input = Payload.FromObject($"{order}") })]);
            await WaitingOrders.UntilAsync(tasks, statistics => statistics.Sleeping > orders[^1]);
        }

        var clock = Stopwatch.StartNew();
        using var check = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, ["checked-shop", folder])
        {
            RedirectStandardOutput = true,
            Environment = { ["AgentNet__Check"] = "true" },
        })!;
        var report = (await check.StandardOutput.ReadToEndAsync()).TrimEnd().Split('\n')[^1];
        await check.WaitForExitAsync();
        if (check.ExitCode != 0) throw new InvalidOperationException($"The check has not passed: {report}");

        Console.WriteLine($"{count:n0} sleeping orders checked in {clock.Elapsed.TotalSeconds:0.0} s, with the start of the process");
        await app.StopAsync();
    }

    /// <summary>Builds the host, during which the check ends this process.</summary>
    public static async Task HostAsync(string folder)
    {
        await using var app = await StartAsync(folder);
        throw new InvalidOperationException("The host was built without a check.");
    }

    private static Task<WebApplication> StartAsync(string folder) =>
        BenchmarkNode.StartAsync(folder, postgres: null, net => net.AddAgent("shop", "order", OrderAsync));

    private static async Task OrderAsync(string order, TaskContext context)
    {
        await context.Steps.OnceAsync("reserve", () => Task.FromResult(order));
        await context.CallAsync<string>("echo", order);
        await context.Steps.OnceAsync("confirm", () => Task.FromResult(order));
        await context.DelayAsync(TimeSpan.FromDays(3));
    }
}
