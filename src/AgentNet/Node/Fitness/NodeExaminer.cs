using System.Diagnostics;
using AgentNet.Fitness;
using AgentNet.Joining;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Node.Fitness;

/// <summary>Measures the process and its way to the store.</summary>
internal sealed class NodeExaminer(StoreProbe store, Database database, AgentNetOptions options)
{
    private const double MaxPausedShare = 0.5;
    private static readonly TimeSpan CheckupTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SampleTime = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPoolDelay = TimeSpan.FromMilliseconds(500);

    // A chat needs up to 15 round trips before its first word.
    private static readonly TimeSpan MaxStoreLatency = TimeSpan.FromMilliseconds(250);

    private readonly ThreadPoolProbe _pool = new(addsThreads: options.Health.StepAside);
    private readonly HeapProbe _heap = new();

    /// <summary>Blocks for about a second. Returns null once the node has ended.</summary>
    public Checkup? Examine(Task end)
    {
        while (!end.IsCompleted)
        {
            try
            {
                return Examine();
            }
            catch (OutOfMemoryException)
            {
                // The next checkup may have room for its result.
            }
        }

        return null;
    }

    private Checkup Examine()
    {
        var began = Stopwatch.GetTimestamp();
        var collectedBefore = GC.GetTotalPauseDuration();
        var (slept, poolDelay) = (TimeSpan.Zero, TimeSpan.Zero);
        for (; Stopwatch.GetElapsedTime(began) < CheckupTime; slept += SampleTime)
        {
            Thread.Sleep(SampleTime);
            poolDelay = TimeSpan.FromTicks(Math.Max(poolDelay.Ticks, _pool.Sample().Ticks));
        }

        var duration = Stopwatch.GetElapsedTime(began);
        var paused = (duration - slept) / duration;
        var collected = (GC.GetTotalPauseDuration() - collectedBefore) / duration;
        var isLate = Math.Max(paused, collected) > MaxPausedShare || poolDelay > MaxPoolDelay;
        var (symptom, detail) = (FindStoreProblem(), _heap.FindProblem()) switch
        {
            ({ } problem, _) => (Symptom.NoStore, problem),
            (_, { } problem) => (Symptom.LowMemory, problem),
            _ when collected > MaxPausedShare => (Symptom.LowMemory, $"It collects garbage for {100 * collected:0} % of the time."),
            _ when paused > MaxPausedShare => (Symptom.Paused, $"Its process stands still for {100 * paused:0} % of the time."),
            _ when isLate => (Symptom.BlockedThreads, $"Work waits {poolDelay.TotalSeconds:0.0} s for one of {ThreadPool.ThreadCount} threads of its pool."),
            _ when store.Failure is { } failure => (Symptom.SlowStore, failure.Message),
            _ when store.Latency > MaxStoreLatency && !database.IsLocal => (Symptom.SlowStore, $"A query takes {store.Latency.TotalMilliseconds:0} ms."),
            _ => (Symptom.None, ""),
        };
        return new Checkup(duration, symptom, detail, isLate);
    }

    /// <summary>A transient error of PostgreSQL may only mean that all connections are busy. If the server is away, its own check says so.</summary>
    private string? FindStoreProblem() => database.ServerProblem ?? (database.IsPostgres && store.Failure?.IsTransient == true ? null : store.Failure?.Message);
}
