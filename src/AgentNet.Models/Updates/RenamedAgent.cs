using Microsoft.Agents.AI;

namespace AgentNet.Models.Updates;

/// <summary>An agent that had other names in earlier versions of its program.</summary>
internal sealed class RenamedAgent(AIAgent agent, string[] formerNames) : DelegatingAIAgent(agent)
{
    private string[] Names => [.. formerNames, .. FormerNamesOf(InnerAgent)];

    public static string[] FormerNamesOf(AIAgent agent) => agent.GetService<RenamedAgent>()?.Names ?? [];
}
