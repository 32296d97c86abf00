namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>The name of a tool in a rule, or its beginning and *.</summary>
/// <param name="IsLenient">Whether case, separators and a plural do not count.</param>
internal readonly record struct RuleName(string Text, bool IsLenient = false)
{
    public bool Matches(string tool) => CallRule.Matches(Text, tool) || (IsLenient && CallRule.Simplify(Text) == CallRule.Simplify(tool));
}
