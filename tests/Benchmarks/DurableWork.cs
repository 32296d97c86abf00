using System.Diagnostics;
using AgentNet;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures what agents spend their time on: steps, sub-tasks and signals, each with a result of 2 KB.</summary>
internal static class DurableWork
{
    private static readonly string Answer = new('a', 2000);

    public static async Task MeasureAsync(string folder, string? postgres)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres, net => net.AddAgent<DurableAgent>());
        var (tasks, signals) = (app.Services.GetRequiredService<TaskClient>(), app.Services.GetRequiredService<SignalClient>());

        await PrintAsync("ten steps", () => tasks.CallAsync<int>("steps"));
        await PrintAsync("ten sub-tasks", () => tasks.CallAsync<int>("calls"));
        await PrintAsync("start, signal, result", async () => await SignalAsync(await SubmitAsync()));

        var (sleeping, times) = (await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => SubmitAsync())), new List<double>());
        while ((await tasks.GetStatisticsAsync()).Sleeping < sleeping.Length) await Task.Delay(100);
        foreach (var id in sleeping)
        {
            var sent = Stopwatch.GetTimestamp();
            await SignalAsync(id);
            times.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }

        Console.WriteLine($"{"signal and result of a sleeping task",-38} {times.Order().ElementAt(times.Count / 2):0.0} ms median");
        await app.StopAsync();

        async Task<string> SubmitAsync() => (await tasks.SubmitAsync(new TaskRequest { Capability = "signal" })).Id;

        async Task SignalAsync(string id)
        {
            await signals.SendAsync("paid", id, Answer);
            if ((await tasks.WaitAsync(id)).Problem is { } problem) throw new AgentNetException(problem);
        }
    }

    private static async Task PrintAsync(string name, Func<Task> run)
    {
        var rate = await Measure.RateAsync(50, run);
        var (median, p99) = await Measure.LatencyAsync(run);
        Console.WriteLine($"{name,-38} {median:0.0} ms median, {p99:0.0} ms p99; {rate:0} per second with 50 in flight");
    }

    [Agent("durable")]
    private sealed class DurableAgent
    {
        [Capability("tool")]
        public static string Tool(int _) => Answer;

        [Capability("steps")]
        public static async Task<int> StepsAsync(TaskContext context)
        {
            var length = 0;
            for (var step = 0; step < 10; step++) length += (await context.Steps.OnceAsync($"step {step}", () => Task.FromResult(Answer))).Length;
            return length;
        }

        [Capability("calls")]
        public static async Task<int> CallsAsync(TaskContext context)
        {
            var length = 0;
            for (var call = 0; call < 10; call++) length += (await context.CallAsync<string>("tool", call)).Length;
            return length;
        }

        [Capability("signal")]
        public static async Task<int> SignalAsync(TaskContext context) => (await context.WaitForAsync<string>("paid", context.TaskId))!.Length;
    }
}
