using System.ComponentModel.DataAnnotations;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>The limits for a task and all its sub-tasks. A value that is not set is not limited.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BudgetOptions
{
    /// <summary>The maximum number of tokens of language models.</summary>
    [Range(1, long.MaxValue)]
    public long? Tokens { get; set; }

    /// <summary>The maximum cost, in the currency of the models' prices.</summary>
    public double? Cost { get; set; }

    /// <summary>The maximum time since the submission, without the time that users need for answers.</summary>
    public TimeSpan? Time { get; set; }

    /// <summary>The maximum depth of sub-tasks.</summary>
    [Range(1, int.MaxValue)]
    public int? Depth { get; set; }

    /// <summary>Whether to ask a user for more when the budget is used up. Otherwise the task ends with what it has.</summary>
    public bool AskPerson { get; set; }

    internal Budget ToMessage() => new()
    {
        Tokens = Tokens ?? 0,
        Cost = Cost ?? 0,
        Time = (long)(Time?.TotalMilliseconds ?? 0),
        Depth = Depth ?? 0,
        AsksPerson = AskPerson,
    };
}
