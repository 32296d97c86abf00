namespace AgentNet.People;

public enum DecisionOutcome
{
    Approved,
    Denied,

    /// <summary>Nobody has answered in time.</summary>
    Expired,
}
