using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>Durable messages. Their order follows from the numbers of their tasks, so it needs no events of its own.</summary>
public sealed partial class TaskQueue
{
    private readonly MessageLines _messages = new();

    /// <summary>Whether a task waits for the messages before it. One that has slept has left its line, since it could block the others for months.</summary>
    private static bool KeepsOrder(OpenTask task) => DurableMessage.Is(task.Request) && task.Request.Dependencies.Count == 0 && !task.IsAsleep
        && !task.Info.Attempts.Any(attempt => attempt.HasPaused && attempt.Problem?.Code != TaskPostponedException.Code);

    private static bool IsReceiver(RegisteredAgent agent, OpenTask task) =>
        task.Request.Capability == DurableMessage.Capability && (task.Request.Agent == agent.Id || task.Request.Agent == agent.Name);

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

    private string? ExplainOrder(OpenTask task) => _messages.FindBlocking(task) is { } first
        ? $"Earlier messages of its sender come first. See the oldest with: agentnet task {TenantId.RemoveFromId(task.Tenant, first.Id)}"
        : null;

    private static string? ExplainReceiver(OpenTask task) =>
        task.Request.Capability == DurableMessage.Capability ? "Its receiver is busy, paused, not running or removed. See `agentnet agents`." : null;

    private AttemptAssigned? ChooseAgent(OpenTask task, HashSet<string>? taken, RegisteredAgent? freed)
    {
        if (task.Request.Capability != DurableMessage.Capability || task.IsConversation) return _agents.Choose(task, taken, freed);

        // The registry does not list handlers, so the balancer is asked whether a receiver can take the same task without a capability.
        var anyWork = new OpenTask(task.Info.Clone());
        anyWork.Request.Capability = "";
        foreach (var receiver in FindReceivers(task.Request.Agent))
        {
            anyWork.Request.Agent = receiver.Id;
            if (!receiver.IsWorker && _agents.Choose(anyWork, taken) is { } assigned) return assigned;
        }

        return null;
    }

    /// <summary>Returns the agent with this id, or the agents of the pool, beginning at a random one.</summary>
    private IEnumerable<RegisteredAgent> FindReceivers(string receiver)
    {
        var known = agents();
        if (known.Find(receiver) is { } named) return [named];

        var size = known.Find($"{receiver}-1")?.PoolSize ?? 0;
        var start = random.Next(size);
        return Enumerable.Range(start, size).Select(index => known.Find($"{receiver}-{(index % size) + 1}"))
            .Append(known.FindPool(receiver)).OfType<RegisteredAgent>();
    }
}
