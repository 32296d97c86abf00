using AgentNet.AI.Requests.Tools;
using AgentNet.Models.Updates;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Names what a function or a member of a team was called before an update. See docs/ai/updates.md.</summary>
public static class FormerNames
{
    /// <summary>Lets the calls that still wait under a former name run with this function. Models and rules see only its present name.</summary>
    /// <exception cref="ArgumentException">There is no name, or one is empty.</exception>
    public static AIFunction FormerlyNamed(this AIFunction function, params string[] names) => new RenamedFunction(function, Check(names));

    /// <summary>Lets a member of a team continue the threads and the open answers that it had under a former name.</summary>
    /// <exception cref="ArgumentException">There is no name, or one is empty.</exception>
    public static AIAgent FormerlyNamed(this AIAgent agent, params string[] names) => new RenamedAgent(agent, Check(names));

    private static string[] Check(string[] names)
    {
        ArgumentNullException.ThrowIfNull(names);
        return names.Length > 0 && !names.Any(string.IsNullOrWhiteSpace)
            ? [.. names]
            : throw new ArgumentException("Give at least one former name, and no empty one: FormerlyNamed(\"place_order\").", nameof(names));
    }
}
