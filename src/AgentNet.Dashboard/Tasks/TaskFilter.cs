using AgentNet.Dashboard.Network;
using AgentNet.Messages;

namespace AgentNet.Dashboard.Tasks;

/// <summary>The filter of the task list. It is part of the page's address, so that a link can be shared.</summary>
internal static class TaskFilter
{
    public const string Held = "held";
    public const string Failed = "failed";

    public static readonly IReadOnlyList<(string Name, string Text, TaskState[] States)> States =
    [
        ("", "All", []),
        ("open", "Open", [TaskState.Pending, TaskState.Waiting, TaskState.Assigned, TaskState.InProgress]),
        ("running", "Running", [TaskState.Assigned, TaskState.InProgress]),
        (Held, "Held", []),
        ("completed", "Completed", [TaskState.Completed]),
        (Failed, "Failed", [TaskState.Failed, TaskState.TimedOut]),
        ("cancelled", "Cancelled", [TaskState.Cancelled]),
    ];

    /// <param name="text">A capability, an agent, a pool, a conversation, a label such as team=docs, or the id of a task.</param>
    public static FindTasks Create(string? state, string? capability, string? text, NetworkView network)
    {
        var find = new FindTasks { States = { States.FirstOrDefault(known => known.Name == state).States ?? [] }, Capability = capability ?? "" };
        find.Held = state == Held;
        text = text?.Trim() ?? "";
        if (text == "") return find;

        if (text.Contains('=')) find.Labels.Add(text);
        else if (network.Statistics?.Capabilities.Any(work => work.Name == text) == true || network.Registry.Offering(text).Any()) find.Capability = text;
        else if (text.Contains('@') || network.Agents.Any(agent => agent.Id == text || agent.Pool == text)) find.Agent = text;
        else find.Ids.Add(text);
        return find;
    }
}
