using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Tasks;

/// <summary>The limits of a task together with all its sub-tasks. Without a value there is no limit.</summary>
/// <param name="Tokens">The maximum number of tokens of language models.</param>
/// <param name="Cost">The maximum cost of language models, in the currency of their prices.</param>
/// <param name="TimeMs">The maximum time in milliseconds since the submission, without the time that people take to answer.</param>
/// <param name="Depth">The maximum number of levels of sub-tasks.</param>
/// <param name="AskPerson">Whether to ask a person for more when the budget is used up. Otherwise the task ends with what it has.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BudgetBody(long? Tokens = null, double? Cost = null, long? TimeMs = null, int? Depth = null, bool AskPerson = false)
{
    public static BudgetBody? Of(Budget? budget) => budget is null
        ? null
        : new(OrNull(budget.Tokens), double.IsFinite(budget.Cost) ? OrNull(budget.Cost) : null, OrNull(budget.Time), OrNull(budget.Depth), budget.AsksPerson);

    public Budget ToMessage() => new() { Tokens = Tokens ?? 0, Cost = Cost ?? 0, Time = TimeMs ?? 0, Depth = Depth ?? 0, AsksPerson = AskPerson };

    private static T? OrNull<T>(T limit)
        where T : struct => limit.Equals(default(T)) ? null : limit;
}
