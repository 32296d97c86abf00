using System.Diagnostics;

namespace AgentNet.Messages;

/// <summary>
/// Says that the store had no task with an id a moment ago. That spares a submission its own query, since the coordinator knows the tasks that have
/// ended since.
/// </summary>
internal sealed class FreeId(string id)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMilliseconds(500);

    private readonly long _createdAt = Stopwatch.GetTimestamp();

    public bool Covers(string taskId) => taskId == id && Stopwatch.GetElapsedTime(_createdAt) < Lifetime;
}
