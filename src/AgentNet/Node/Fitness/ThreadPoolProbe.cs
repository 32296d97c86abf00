using System.Diagnostics;

namespace AgentNet.Node.Fitness;

/// <summary>
/// Measures how long work waits for the thread pool. If the pool's threads are blocked, it also lets the pool grow at once. The runtime would add the
/// same threads, but only one or two a second, and the node would be of no use meanwhile.
/// </summary>
internal sealed class ThreadPoolProbe(bool addsThreads) : IThreadPoolWorkItem
{
    private const int MaxThreads = 1024;

    // More threads do not help a process that computes.
    private const double MaxProcessorShare = 0.25;

    // A process may have several nodes, and has one pool.
    private static readonly Lock Changing = new();
    private static (int Before, int Raised)? _minimum;

    private (long At, TimeSpan ProcessorTime) _queued;
    private volatile bool _isQueued;
    private long _delay;

    /// <summary>Returns how long the last probe has waited, and queues the next one.</summary>
    public TimeSpan Sample()
    {
        if (_isQueued)
        {
            var age = Stopwatch.GetElapsedTime(_queued.At);
            if (addsThreads && (Environment.CpuUsage.TotalTime - _queued.ProcessorTime) / age < MaxProcessorShare * Environment.ProcessorCount) Grow();
            return age;
        }

        var delay = TimeSpan.FromTicks(Interlocked.Exchange(ref _delay, 0));
        if (_minimum is not null) Restore();
        if (ThreadPool.PendingWorkItemCount == 0) return delay;

        _queued = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        _isQueued = true;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        return delay;
    }

    public void Execute()
    {
        Interlocked.Exchange(ref _delay, Stopwatch.GetElapsedTime(_queued.At).Ticks);
        _isQueued = false;
    }

    private static int CountBusy()
    {
        ThreadPool.GetMaxThreads(out var max, out _);
        ThreadPool.GetAvailableThreads(out var available, out _);
        return max - available;
    }

    private static void Grow()
    {
        lock (Changing)
        {
            ThreadPool.GetMinThreads(out var minimum, out var completionPorts);
            ThreadPool.GetMaxThreads(out var maximum, out _);
            var busy = CountBusy();
            var wanted = Math.Min(2 * busy, Math.Min(maximum, MaxThreads));
            if (busy < minimum || wanted <= minimum || !ThreadPool.SetMinThreads(wanted, completionPorts)) return;

            _minimum = (_minimum?.Before ?? minimum, wanted);
        }
    }

    private static void Restore()
    {
        lock (Changing)
        {
            if (_minimum is not var (before, raised) || CountBusy() > before / 2) return;

            // The application may have set its own minimum meanwhile.
            ThreadPool.GetMinThreads(out var minimum, out var completionPorts);
            if (minimum == raised) ThreadPool.SetMinThreads(before, completionPorts);
            _minimum = null;
        }
    }
}
