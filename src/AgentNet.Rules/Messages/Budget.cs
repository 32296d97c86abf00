using System.Globalization;

namespace AgentNet.Messages;

public sealed partial class Budget
{
    private const double SmallestCost = 1e-9;

    /// <summary>Multiplies all limits except the depth.</summary>
    public Budget Times(int factor) => new(this) { Tokens = Tokens * factor, Cost = Cost * factor, Time = Time * factor };

    /// <summary>Returns the lower limits of tokens and money, and the rest of the first budget. No person can extend what belongs to another task.</summary>
    internal static Budget? Narrow(Budget? own, Budget? inherited) => inherited is null ? own : new Budget(own ?? new Budget())
    {
        Tokens = own is { Tokens: > 0 } && (inherited.Tokens == 0 || own.Tokens < inherited.Tokens) ? own.Tokens : inherited.Tokens,
        Cost = own is { Cost: > 0 } && (inherited.Cost == 0 || own.Cost < inherited.Cost) ? own.Cost : inherited.Cost,
        AsksPerson = false,
    };

    /// <summary>Returns the tokens and money that are left, or null if neither is limited. A limit never becomes 0, which would mean none.</summary>
    internal Budget? Subtract(Usage? used) => Tokens == 0 && Cost == 0 ? null : new Budget
    {
        Tokens = Tokens == 0 ? 0 : Math.Max(1, Tokens - (used?.Tokens ?? 0)),
        Cost = Cost == 0 ? 0 : Math.Max(SmallestCost, Cost - (used?.Cost ?? 0)),
    };

    /// <summary>Describes the limits in words, such as "20,000 tokens and 0:10:00".</summary>
    public string Describe()
    {
        string?[] limits =
        [
            Tokens > 0 ? string.Create(CultureInfo.InvariantCulture, $"{Tokens:N0} tokens") : null,
            Cost > 0 ? string.Create(CultureInfo.InvariantCulture, $"a cost of {Cost:0.00##}") : null,
            Time > 0 ? $"{TimeSpan.FromMilliseconds(Time):g}" : null,
        ];
        return string.Join(" and ", limits.OfType<string>());
    }
}
