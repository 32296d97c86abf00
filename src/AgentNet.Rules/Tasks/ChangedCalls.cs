namespace AgentNet.Tasks;

/// <summary>What happens when the code of a task would repeat finished work or lose a result, for example because the input of a call has changed.</summary>
public enum ChangedCalls
{
    /// <summary>The task goes on. The log, its timeline and `agentnet doctor` show a warning.</summary>
    Warn,

    /// <summary>The task is held until its program is updated, or `agentnet retry` lets it go on.</summary>
    Hold,
}
