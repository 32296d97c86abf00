using System.CommandLine;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>The option --budget.</summary>
internal static partial class BudgetOption
{
    public static Option<string[]> Create(string purpose) => new("--budget")
    {
        HelpName = "LIMIT",
        Description = $"{purpose}: tokens=20000, cost=0.5, minutes=10, depth=2; may be repeated. With ask-person a user is asked for more",
    };

    public static BudgetBody? Read(string[]? limits) => limits is null or [] ? null : limits
        .SelectMany(limit => Separator().Split(limit))
        .Aggregate(new BudgetBody(), (budget, limit) => (limit.Split('='), JsonInput.ReadValue(limit[(limit.IndexOf('=') + 1)..])) switch
        {
            (["ask-person"], _) => budget with { AskPerson = true },
            (["tokens", _], JsonValue value) when value.TryGetValue<long>(out var tokens) => budget with { Tokens = tokens },
            (["depth", _], JsonValue value) when value.TryGetValue<int>(out var depth) => budget with { Depth = depth },
            (["cost", _], JsonValue value) when value.TryGetValue<double>(out var cost) => budget with { Cost = cost },
            (["minutes", _], JsonValue value) when value.TryGetValue<double>(out var minutes) => budget with { TimeMs = (long)(minutes * 60_000) },
            _ => throw new AgentNetException(
                "invalid-input", $"'{limit}' is not a limit. Write one like tokens=20000, cost=0.5, minutes=10, depth=2 or ask-person."),
        });

    // A comma before a digit belongs to a number such as 0,5 or 20,000, which the error should show whole.
    [GeneratedRegex(@",(?!\d)")]
    private static partial Regex Separator();
}
