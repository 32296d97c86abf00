namespace AgentNet.Agents;

/// <summary>The ids of agents: "greeter-1" is the first agent of its pool, and "greeter@alice" is Alice's thread with the greeter.</summary>
public static class AgentId
{
    public static bool IsConversation(string id) => id.Contains('@');

    /// <summary>Returns the name of the pool: "greeter" for both "greeter-1" and "greeter@alice".</summary>
    public static string PoolOf(string id) => id[..Math.Max(0, IsConversation(id) ? id.IndexOf('@') : id.LastIndexOf('-'))];

    /// <summary>Returns 3 for "greeter-3", and 0 for an id without a number.</summary>
    internal static int NumberOf(string id) => int.TryParse(id.AsSpan(id.LastIndexOf('-') + 1), out var number) ? number : 0;
}
