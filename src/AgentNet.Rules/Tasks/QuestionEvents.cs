using System.Text;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>
/// The durable messages that tell a program of a question. They have no content: the question is their sender, and their
/// receiver reads it. So nothing more must be sealed or forgotten.
/// </summary>
internal static class QuestionEvents
{
    public const string Asked = ".question-asked", Ended = ".question-ended";

    public const long TimeToLive = 7L * 24 * 60 * 60 * 1000;

    private const long MaxRetryDelay = 10 * 60 * 1000;

    public static bool Is(TaskRequest task) => task.Capability is Asked or Ended;

    public static string QuestionIdOf(TaskRequest task) => TenantId.Add(TenantId.TenantOf(task.Id), DurableMessage.SenderOf(task));

    /// <param name="pool">The agents that run the handlers of one program.</param>
    public static TaskRequest Create(string type, TaskInfo question, string pool, long now)
    {
        var (id, tenant) = (IdOf(type, question, pool), TenantId.TenantOf(question.Request.Id));
        var message = new AgentMessage
        {
            Id = TenantId.RemoveFromId(tenant, id),
            Type = type,
            Sender = TenantId.RemoveFromId(tenant, question.Request.Id),
            SentAt = now,
            ExpiresAt = now + TimeToLive,
            TraceParent = question.Request.TraceParent,
        };
        message.CorrelationId = message.Id;

        var task = DurableMessage.ToTask(message, pool, isCapability: true);
        task.Id = id;
        task.Region = question.Request.Region;
        task.MaxRetries = int.MaxValue;
        task.MaxRetryDelay = MaxRetryDelay;
        task.OnFailedDependency = DependencyPolicy.Proceed;
        return task;
    }

    /// <summary>The number tells a question from an earlier one with the same id.</summary>
    public static string IdOf(string type, TaskInfo question, string pool) =>
        TaskIds.OfCall(question.Request.Id, $"{question.Number}-{TaskIds.Hash(Encoding.UTF8.GetBytes($"{type} {pool}"))}", 1);
}
