using AgentNet.Agents.Contexts;
using AgentNet.Durable.Undo;
using AgentNet.Messages;

namespace AgentNet.Agents.Running;

/// <summary>The call of a task's method in one attempt. An <see cref="IAttemptMiddleware"/> may change it before it runs.</summary>
internal sealed class MethodInvocation(RunAttempt run, CapabilityMethod capability, TaskContext context, AttemptReports reports)
{
    public RunAttempt Run => run;

    public CapabilityMethod Capability => capability;

    public TaskContext Context => context;

    public AttemptReports Reports => reports;

    /// <summary>The JSON that the method gets.</summary>
    public required ReadOnlyMemory<byte> Input { get; set; }

    /// <summary>Gets the <see cref="Input"/>, and runs inside the history of the task.</summary>
    public required Func<ReadOnlyMemory<byte>, Task<byte[]>> Method { get; set; }

    /// <summary>Whether the method is only replayed to find its undos.</summary>
    public required bool IsUndoing { get; init; }

    public IUndoObserver? UndoObserver { get; set; }
}
