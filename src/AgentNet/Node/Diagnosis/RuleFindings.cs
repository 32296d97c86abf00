using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Diagnosis;

namespace AgentNet.Node.Diagnosis;

/// <summary>Reports the call rules of this node that match no tool.</summary>
internal sealed class RuleFindings(RuleNameCheck names, RuleStartCheck start)
{
    public IEnumerable<Finding> FindAll() => start.HasRun ? names.FindUnmatched().Select(Describe) : [];

    private Finding Describe(string name)
    {
        if (!names.IsOptional(name)) return Create(FindingLevel.Warning, start.Advise(name));

        // The tools of a connection have its name before a dot. If it offers others, this one is not merely late.
        var connection = name[..(name.IndexOf('.') + 1)];
        var near = names.OtherCapabilities.Where(other => RuleNameCheck.Resembles(name, other)
            || (connection != "" && other.StartsWith(connection, StringComparison.Ordinal))).Order(StringComparer.Ordinal).Take(5).ToList();
        return near is []
            ? Create(FindingLevel.Hint, "The tool is optional, and this node has not seen it so far.")
            : Create(FindingLevel.Warning, $"The tool is optional, but may have been renamed. The cluster offers {string.Join(", ", near)}.");

        Finding Create(FindingLevel level, string detail) => new("rule-unmatched", "code", level, name, RuleStartCheck.Describe(name), detail);
    }
}
