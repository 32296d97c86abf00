namespace AgentNet.Messages;

public sealed partial class TaskInfo
{
    /// <summary>Whether the task sleeps until its program is updated or an operator lets it go on. Its <see cref="Problem"/> says why.</summary>
    public bool IsHeld => AsleepSince > 0 && Problem?.Code == Problem.Held;

    /// <summary>Whether the task undoes its work, or waits until its sub-tasks have. Its end is decided, and follows afterwards.</summary>
    public bool IsUndoing => Undo?.Ending is not null;

    /// <summary>The labels of the request, and those that a sub-task has inherited, each as "name=value".</summary>
    public IReadOnlyList<string> Labels => InheritedLabels.Count == 0 ? Request.Labels : [.. Request.Labels, .. InheritedLabels];

    /// <summary>The total time that the task has slept or waited for answers of people, in milliseconds. It does not count towards timeouts and budgets.</summary>
    public long WaitedForPersonUntil(long now)
    {
        // Earlier versions set only the second one.
        var since = PausedSince > 0 ? PausedSince : AsksPersonSince;
        return WaitedForPerson + (since == 0 ? 0 : now - since);
    }

    /// <summary>Whether this only tells the store that the coordinator has the task in memory, and for which signals it waits.</summary>
    internal bool IsInMemory => State == TaskState.Assigned;

    /// <summary>The tasks outside of its own tree that must stay in the store while this task may run again.</summary>
    internal IEnumerable<string> NeededTasks => Request.Dependencies.Concat(Request.RetryOf);

    internal bool HasNeededTasks => Request.Dependencies.Count > 0 || Request.RetryOf.Count > 0;

    internal TaskEnded ToEnded() => new() { State = State, Result = Result, Problem = Problem, AgentId = Attempts.LastOrDefault()?.AgentId ?? "" };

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
        }
    }
}
