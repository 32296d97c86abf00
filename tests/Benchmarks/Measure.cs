using System.Diagnostics;

namespace Benchmarks;

/// <summary>Measures the rate and latency of an operation.</summary>
internal static class Measure
{
    private static readonly TimeSpan Warmup = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(8);

    /// <summary>Prints a figure as a row of a table. <see cref="PageText"/> takes two spaces as the end of its name.</summary>
    public static void Print(string figure, string value) => Console.WriteLine($"{figure,-48}  {value}");

    /// <summary>Returns the number of operations per second, with this many at the same time.</summary>
    public static async Task<double> RateAsync(int inFlight, Func<Task> work)
    {
        await RepeatAsync(Warmup);
        var count = await RepeatAsync(Duration);
        return count / Duration.TotalSeconds;

        async Task<int> RepeatAsync(TimeSpan time)
        {
            var (done, started) = (0, Stopwatch.GetTimestamp());
            await Task.WhenAll(Enumerable.Range(0, inFlight).Select(_ => Task.Run(async () =>
            {
                while (Stopwatch.GetElapsedTime(started) < time)
                {
                    await work();
                    Interlocked.Increment(ref done);
                }
            })));
            return done;
        }
    }

    /// <summary>Returns the latency in milliseconds, with one operation at a time.</summary>
    public static async Task<(double Median, double P99)> LatencyAsync(Func<Task> work)
    {
        var times = new List<double>();
        for (var count = 0; count < 600; count++)
        {
            var started = Stopwatch.GetTimestamp();
            await work();
            if (count >= 100) times.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            await Task.Delay(5);
        }

        times.Sort();
        return (times[times.Count / 2], times[times.Count * 99 / 100]);
    }
}
