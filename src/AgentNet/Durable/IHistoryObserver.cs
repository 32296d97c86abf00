using AgentNet.Durable.Operations;
using AgentNet.Durable.Warnings;
using AgentNet.Tasks;

namespace AgentNet.Durable;

/// <summary>A <see cref="WaitObserver"/> that also follows the history of its attempt. The history calls it under its lock.</summary>
internal interface IHistoryObserver
{
    /// <summary>Whether the task goes on after a warning that would hold it.</summary>
    bool IgnoresHolds { get; }

    void Opened(TaskHistory history);

    /// <summary>Returns whether the attempt ends here, as if its node had died.</summary>
    /// <param name="operation">What the code is about to begin; null when its method has returned.</param>
    bool CrashesBefore(Operation? operation);

    /// <summary>Returns whether the attempt ends before this request to a model.</summary>
    bool CrashesBeforeRequest(string step);

    void Warned(CodeWarning warning);
}
