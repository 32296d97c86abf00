using AgentNet.People;

namespace AgentNet.Agents.Contexts.CallRules;

/// <param name="ReportsOnly">Whether its verdict only goes to the audit log.</param>
/// <param name="Agent">The only agent to whose calls it applies, or null.</param>
internal sealed record CallRule(Func<PendingCall, Task<CallVerdict>> DecideAsync, bool ReportsOnly, string? Agent = null)
{
    /// <summary>The tools that the code has named for this rule.</summary>
    public RuleName[] Names { get; init; } = [];

    /// <param name="name">The name of a tool, or its beginning and *.</param>
    public static bool Matches(string name, string tool) => name.EndsWith('*') ? tool.StartsWith(name[..^1], StringComparison.Ordinal) : name == tool;

    /// <summary>Asks about a call of one of these tools if its work has read something untrusted.</summary>
    public static CallVerdict AskAfterUntrusted(PendingCall call, Addressee? to, string[] tools) =>
        call.Untrusted.Count > 0 && Array.Exists(tools, name => new RuleName(name, IsLenient: true).Matches(call.Tool))
            ? CallVerdict.Ask(to, $"This work has read untrusted content from {string.Join(", ", call.Untrusted)}.")
            : CallVerdict.Allow;

    /// <summary>Removes case, separators and a plural, so that "Refunds" does not leave "refund" unguarded.</summary>
    public static string Simplify(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant().TrimEnd('S');
}
