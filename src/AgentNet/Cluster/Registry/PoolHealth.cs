using AgentNet.Messages;

namespace AgentNet.Registry;

internal static class PoolHealth
{
    /// <summary>Returns "3 of 4 healthy". A draining agent is healthy, and one that is paused or has not started is not.</summary>
    /// <param name="size">The wanted number of agents. Workers have none, and a shrinking pool still has more.</param>
    public static string Describe(IEnumerable<AgentStatus> agents, int size)
    {
        var present = agents.Where(status => status != AgentStatus.Removed).ToList();
        return $"{present.Count(status => status is AgentStatus.Active or AgentStatus.Maintenance)} of {Math.Max(size, present.Count)} healthy";
    }
}
