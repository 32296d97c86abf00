using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Messaging;

namespace AgentNet.Tasks;

/// <summary>Durable messages. Their order follows from the numbers of their tasks, so it needs no events of its own.</summary>
public sealed partial class TaskQueue
{
    private readonly MessageLines _messages = new();

    /// <summary>Whether a task waits for the messages before it. One that has slept has left its line, since it could block the others for months.</summary>
    private static bool KeepsOrder(OpenTask task) => DurableMessage.Is(task.Request) && task.Request.Dependencies.Count == 0 && !task.IsAsleep
        && !task.Info.Attempts.Any(attempt => attempt.HasPaused && attempt.Problem?.Code != TaskPostponedException.Code);

    /// <summary>Whether running work waits until this message is accepted. It needs room in a full queue, as sub-tasks do.</summary>
    private bool IsMessageOfAgent(TaskRequest request) => request.Client == "" && DurableMessage.Is(request) && DurableMessage.SenderOf(request) is var sender
        && agents().FindPool(AgentId.IsConversation(sender) ? AgentId.PoolOf(sender) : sender) is not null;

    private void EnterMessageLine(OpenTask task)
    {
        if (KeepsOrder(task)) _messages.Add(task);
    }

    // The next message is not assigned at once, so that a long line cannot keep other tasks from their agent.
    private void LeaveMessageLine(OpenTask task)
    {
        if (_messages.Remove(task) is { Attempt: null } next) Wait(next);
    }

    private void RestoreMessageLines()
    {
        foreach (var task in _open.Values.Where(KeepsOrder).OrderBy(task => task.Info.Number)) _messages.Add(task);
    }

    private bool IsBehindMessage(OpenTask task) => _messages.FindBlocking(task) is not null;

    private AttemptAssigned? ChooseAgent(OpenTask task, HashSet<string>? taken, RegisteredAgent? freed)
    {
        if (task.Request.Capability != DurableMessage.Capability || task.IsConversation) return _agents.Choose(task, taken, freed);

        // The registry does not list handlers, so the balancer is asked whether a receiver can take the same task without a capability.
        var anyWork = new OpenTask(task.Info.Clone());
        anyWork.Request.Capability = "";
        foreach (var receiver in MessageReceivers.Find(agents(), task.Request.Agent, random))
        {
            anyWork.Request.Agent = receiver.Id;
            if (!receiver.IsWorker && _agents.Choose(anyWork, taken) is { } assigned) return assigned;
        }

        return null;
    }
}
