using System.ComponentModel;
using System.Text.Json.Serialization;

namespace AgentNet;

/// <summary>The limits of a task together with all its sub-tasks. A limit that is not set, or is 0, does not apply.</summary>
public sealed record RemoteBudget
{
    private const long MaxMilliseconds = long.MaxValue / TimeSpan.TicksPerMillisecond - 1;

    /// <summary>The maximum number of tokens of language models.</summary>
    public long? Tokens { get; init; }

    /// <summary>The maximum cost of language models, in the currency of their prices.</summary>
    public double? Cost { get; init; }

    /// <summary>The maximum time since the submission, without the time that users take to answer.</summary>
    [JsonIgnore]
    public TimeSpan? Time
    {
        get => TimeMs is { } time ? TimeSpan.FromMilliseconds(Math.Min(time, MaxMilliseconds)) : null;
        init => TimeMs = Duration.ToMilliseconds(value);
    }

    /// <summary><see cref="Time"/> as the API has it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long? TimeMs { get; init; }

    /// <summary>The maximum number of levels of sub-tasks.</summary>
    public int? Depth { get; init; }

    /// <summary>Whether to ask a user for more when the budget is used up. Otherwise the task ends with what it has.</summary>
    public bool AskPerson { get; init; }
}
