namespace AgentNet.Messages;

/// <summary>The times in which an attempt waits, which may not count towards its timeout.</summary>
public sealed partial class Attempt
{
    internal long SubTaskTimeUntil(long now) => SubTaskTime + TimeSince(SubTasksSince, now);

    internal long NoPlaceTimeUntil(long now) => NoPlaceTime + TimeSince(NoPlaceSince, now);

    /// <summary>Does nothing if the task has sub-tasks already.</summary>
    internal void BeginSubTasks(long now)
    {
        if (SubTasksSince == 0) SubTasksSince = Math.Max(now, AssignedAt);
    }

    internal void EndSubTasks(long now) => (SubTaskTime, SubTasksSince) = (SubTaskTimeUntil(now), 0);

    internal void EndWaitForPlace(long now) => (NoPlaceTime, NoPlaceSince) = (NoPlaceTimeUntil(now), 0);

    private static long TimeSince(long since, long now) => since == 0 ? 0 : Math.Max(0, now - since);
}
