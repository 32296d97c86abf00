using System.Diagnostics;
using System.Security.Cryptography;
using AgentNet;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures what agents spend their time on: steps, sub-tasks and signals, each with a result of 2 KB.</summary>
internal static class DurableWork
{
    private const int Rounds = 1000;

    private static readonly string Answer = RandomNumberGenerator.GetHexString(2000);
    private static readonly SemaphoreSlim Reached = new(0);
    private static int _lastRound;

    public static async Task MeasureAsync(string folder, string? postgres)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres, net => net.AddAgent<DurableAgent>());
        var (tasks, signals) = (app.Services.GetRequiredService<TaskClient>(), app.Services.GetRequiredService<SignalClient>());

        await PrintAsync("ten steps", () => tasks.CallAsync<int>("steps"));
        await PrintAsync("ten sub-tasks", () => tasks.CallAsync<int>("calls"));
        await PrintAsync("start, signal and result", async () => await SignalAsync(await SubmitAsync()));

        var (sleeping, times) = (await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => SubmitAsync())), new List<double>());
        while ((await tasks.GetStatisticsAsync()).Sleeping < sleeping.Length) await Task.Delay(100);
        foreach (var id in sleeping)
        {
            var sent = Stopwatch.GetTimestamp();
            await SignalAsync(id);
            times.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }

        Measure.Print("signal and result of a sleeping task", $"{times.Order().ElementAt(times.Count / 2):0.0} ms");
        await app.StopAsync();

        async Task<string> SubmitAsync() => (await tasks.SubmitAsync(new TaskRequest { Capability = "signal" })).Id;

        async Task SignalAsync(string id)
        {
            await signals.SendAsync("paid", id, Answer);
            if ((await tasks.WaitAsync(id)).Problem is { } problem) throw new AgentNetException(problem);
        }
    }

    /// <summary>Measures a task that calls a tool and sleeps until a signal, again and again. Each round replays all earlier ones.</summary>
    public static async Task MeasureRoundsAsync(string folder, string? postgres)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres, net => net.AddAgent<DurableAgent>());
        var (tasks, signals) = (app.Services.GetRequiredService<TaskClient>(), app.Services.GetRequiredService<SignalClient>());
        var task = await tasks.SubmitAsync(new TaskRequest { Capability = "rounds" });
        var times = new List<double>();
        for (var round = 1; round <= Rounds; round++)
        {
            while (await tasks.GetStatisticsAsync() is { Sleeping: 0 } or { Unstored: > 0 }) await Task.Delay(10);

            var sent = Stopwatch.GetTimestamp();
            await signals.SendAsync("next", task.Id, round);
            await Reached.WaitAsync();
            times.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
            if (round is 30 or 100 or 300 or Rounds)
                Console.WriteLine($"round {round,4}: {times[^21..].Order().ElementAt(10):0.0} ms from the signal to the code, median of the last 21");
        }

        await tasks.WaitAsync(task.Id);
        await app.StopAsync();
    }

    private static async Task PrintAsync(string name, Func<Task> run)
    {
        var rate = await Measure.RateAsync(50, run);
        Measure.Print(name, $"{(await Measure.LatencyAsync(run)).Median:0.0} ms");
        Measure.Print($"{name}: runs a second", $"{rate:n0}");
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

        [Capability("rounds")]
        public static async Task RoundsAsync(TaskContext context)
        {
            for (var round = 1; round <= Rounds; round++)
            {
                await context.CallAsync<string>("tool", round);
                if (await context.WaitForAsync<int>("next", context.TaskId) <= _lastRound) continue;

                _lastRound = round;
                Reached.Release();
            }
        }

        [Capability("signal")]
        public static async Task<int> SignalAsync(TaskContext context) => (await context.WaitForAsync<string>("paid", context.TaskId))!.Length;
    }
}
