using System.Collections.Concurrent;

namespace AgentNet.Testing.Tests.Updates;

// The stories in tests/Cluster compile the assistant without this part, since they cannot use internal members.
internal sealed partial class Assistant
{
    /// <summary>The attempts of the agent "desk", oldest first.</summary>
    public ConcurrentQueue<TaskContext> Attempts { get; } = [];

    partial void NoteAttempt()
    {
        if (TaskContext.Current is { } attempt) Attempts.Enqueue(attempt);
    }
}
