using System.Collections;
using AgentNet.Messages;
using AgentNet.Tenants;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace AgentNet.Tests.Tenants;

/// <summary>A new text field in a request or answer either gets and loses the tenant in Tenant.Messages.cs, or is listed here.</summary>
public sealed class TenantFieldTests
{
    private static readonly string[] Unchanged =
    [
        "Attempt.version", "AttemptAssigned.version", "AttemptEnded.version", "AttemptResult.version", "AttemptStarted.version", "TaskEnded.version",
        "GroupCall.capability", "GroupCall.client", "GroupCall.id", "GroupEvent.call_id", "GroupEvent.key", "GroupEvent.value",
        "TaskStep.instructions_hash", "TaskStep.member", "TaskUndo.pool", "TaskRequest.parent_pool",
        "VersionRoute.node", "VersionRoute.other_node", "VersionRoute.other_version", "VersionRoute.service", "VersionRoute.version",
        "AgentChoice.strategy", "AgentMessage.client", "AgentMessage.correlation_id", "AgentMessage.dead_letter_id", "AgentMessage.id",
        "AgentMessage.line", "AgentMessage.sender",
        "AgentMessage.trace_parent", "AgentMessage.type", "AgentReply.message_id", "Attempt.host", "Attempt.node",
        "AttemptAssigned.host", "AttemptAssigned.node", "AttemptEnded.node", "AttemptResult.awaited_signals", "AttemptResult.node", "AttemptStarted.node",
        "CapabilityList.names", "CoordinatorStarted.node", "FindTasks.capability", "FindTasks.labels", "Group.capabilities", "Group.purpose",
        "GroupEvent.capabilities", "GroupEvent.reason", "GroupMember.capability", "Problem.code", "Progress.message", "TaskEnded.node",
        "TaskInfo.awaited_signals", "TaskInfo.waits_for", "TaskMemory.signals", "TaskMemory.worker", "TaskRequest.capability", "TaskRequest.client",
        "TaskRequest.labels", "TaskRequest.name", "TaskRequest.needs", "TaskRequest.retry_from", "TaskRequest.strategy", "TaskRequest.tags",
        "TaskRequest.trace_parent", "TaskRequest.version_range", "TaskSlept.awaited_signals", "TaskStep.name", "TaskStep.version", "TaskStep.what",
        "FindTasks.person", "TaskInfo.inherited_labels", "TaskRequest.addressee", "TaskRequest.person", "TaskRequest.region",
        "WorkOrigin.counted", "WorkOrigin.labels", "WorkOrigin.person", "WorkOrigin.region", "WorkOrigin.tenant",
        "TaskRequest.answer_schema", "TaskRequest.caller_node", "ModelRoute.key", "ModelRoute.name", "UntrustedSources.names",

        // It is empty in an event.
        "MarkTask.task_id",

        // These are ids, but the API does not show them.
        "AttemptResult.awaited_questions", "WorkOrigin.payer_id",
    ];

    [Fact]
    public void Every_id_in_a_request_gets_the_tenant()
    {
        using var scope = Tenant.Use("acme");
        var tenant = Tenant.Current;
        string[] ids = ["a", "writer@a"];

        FindUnchanged<TaskRequest>(ids, task => { tenant.Enter(task); return task; })
            .Concat(FindUnchanged<AgentMessage>(ids, message => { tenant.Enter(message); return message; }))
            .Concat(FindUnchanged<FindTasks>(ids, tenant.Enter))
            .Except(Unchanged).Order().ShouldBeEmpty();
    }

    [Fact]
    public void Every_id_in_an_answer_loses_the_tenant()
    {
        using var scope = Tenant.Use("acme");
        var tenant = Tenant.Current;
        string[] ids = [tenant.Enter("a"), tenant.EnterAgent("writer@a")];

        FindUnchanged<TaskInfo>(ids, tenant.Leave)
            .Concat(FindUnchanged<TaskEnded>(ids, tenant.Leave))
            .Concat(FindUnchanged<SubmittedTask>(ids, tenant.Leave))
            .Concat(FindUnchanged<AgentReply>(ids, tenant.Leave))
            .Concat(FindUnchanged<Group>(ids, tenant.Leave))
            .Concat(TaskEvent.Descriptor.Oneofs[0].Fields.SelectMany(kind => FindUnchanged<TaskEvent>(ids, tenant.Leave, kind)))
            .Except(Unchanged).Order().ShouldBeEmpty();
    }

    /// <summary>Returns the fields that stay the same, whichever of the ids they hold.</summary>
    private static IEnumerable<string> FindUnchanged<T>(string[] ids, Func<T, T> change, FieldDescriptor? kind = null)
        where T : IMessage, new() =>
        ids.Select(id => FindFields(change((T)Fill(new T(), id, kind)), id)).Aggregate(Enumerable.Intersect);

    /// <param name="kind">The field to set, if the message has only one of several.</param>
    private static IMessage Fill(IMessage message, string text, FieldDescriptor? kind = null)
    {
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            if (kind is not null && field.ContainingOneof == kind.ContainingOneof && field != kind) continue;
            if (field.IsMap || field.FieldType is not (FieldType.String or FieldType.Message)) continue;

            // Clients get only the content of a payload.
            if (field.FieldType == FieldType.Message && field.MessageType == Payload.Descriptor) continue;

            object value = field.FieldType == FieldType.String ? text : Fill(field.MessageType.Parser.ParseFrom(ByteString.Empty), text);
            if (field.IsRepeated) ((IList)field.Accessor.GetValue(message)).Add(value);
            else field.Accessor.SetValue(message, value);
        }

        return message;
    }

    private static IEnumerable<string> FindFields(IMessage message, string text) =>
        from field in message.Descriptor.Fields.InDeclarationOrder()
        let content = field.Accessor.GetValue(message)
        let value = content is IList list ? list.Cast<object>().FirstOrDefault() : content
        from name in value is IMessage inner ? FindFields(inner, text) : text.Equals(value) ? [$"{message.Descriptor.Name}.{field.Name}"] : []
        select name;
}
