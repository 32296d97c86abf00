using System.Collections.Concurrent;
using AgentNet.Common;
using AgentNet.Registry;

namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>
/// Keeps the names in rules that have matched no tool so far. Such a rule guards nothing. Functions may be created for each
/// task, and capabilities may join later, so this goes on after the start.
/// </summary>
internal sealed class RuleNameCheck(
    IEnumerable<CallRule> rules, IEnumerable<OptionalTools> optional, AgentRegistry registry, AgentNetOptions options, ILogger<RuleNameCheck> logger)
{
    // The value says whether the log has suggested another name.
    private readonly ConcurrentDictionary<RuleName, bool> _unseen =
        new(rules.SelectMany(rule => rule.Names).Where(name => name.Text != "*").Distinct().Select(name => KeyValuePair.Create(name, false)));

    /// <summary>The capabilities of others. During an update, the registry also has those of this program's earlier version.</summary>
    public IEnumerable<string> OtherCapabilities =>
        registry.View.Agents.Where(agent => agent.IsWorker || agent.Service != options.Service).SelectMany(agent => agent.Capabilities).Distinct();

    /// <summary>Whether a tool may be the one that a rule was meant for.</summary>
    public static bool Resembles(string name, string tool)
    {
        var (one, other) = (CallRule.Simplify(name), CallRule.Simplify(tool));
        return NearestName.IsNear(one, other) || one.Contains(other, StringComparison.Ordinal) || other.Contains(one, StringComparison.Ordinal);
    }

    public bool IsOptional(string name) => optional.Any(tools => Array.Exists(tools.Names, pattern => CallRule.Matches(pattern, name)));

    /// <summary>Returns the names that match neither a noted tool nor a capability that another program offers now.</summary>
    /// <param name="countsOthers">False if only the noted tools count.</param>
    public List<string> FindUnmatched(bool countsOthers = true)
    {
        List<string> others = _unseen.IsEmpty || !countsOthers ? [] : [.. OtherCapabilities];
        return [.. _unseen.Keys.Where(name => !others.Exists(name.Matches)).Select(name => name.Text).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Notes tools that exist. A rule that names one of them is not misspelt.</summary>
    public void NoteTools(IEnumerable<string> tools)
    {
        if (_unseen.IsEmpty) return;

        foreach (var (name, _) in _unseen)
            if (tools.Any(name.Matches)) _unseen.TryRemove(name, out _);
    }

    /// <summary>Warns once for each name that resembles the called tool, and is no known function or capability.</summary>
    public void Check(string tool)
    {
        if (_unseen.IsEmpty) return;

        var near = _unseen.Keys.Where(name => !name.Text.EndsWith('*') && Resembles(name.Text, tool)
            && !registry.View.Offering(name.Text).Any() && _unseen.TryUpdate(name, true, false));
        foreach (var name in near.Select(name => name.Text).Distinct())
            logger.LogWarning("A call rule names the tool '{Name}', which this node has not seen. Did you mean '{Tool}'?", name, tool);
    }
}
