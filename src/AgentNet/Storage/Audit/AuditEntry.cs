namespace AgentNet.Audit;

/// <summary>A change or a refusal. It never contains inputs, results or keys.</summary>
/// <param name="Action">What the client did, such as "agents.pause": the words of the API's path.</param>
/// <param name="Target">The id of the agent, task or key that the action was about.</param>
/// <param name="Outcome"><see cref="Done"/>, or the code of the problem, such as "not-allowed".</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AuditEntry(string Action, string Target = "", string Outcome = AuditEntry.Done)
{
    public const string Done = "done";

    /// <summary>The name of the client, or its address if it has not signed in; empty for a key without a name, and for the network itself.</summary>
    public string Client { get; init; } = "";

    public string Tenant { get; init; } = "";

    public string Role { get; init; } = "";
}
