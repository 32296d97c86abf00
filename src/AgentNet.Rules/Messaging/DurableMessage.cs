using System.Globalization;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Messaging;

/// <summary>A durable message is a task: its receiver is the agent, its content the input, its expiry the deadline, and other fields are labels.</summary>
internal static class DurableMessage
{
    /// <summary>The capability of messages for a handler. All agents on nodes take such tasks, although none offers it.</summary>
    public const string Capability = ".message";

    public const string IdLabel = ".message-id", TypeLabel = ".message-type", KindLabel = ".message-kind", SentAtLabel = ".sent-at", ForAllLabel = ".for-all";

    private const string SenderLabel = "sender", CorrelationLabel = "correlation-id";

    public static bool Is(TaskRequest task) => task.Labels.Count > 0 && task.Agent != "" && task.ParentId == "" && FindLabel(task, TypeLabel) != "";

    public static bool IsForHandler(TaskRequest task) => task.Capability == Capability && Is(task);

    public static string SenderOf(TaskRequest task) => FindLabel(task, SenderLabel);

    /// <param name="isCapability">Whether the type of the message is a capability of the receiver.</param>
    public static TaskRequest ToTask(AgentMessage message, string receiver, bool isCapability)
    {
        (string Name, string Value)[] labels =
        [
            (IdLabel, message.Id),
            (TypeLabel, message.Type),
            (KindLabel, message.Kind == MessageKind.Command ? "" : message.Kind.ToString().ToLowerInvariant()),
            (SentAtLabel, message.SentAt.ToString(CultureInfo.InvariantCulture)),
            (ForAllLabel, message.IsForAll ? "true" : ""),
            (SenderLabel, message.Sender),
            (CorrelationLabel, message.CorrelationId == message.Id ? "" : message.CorrelationId),
        ];
        var task = new TaskRequest
        {
            Id = message.Id,
            Name = message.Type,
            Capability = isCapability ? message.Type : Capability,
            Agent = receiver,
            Input = message.Content,
            UsesResults = false,
            Deadline = message.ExpiresAt,
            TraceParent = message.TraceParent,
            Client = message.Client,
            May = message.May,
            Labels = { labels.Where(label => label.Value != "").Select(label => $"{label.Name}={label.Value}") },
        };
        if (message.HasPriority) task.Priority = message.Priority;
        return task;
    }

    public static AgentMessage Read(TaskRequest task)
    {
        var id = FindLabel(task, IdLabel);
        var message = new AgentMessage
        {
            Id = id,
            AgentId = task.Agent,
            Type = FindLabel(task, TypeLabel),
            Content = task.Input,
            Sender = SenderOf(task),
            ExpiresAt = task.Deadline,
            IsForAll = FindLabel(task, ForAllLabel) != "",
            SentAt = long.TryParse(FindLabel(task, SentAtLabel), CultureInfo.InvariantCulture, out var sentAt) && sentAt is > 0 and var at
                && at <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? at : 0,
            CorrelationId = FindLabel(task, CorrelationLabel) is { Length: > 0 } exchange ? exchange : id,
            Kind = Enum.TryParse<MessageKind>(FindLabel(task, KindLabel), ignoreCase: true, out var kind) && Enum.IsDefined(kind) ? kind : MessageKind.Command,
            Tenant = TenantId.TenantOf(task.Id),
        };
        if (task.HasPriority) message.Priority = task.Priority;
        return message;
    }

    /// <summary>Returns a copy without the times, which differ when a sender repeats its request.</summary>
    public static TaskRequest WithoutTimes(TaskRequest task)
    {
        var copy = new TaskRequest(task) { Deadline = 0 };
        copy.Labels.Remove($"{SentAtLabel}={FindLabel(task, SentAtLabel)}");
        return copy;
    }

    private static string FindLabel(TaskRequest task, string name)
    {
        for (var index = 0; index < task.Labels.Count; index++)
            if (task.Labels[index] is var label && label.StartsWith(name, StringComparison.Ordinal) && label.AsSpan(name.Length) is ['=', .. var value])
                return value.ToString();
        return "";
    }
}
