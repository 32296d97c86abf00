using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace Benchmarks;

/// <summary>
/// Measures a turn as users run it, on a node and on Agent Framework alone: a chat over HTTP, OpenAI's client, a tool call,
/// and 300 tokens at 60 a second. This process is the model and the people.
/// </summary>
internal static class StreamedTurns
{
    private const int TurnsPerThread = 5;

    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan TurnTime = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan MeasuredTime = TimeSpan.FromSeconds(15);

    public static async Task MeasureAsync(string folder, int people, string? postgres)
    {
        var model = new ModelServer();
        await using var server = await model.StartAsync();
        Console.WriteLine($"{"",-22} turns/s | each turn: processor ms  JIT ms  allocated KB | each token: median ms  p99 ms");
        string[] node = [server.Urls.First(), folder, .. postgres is null ? [] : (string[])[postgres]];
        await MeasureAsync("Agent Framework alone", model, people, [server.Urls.First(), ChatHost.Plain]);
        await MeasureAsync("a node", model, people, node);

        // The next host inherits this.
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "1");
        await MeasureAsync("a node with PGO", model, people, node);
    }

    private static async Task MeasureAsync(string name, ModelServer model, int people, string[] arguments)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!, ["chat-host", .. arguments]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        using var host = Process.Start(start)!;
        using var http = new HttpClient { BaseAddress = new Uri((await host.StandardOutput.ReadLineAsync())!) };
        ConcurrentQueue<double> delays = [];
        try
        {
            model.IsFast = true;
            await TalkAsync(http, people: 4, WarmUpTime, expected: null, _ => { });
            model.IsFast = false;

            var talking = TalkAsync(http, people, (2 * TurnTime) + MeasuredTime, ModelServer.Tokens, delays.Enqueue);
            await Task.Delay(2 * TurnTime);
            var before = await ReadUsedAsync(host);
            delays.Clear();
            await Task.Delay(MeasuredTime);
            var (after, sorted) = (await ReadUsedAsync(host), delays.ToArray().Order().ToList());
            await talking;

            var turns = (double)sorted.Count / ModelServer.Tokens;
            Console.WriteLine(
                $"{name,-22} {turns / MeasuredTime.TotalSeconds,7:0.0} | {(after.Processor - before.Processor).TotalMilliseconds / turns,23:0.0} "
                + $"{(after.Compiling - before.Compiling).TotalMilliseconds / turns,7:0.0} {(after.Allocated - before.Allocated) / 1024.0 / turns,13:0} | "
                + $"{sorted[sorted.Count / 2],21:0.0} {sorted[sorted.Count * 99 / 100],7:0.0}");
        }
        finally
        {
            host.Kill();
            await host.WaitForExitAsync();
        }
    }

    private static async Task<ChatHost.Used> ReadUsedAsync(Process host)
    {
        await host.StandardInput.WriteLineAsync();
        return JsonSerializer.Deserialize<ChatHost.Used>((await host.StandardOutput.ReadLineAsync())!)!;
    }

    /// <param name="noteDelay">Gets the milliseconds that each token has taken from the model to its reader.</param>
    private static Task TalkAsync(HttpClient http, int people, TimeSpan time, int? expected, Action<double> noteDelay)
    {
        var clock = Stopwatch.StartNew();
        return Task.WhenAll(Enumerable.Range(0, people).Select(async person =>
        {
            await Task.Delay(TurnTime * person / people);
            var threads = $"{Guid.NewGuid():n}";
            for (var turn = person % TurnsPerThread; clock.Elapsed < time; turn++)
            {
                await foreach (var sentAt in TokenStreams.ReadTokensAsync(http, $"user-{person}", $"{threads}-{turn / TurnsPerThread}", expected))
                    noteDelay(Stopwatch.GetElapsedTime(sentAt).TotalMilliseconds);
            }
        }));
    }
}
