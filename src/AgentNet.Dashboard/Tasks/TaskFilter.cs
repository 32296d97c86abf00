using AgentNet.Dashboard.Network;
using AgentNet.Messages;
using AgentNet.Tasks;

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
        (TaskStateName.Running, "Running", TaskStateName.FindOpenStates(TaskStateName.Running)),
        (TaskStateName.Queued, "Queued", TaskStateName.FindOpenStates(TaskStateName.Queued)),
        (TaskStateName.Waiting, "Waiting", TaskStateName.FindOpenStates(TaskStateName.Waiting)),
        (Held, "Held", []),
        ("completed", "Completed", [TaskState.Completed]),
        (Failed, "Failed", [TaskState.Failed, TaskState.TimedOut]),
        ("cancelled", "Cancelled", [TaskState.Cancelled]),
    ];

    /// <param name="text">A capability, an agent, a pool, a conversation, a label such as team=docs, or the beginning of a task's id.</param>
    public static FindTasks Create(string? state, string? capability, string? text, NetworkView network)
    {
        var find = new FindTasks { States = { States.FirstOrDefault(known => known.Name == state).States ?? [] }, Capability = capability ?? "" };
        find.Held = state == Held;
        text = text?.Trim() ?? "";
        if (text == "") return find;

        if (text.Contains('=')) find.Labels.Add(text);
        else if (network.Statistics?.Capabilities.Any(work => work.Name == text) == true || network.Registry.Offering(text).Any()) find.Capability = text;
        else if (text.Contains('@') || network.Agents.Any(agent => agent.Id == text || agent.Pool == text)) find.Agent = text;
        else find.IdPrefix = text.TrimEnd('…') is { Length: > 0 } prefix ? prefix : text;
        return find;
    }

    /// <summary>Whether a task that the query has found belongs to its tab. The names of open tasks share their states.</summary>
    public static bool Fits(string? state, TaskInfo task) => TaskStateName.FindOpenStates(state ?? "") is [] || TaskStateName.Of(task) == state;
}
