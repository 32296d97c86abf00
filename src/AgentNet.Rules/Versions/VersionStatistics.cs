using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Versions;

/// <summary>Counts tasks by their versions. Only events change the counts, so a replay of the journal gives the same ones.</summary>
internal sealed class VersionStatistics
{
    // All rows must fit one frame.
    private const int MaxRows = 5000;
    private const int VersionsToRemember = 5;

    private readonly Dictionary<(string Capability, string Version), VersionWork> _work = [];
    private readonly SortedDictionary<string, long> _storedSleepers = new(StringComparer.Ordinal);

    /// <summary>The rows of each capability, the most recently used first.</summary>
    public IEnumerable<VersionWork> Work => _work.Values
        .OrderBy(work => work.Capability, StringComparer.Ordinal).ThenByDescending(work => work.LastAt).ThenBy(work => work.Version, StringComparer.Ordinal);

    /// <summary>The number of kept tasks that sleep in the store, for each version that has any.</summary>
    public IEnumerable<(ProgramVersion Version, long Count)> StoredSleepers => _storedSleepers.Select(entry => (ProgramVersion.Parse(entry.Key), entry.Value));

    /// <summary>Counts an attempt that has just ended, with its task if that has ended too.</summary>
    public void Count(TaskInfo task, Attempt attempt)
    {
        if (attempt.Version == "" || attempt.Outcome is TaskState.Pending or TaskState.Cancelled) return;

        var work = _work.GetValueOrDefault((task.Request.Capability, attempt.Version)) ?? Add(task.Request.Capability, attempt.Version);
        work.LastAt = attempt.EndedAt;
        if (task.EndedAt == 0)
        {
            work.Retried++;
            return;
        }

        if (task.State == TaskState.Completed) work.Completed++;
        else work.Failed++;
        if (attempt.StartedAt > 0) work.RunTime += attempt.EndedAt - attempt.StartedAt;
        work.Tokens += task.Usage?.Tokens ?? 0;
        work.Cost += task.Usage?.Cost ?? 0;
    }

    public void CountStoredSleeper(TaskInfo task, int change)
    {
        if (ProgramVersion.Keeping(task)?.ToString() is not { } version) return;

        var count = _storedSleepers.GetValueOrDefault(version) + change;
        if (count > 0) _storedSleepers[version] = count;
        else _storedSleepers.Remove(version);
    }

    public ByteString Save() => new VersionCounts { Work = { Work }, StoredSleepers = { _storedSleepers } }.ToByteString();

    public void Restore(ByteString saved)
    {
        var counts = VersionCounts.Parser.ParseFrom(saved);
        foreach (var work in counts.Work) _work.Add((work.Capability, work.Version), work);
        foreach (var (version, count) in counts.StoredSleepers) _storedSleepers.Add(version, count);
    }

    private VersionWork Add(string capability, string version)
    {
        var rivals = _work.Values.Where(work => work.Capability == capability).ToList();
        var replaceable = rivals.Count >= VersionsToRemember ? rivals : _work.Count >= MaxRows ? [.. _work.Values] : [];
        if (replaceable.MinBy(work => (work.LastAt, work.Capability, work.Version)) is { } oldest) _work.Remove((oldest.Capability, oldest.Version));
        return _work[(capability, version)] = new VersionWork { Capability = capability, Version = version };
    }
}
