using AgentNet.Messages;
using AgentNet.Messaging;

namespace AgentNet.Tasks;

/// <summary>Decides which labels a task inherits from its parent or its origin.</summary>
internal static class TaskLabels
{
    // The network sets these to say how one task was submitted, which is not true of its sub-tasks.
    private static readonly HashSet<string> NotInherited =
    [
        "schedule", "due", "trigger", "signal", "stage", "sender", "reply-to", "correlation-id", "protocol", "message", "mcp-call", "networks",
        DurableMessage.IdLabel, DurableMessage.TypeLabel, DurableMessage.KindLabel, DurableMessage.SentAtLabel, DurableMessage.ForAllLabel,
    ];

    /// <summary>Returns the labels that a task passes on.</summary>
    public static IEnumerable<string> PassOn(IEnumerable<string> labels) => labels.Where(label => !NotInherited.Contains(NameOf(label)));

    /// <summary>Returns the labels that a new task gets, which are those with a name that it does not have itself.</summary>
    public static IEnumerable<string> Inherit(IEnumerable<string> labels, TaskRequest task) =>
        PassOn(labels).Where(label => NameOf(label) is var name && !task.Labels.Any(own => NameOf(own) == name));

    private static string NameOf(string label) => label.Split('=', 2)[0];
}
