using AgentNet.Tasks;

using AgentNet.Sealing;

namespace AgentNet.Messages;

public sealed partial class TaskInfo
{
    /// <summary>Whether the task sleeps until its program is updated or an operator lets it go on. Its <see cref="Problem"/> says why.</summary>
    public bool IsHeld => AsleepSince > 0 && Problem?.Code == Problem.Held;

    /// <summary>Whether the task undoes its work, or waits until its sub-tasks have. Its end is decided, and follows afterwards.</summary>
    public bool IsUndoing => Undo?.Ending is not null;

    /// <summary>The labels of the request, and those that a sub-task has inherited, each as "name=value".</summary>
    public IReadOnlyList<string> Labels => InheritedLabels.Count == 0 ? Request.Labels : [.. Request.Labels, .. InheritedLabels];

    /// <summary>The total time that the task has slept or waited for answers of users, in milliseconds. It does not count towards timeouts and budgets.</summary>
    public long WaitedForPersonUntil(long now)
    {
        // Earlier versions set only the second one.
        var since = PausedSince > 0 ? PausedSince : AsksPersonSince;
        return WaitedForPerson + (since == 0 ? 0 : now - since);
    }

    /// <summary>Whether the open task waits for a user, a time, a signal or other tasks, and not for an agent.</summary>
    internal bool IsWaiting =>
        State == TaskState.Waiting || AsleepSince > 0 || PausedSince > 0 || AsksPersonSince > 0 || Request.Capability == OpenTask.QuestionCapability;

    /// <summary>Whether the timeout of the running attempt stands still.</summary>
    internal bool IsTimeoutStopped =>
        PausedSince > 0 || AsksPersonSince > 0 || WaitsForPlace || (Request.Timeout == 0 && Attempts is [.., { EndedAt: 0, SubTasksSince: > 0 }]);

    internal bool WaitsForPlace => Attempts is [.., { EndedAt: 0, NoPlaceSince: > 0 }];

    /// <summary>When the coordinator needs a task again that only the store has, or 0 if it has ended. A question ends at its deadline.</summary>
    internal long WakeTime => AsleepSince > 0 ? RetryAt
        : this is not { State: TaskState.Pending, Request.Capability: OpenTask.QuestionCapability } ? 0
        : Request.Deadline > 0 ? Request.Deadline : TaskRequestRules.LastTime;

    /// <summary>
    /// Returns the milliseconds of the newest attempt that do not count towards its timeout. The default timeout guards against code that hangs, so it
    /// stands still while sub-tasks run: they have their own.
    /// </summary>
    internal long UncountedTimeUntil(long now)
    {
        if (Attempts is not [.., var attempt]) return 0;

        // A running task is paused only by its sub-tasks, so the longer time includes the other. Earlier versions count only the pauses.
        var paused = WaitedForPersonUntil(now) - attempt.WaitedBefore;
        return Math.Max(paused, Request.Timeout == 0 ? attempt.SubTaskTimeUntil(now) : 0) + attempt.NoPlaceTimeUntil(now);
    }

    /// <summary>The person of the task, or else the one whose request has led to it. Empty if there is none.</summary>
    internal string Owner => Request.Person == "" && Origin is not null ? Origin.Person : Request.Person;

    internal bool IsHiddenFromPerson => Request.IsHiddenFromPerson || Origin is { IsHidden: true };

    /// <summary>Whether this only tells the store that the coordinator has the task in memory, and for which signals it waits.</summary>
    internal bool IsInMemory => State == TaskState.Assigned;

    /// <summary>The tasks outside of its own tree that must stay in the store while this task may run again.</summary>
    internal IEnumerable<string> NeededTasks => Request.Dependencies.Concat(Request.RetryOf);

    internal bool HasNeededTasks => Request.Dependencies.Count > 0 || Request.RetryOf.Count > 0;

    /// <summary>Reads a task from the store, and decrypts its texts.</summary>
    internal static TaskInfo Read(byte[] stored) => TextSeal.Open(Parser.ParseFrom(stored));

    internal TaskEnded ToEnded() => new()
    {
        State = State, Result = Result, Problem = Problem, AgentId = Attempts.LastOrDefault()?.AgentId ?? "", ParentWaits = ParentWaits,
        Untrusted = Untrusted,
    };

    internal TaskInfo ToInMemory() => new()
    {
        Request = new TaskRequest { Id = Request.Id }, Number = Number, State = TaskState.Assigned, AwaitedSignals = { AwaitedSignals },
    };

    /// <summary>Moves all times after the clock was set, by this number of milliseconds.</summary>
    internal void MoveTimes(long by)
    {
        SubmittedAt += by;
        if (RetryAt > 0 && AsleepSince == 0) RetryAt += by;
        if (AsksPersonSince > 0) AsksPersonSince += by;
        if (AsleepSince > 0) AsleepSince += by;
        if (PausedSince > 0) PausedSince += by;
        foreach (var attempt in Attempts)
        {
            attempt.AssignedAt += by;
            if (attempt.StartedAt > 0) attempt.StartedAt += by;
            if (attempt.EndedAt > 0) attempt.EndedAt += by;
            if (attempt.AwaySince > 0) attempt.AwaySince += by;
            if (attempt.SubTasksSince > 0) attempt.SubTasksSince += by;
            if (attempt.NoPlaceSince > 0) attempt.NoPlaceSince += by;
        }
    }
}
