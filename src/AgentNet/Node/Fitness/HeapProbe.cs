using System.Diagnostics;

namespace AgentNet.Node.Fitness;

/// <summary>Finds a heap that stays nearly full after a full garbage collection.</summary>
internal sealed class HeapProbe
{
    private const double MaxShare = 0.85;

    // A node that gets no work allocates little, and would not notice that its memory is free again.
    private static readonly TimeSpan CollectInterval = TimeSpan.FromSeconds(10);

    private readonly Stopwatch _sinceCollection = Stopwatch.StartNew();
    private long _lastCollection;

    public string? FindProblem()
    {
        var full = new[] { GCKind.FullBlocking, GCKind.Background }.Select(GC.GetGCMemoryInfo).MaxBy(collection => collection.Index);
        if (full.Index != _lastCollection) _sinceCollection.Restart();
        _lastCollection = full.Index;

        var used = full.HeapSizeBytes - full.FragmentedBytes;
        if (used <= MaxShare * full.TotalAvailableMemoryBytes) return null;

        if (_sinceCollection.Elapsed > CollectInterval) GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        return $"Its heap has {used >> 20:N0} of {full.TotalAvailableMemoryBytes >> 20:N0} MB in use.";
    }
}
