using System.Text;
using AgentNet.Agents;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Messaging;

/// <summary>Checks durable messages, and submits them as tasks.</summary>
internal sealed class DurableSender(TaskClient tasks, AgentRegistry registry, AgentCatalog catalog, TimeProvider clock)
{
    private const int MaxFieldLength = 800;

    // With the largest inline content, so many copies still fit into one submission.
    private const int BatchSize = 100;

    private static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromDays(7);
    private static readonly TimeSpan MaxTimeToLive = TimeSpan.FromDays(365);

    public static long GetExpiry(double? timeToLiveSeconds, TimeProvider clock) =>
        (timeToLiveSeconds ?? DefaultTimeToLive.TotalSeconds) is > 0 and var seconds && seconds <= MaxTimeToLive.TotalSeconds
            ? clock.GetUtcNow().AddSeconds(seconds).ToUnixTimeMilliseconds()
            : throw new AgentNetException(
                "invalid-request", $"The time to live is {timeToLiveSeconds} s. Use more than 0 and up to {MaxTimeToLive.Days} days.");

    public async Task SendAsync(AgentMessage message, CancellationToken cancellationToken)
    {
        Check(message);
        var task = CreateTask(message, message.AgentId) ?? throw new AgentNetException(
            "unknown-message", $"{message.AgentId} is a worker without the capability '{message.Type}'. Send it one of its capabilities.");
        await SubmitAsync([task], cancellationToken);
    }

    /// <summary>Returns the receivers that get a copy: all but the workers that lack the capability.</summary>
    public async Task<List<string>> SendCopiesAsync(AgentMessage message, IEnumerable<string> receivers, CancellationToken cancellationToken)
    {
        Check(message);
        var copies = receivers.Select(receiver => CreateTask(message, receiver)).OfType<TaskRequest>().ToList();
        foreach (var copy in copies) copy.Id = TaskIds.OfCall(message.Id, TaskIds.Hash(Encoding.UTF8.GetBytes(copy.Agent)), 1);
        await SubmitAsync(copies, cancellationToken);
        return copies.ConvertAll(copy => copy.Agent);
    }

    /// <summary>Submits a message again that has failed or expired, and returns the id of its new task. A repeated call finds the same task.</summary>
    public async Task<string> ResendAsync(TaskInfo failed, CancellationToken cancellationToken)
    {
        using var tenant = Tenant.UseFor(failed.Request);
        var again = new TaskRequest(failed.Request) { Id = TaskIds.OfCall(failed.Request.Id, "again", 1), Deadline = GetExpiry(null, clock) };
        await tasks.SubmitForAsync(failed.Origin, again, cancellationToken);
        return again.Id;
    }

    /// <summary>Returns whether a message of this type becomes a task of its receiver, and whether that is a worker.</summary>
    public static (bool IsCapability, bool IsWorker) Resolve(
        string type, string receiver, AgentRegistry registry, AgentCatalog catalog)
    {
        var agent = registry.View.Find(receiver)
            ?? registry.View.FindPool(AgentId.IsConversation(receiver) ? AgentId.PoolOf(receiver) : receiver);

        // Agents of this program may not be in the registry yet.
        var isCapability = agent?.Capabilities.Contains(type)
            ?? (catalog.Agents.FirstOrDefault(own => own.Name == receiver) ?? catalog.Find(receiver))?.Find(type) is not null;
        return (isCapability, agent is { IsWorker: true });
    }

    private static void Check(AgentMessage message)
    {
        if (!TaskRequestRules.IsValidId(message.Id))
            throw new AgentNetException("invalid-id", $"The id of a message has 1 to {TaskRequestRules.MaxIdLength} letters, digits, '.', '_' and '-'.");
        if (message.Type == "")
            throw new AgentNetException("invalid-request", "The message has no type. Name one that the agent handles, or one of its capabilities.");
        if (message.ReplyTo != "")
            throw new AgentNetException("invalid-request", "A durable message has no reply. Leave out replyTo, and send a durable message from the handler.");
        if (Array.Exists([message.Type, message.Sender, message.CorrelationId], text => text.Length > MaxFieldLength || text.Any(char.IsControl)))
        {
            throw new AgentNetException(
                "invalid-request", $"The type, sender or correlation id is too long or has control characters. Use up to {MaxFieldLength} visible ones.");
        }
    }

    private async Task SubmitAsync(List<TaskRequest> requests, CancellationToken cancellationToken)
    {
        // A refusal of a later batch must not leave the earlier ones sent.
        if (requests.Count > BatchSize) await WorkGuard.CheckAsync(requests, cancellationToken);

        var origin = Tenant.Current.PassOn(Way.DurableMessage);
        foreach (var batch in requests.Chunk(BatchSize)) await tasks.SubmitOnceAsync(origin, batch, cancellationToken);
    }

    /// <summary>Returns null for a worker that cannot take the message, since workers have no handlers.</summary>
    private TaskRequest? CreateTask(AgentMessage message, string receiver)
    {
        var (isCapability, isWorker) = Resolve(message.Type, receiver, registry, catalog);
        return isWorker && !isCapability ? null : DurableMessage.ToTask(message, receiver, isCapability);
    }
}
