using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Tasks;

/// <summary>A request to submit a task. Values that are left out have the defaults of the network.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TaskBody(
    string Capability, RawJson? Input = null, string? Id = null, string? Name = null, string? Agent = null,
    int? Priority = null, IReadOnlyList<string>? Dependencies = null, DependencyPolicy? OnDependencyFailure = null,
    long? TimeoutMs = null, int? MaxRetries = null, long? RetryBaseMs = null, long? RetryCapMs = null,
    RequirementsBody? Requirements = null, IReadOnlyDictionary<string, string>? Labels = null, BudgetBody? Budget = null)
{
    /// <summary>The strategy that chooses the agent, such as round-robin. The default is that of the capability.</summary>
    public string? Strategy { get; init; }

    /// <summary>The person to whom the task belongs.</summary>
    public string? Person { get; init; }

    /// <summary>All that agents may use for the task and its sub-tasks: names of capabilities, or of an agent's own functions. An empty list allows nothing.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>The task does not start before this time. A time in the past starts it at once.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>The resources that the task needs on its node, such as gpu=1 or memory=4Gi.</summary>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>The only region in which the task and its sub-tasks may run.</summary>
    public string? Region { get; init; }

    /// <summary>Whether the input is taken as it is, so that {"$from":"ID"} is data and not the result of another task.</summary>
    public bool? LiteralInput { get; init; }

    /// <summary>Refuses the fields that decide how the network works on a task, and labels, which agents may trust.</summary>
    internal TaskBody CheckForPerson()
    {
        var harmless = new TaskBody(Capability, Input, Id, Name, Agent, Dependencies: Dependencies, OnDependencyFailure: OnDependencyFailure)
        {
            Person = Person, Only = Only, LiteralInput = LiteralInput, Budget = Budget is null ? null : Budget with { Depth = null, AskPerson = false },
        };
        return this == harmless ? this : throw new AgentNetException(
            "not-allowed",
            "A user can set only capability, input, id, name, agent, dependencies, onDependencyFailure, only, literalInput, "
            + "and tokens, cost and timeMs of the budget. Leave out the other fields.");
    }

    public TaskRequest ToRequest(string id)
    {
        var request = new TaskRequest
        {
            Id = Id ?? id,
            Name = Name ?? "",
            Person = Person ?? "",
            Capability = Capability ?? "",
            Input = Input is null ? null : PayloadStore.ToInline(Input.Utf8),
            Agent = Agent ?? Requirements?.AgentId ?? Requirements?.AgentName ?? "",
            Dependencies = { Dependencies ?? [] },
            OnFailedDependency = OnDependencyFailure ?? DependencyPolicy.Fail,
            Timeout = TimeoutMs ?? 0,
            RetryDelay = RetryBaseMs ?? 0,
            MaxRetryDelay = RetryCapMs ?? 0,
            Tags = { Requirements?.Tags ?? [] },
            Budget = Budget?.ToMessage(),
            Strategy = Strategy ?? "",
            Only = CapabilityList.Of(Only),
            VersionRange = Requirements?.VersionRange ?? "",
            Needs = { Needs ?? [] },
            Region = Region ?? "",
            StartAt = StartAt.ToMilliseconds(),
            Deadline = Requirements?.Deadline?.ToUnixTimeMilliseconds() ?? 0,
            Labels = { (Labels ?? new Dictionary<string, string>()).Select(label => $"{label.Key}={label.Value}") },
        };
        if (Priority is { } priority) request.Priority = priority;
        if (MaxRetries is { } retries) request.MaxRetries = retries;
        if (LiteralInput == true) request.UsesResults = false;
        return request;
    }
}

/// <summary>The requirements that an agent must meet to get a task. All of them must be met.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RequirementsBody(
    IReadOnlyList<string>? Tags = null, string? VersionRange = null, string? AgentId = null, string? AgentName = null, DateTimeOffset? Deadline = null);
