using AgentNet.Messages;

namespace AgentNet;

/// <summary>Thrown by an agent when a retry would not help. The code is stable, and programs can check it.</summary>
public sealed class PermanentTaskException(string code, string message, Exception? cause = null) : Exception(message, cause)
{
    public string Code { get; } = code;

    /// <inheritdoc cref="Problem.Attached"/>
    internal ProblemReason? Reason { get; init; }

    internal static PermanentTaskException Of(Problem problem, Exception? cause = null) =>
        new(problem.Code, problem.Message, cause) { Reason = problem.Attached };
}
