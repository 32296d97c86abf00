using AgentNet.Messages;

namespace AgentNet;

/// <summary>The limits of a task together with all its sub-tasks. A limit that is not set, or is 0, does not apply.</summary>
public sealed record BudgetLimits
{
    /// <summary>The maximum number of tokens of language models.</summary>
    public long? Tokens { get; init; }

    /// <summary>The maximum cost of language models, in the currency of their prices.</summary>
    public double? Cost { get; init; }

    /// <summary>The maximum time since the submission, without the time that users take to answer.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The maximum number of levels of sub-tasks.</summary>
    public int? Depth { get; init; }

    /// <summary>Whether to ask a user for more when the budget is used up. Otherwise the task ends with what it has.</summary>
    public bool AskPerson { get; init; }

    internal Budget ToMessage() =>
        new() { Tokens = Tokens ?? 0, Cost = Cost ?? 0, Time = Duration.ToMilliseconds(Time) ?? 0, Depth = Depth ?? 0, AsksPerson = AskPerson };
}
