using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// The mark of tasks that have read something untrusted. A task begins with that of its parent or origin, and adds its own to its parent when it ends,
/// so workers need not cooperate. See docs/secure/prompt-injection.md.
/// </summary>
public sealed partial class TaskQueue
{
    /// <summary>Adds sources to an open task. The event is a step, which timelines show, and which clients of earlier releases know.</summary>
    internal TaskMarked Mark(MarkTask mark)
    {
        if (_open.GetValueOrDefault(mark.TaskId)?.Info is not { } info) return new TaskMarked();

        if (UntrustedSources.Except(UntrustedSources.Union(info.Untrusted, mark.Sources), info.Untrusted) is { } added)
        {
            var news = new MarkTask { Sources = added, IsAtStart = mark.IsAtStart };
            Decide(mark.TaskId, null, new TaskEvent { Step = TaskStep.OfUntrusted(added, Now), Mark = news });
        }

        return new TaskMarked();
    }

    private static void ApplyMark(TaskInfo info, MarkTask mark)
    {
        info.Untrusted = UntrustedSources.Union(info.Untrusted, mark.Sources);
        if (mark.IsAtStart) info.UntrustedAtStart = UntrustedSources.Union(info.UntrustedAtStart, mark.Sources);
    }

    /// <summary>Marks a task before a worker gets it. Agents on nodes do that themselves, since the registry may describe another version.</summary>
    private void MarkIfUntrusted(OpenTask task, string agentId)
    {
        if (agents().Find(agentId)?.UntrustedCapabilities.Contains(task.Request.Capability) == true)
            Mark(new MarkTask { TaskId = task.Id, Sources = UntrustedSources.Of([task.Request.Capability]) });
    }
}
