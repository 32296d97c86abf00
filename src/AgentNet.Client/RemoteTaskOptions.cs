namespace AgentNet;

/// <summary>The options of a task. Those that are not set have the defaults of the cluster.</summary>
public sealed class RemoteTaskOptions
{
    /// <summary>The id of the task. A request with the same id and content is the same task, also from another program; without it each call is a new task.</summary>
    public string? Id { get; init; }

    /// <summary>The agent to use: a single one such as writer-1, any of a pool such as writer, or a thread such as writer@alice.</summary>
    public string? Agent { get; init; }

    /// <summary>The user to whom the task belongs, with its sub-tasks and its thread.</summary>
    public string? Person { get; init; }

    /// <summary>A title to display.</summary>
    public string? Name { get; init; }

    /// <summary>Tags that the agent must have.</summary>
    public IReadOnlyList<string>? Tags { get; init; }

    /// <summary>The versions that the agent may have, such as "&gt;=1.2.0 &lt;2.0.0".</summary>
    public string? VersionRange { get; init; }

    /// <summary>The resources that the task needs on its node, such as gpu=1 or memory=4Gi.</summary>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>The only region in which the task and its sub-tasks may run.</summary>
    public string? Region { get; init; }

    /// <summary>The strategy that chooses the agent, such as round-robin. The default is that of the capability.</summary>
    public string? Strategy { get; init; }

    /// <summary>The priority from 0 to 10. Tasks with a higher one come first.</summary>
    public int? Priority { get; init; }

    /// <summary>The task does not start before this time.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>The task fails if it has not started by this time.</summary>
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>How long one attempt may take.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>How often the task is retried after a failure.</summary>
    public int? MaxRetries { get; init; }

    /// <summary>The delay before the first retry. It doubles with each further one.</summary>
    public TimeSpan? RetryDelay { get; init; }

    /// <summary>The longest delay before a retry.</summary>
    public TimeSpan? MaxRetryDelay { get; init; }

    /// <summary>The limits of the task together with all its sub-tasks.</summary>
    public RemoteBudget? Budget { get; init; }

    /// <summary>Ids of tasks that must be completed before this one begins.</summary>
    public IReadOnlyList<string>? Dependencies { get; init; }

    /// <summary>What happens when one of the dependencies does not complete. By default, this task fails too.</summary>
    public RemoteDependencyPolicy? OnDependencyFailure { get; init; }

    /// <summary>Labels by which tasks can be found later, such as customer=42.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>All capabilities that agents may use for the task and its sub-tasks, such as search.query. An empty list allows none.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>Whether the input is taken as it is, so that {"$from":"ID"} is data and not the result of another task.</summary>
    public bool LiteralInput { get; init; }
}
