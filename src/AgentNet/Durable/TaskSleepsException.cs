namespace AgentNet;

/// <summary>Ends the agent's method while its task sleeps. The method runs again when the task wakes. Do not catch it, except to clean up.</summary>
public sealed class TaskSleepsException() : OperationCanceledException("The task sleeps. The agent's method runs again when it wakes.");
