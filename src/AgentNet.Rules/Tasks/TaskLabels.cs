using AgentNet.Messages;
using AgentNet.Messaging;

namespace AgentNet.Tasks;

/// <summary>Decides which labels a sub-task inherits.</summary>
internal static class TaskLabels
{
    // The network sets these to say how one task was submitted, which is not true of its sub-tasks.
    private static readonly HashSet<string> NotInherited =
    [
        "schedule", "due", "trigger", "signal", "stage", "sender", "reply-to", "correlation-id", "protocol", "message", "mcp-call", "networks",
        DurableMessage.IdLabel, DurableMessage.TypeLabel, DurableMessage.KindLabel, DurableMessage.SentAtLabel, DurableMessage.ForAllLabel,
    ];

    /// <summary>Returns the labels of the parent, except those with a name that the sub-task has itself.</summary>
    public static IEnumerable<string> Inherit(TaskInfo parent, TaskRequest subTask) =>
        parent.Labels.Where(label => NameOf(label) is var name && !NotInherited.Contains(name) && !subTask.Labels.Any(own => NameOf(own) == name));

    private static string NameOf(string label) => label.Split('=', 2)[0];
}
