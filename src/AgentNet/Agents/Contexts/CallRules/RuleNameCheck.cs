using System.Collections.Concurrent;
using AgentNet.Common;
using AgentNet.Registry;

namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>
/// Warns when a rule misses a call because it has a wrong name for the tool. That cannot be checked at the start: functions may be created for each task,
/// and capabilities may join later.
/// </summary>
internal sealed class RuleNameCheck(IEnumerable<CallRule> rules, AgentRegistry registry, ILogger<RuleNameCheck> logger)
{
    // The names in rules that no function has had so far.
    private readonly ConcurrentDictionary<string, bool> _unseen =
        new(rules.SelectMany(rule => rule.Tools).Where(name => !name.EndsWith('*')).Distinct().Select(name => KeyValuePair.Create(name, true)));

    /// <summary>Notes the functions of a model. A rule that names one of them is not misspelt.</summary>
    public void NoteFunctions(IEnumerable<string> names)
    {
        if (_unseen.IsEmpty) return;

        foreach (var name in names) _unseen.TryRemove(name, out _);
    }

    /// <summary>Warns once for each name that resembles the called tool, and is no known function or capability.</summary>
    public void Check(string tool)
    {
        foreach (var (name, _) in _unseen)
        {
            if (name != tool && !Resembles(name, tool)) continue;
            if (!_unseen.TryRemove(name, out _) || name == tool || registry.View.Offering(name).Any()) continue;

            logger.LogWarning("A call rule names the tool '{Name}', which this node has not seen. Did you mean '{Tool}'?", name, tool);
        }
    }

    private static bool Resembles(string name, string tool)
    {
        var (one, other) = (CallRule.Simplify(name), CallRule.Simplify(tool));
        return NearestName.IsNear(one, other) || one.Contains(other, StringComparison.Ordinal) || other.Contains(one, StringComparison.Ordinal);
    }
}
