namespace AgentNet;

/// <summary>The options of <c>MapAgentInbox</c>.</summary>
public sealed class AgentInboxOptions
{
    private const int MostExchanges = 20;

    /// <summary>How many exchanges of the requester's thread an approver sees, up to the one that asks. With 0, the thread stays private.</summary>
    public int MaxExchanges { get; set; } = 3;

    /// <summary>
    /// Whether approvers see all arguments of the call that waits. By default they do, unless this application maps a chat with that agent whose
    /// <see cref="AgentChatOptions.ShowToolCalls"/> is false.
    /// </summary>
    public bool? ShowArguments { get; set; }

    /// <summary>Returns the name to show for the id of a user, in the approver's request. Without a name, approvers see the id.</summary>
    public Func<string, HttpContext, Task<string?>>? FindName { get; set; }

    internal void Validate()
    {
        if (MaxExchanges is < 0 or > MostExchanges) throw new ArgumentException($"MaxExchanges is {MaxExchanges}. Use 0 to {MostExchanges}.");
    }
}
