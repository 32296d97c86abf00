using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.AI.Runs;

/// <summary>An update may rename a durable agent or chat client. A retry must still find the runs of its message under the former name.</summary>
internal sealed class RenamedRuns(TaskClient tasks, AgentCatalog catalog, AgentRegistry registry, AgentNetOptions options)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns the runs of a message that are this agent's. The application, or another program, may give one message to several agents.</summary>
    public async Task<List<TaskInfo>> SelectAsync(string name, IReadOnlyList<TaskInfo> runs, CancellationToken stop)
    {
        // A node that has just started may not know the agents of other programs yet.
        if (runs.Any(run => run.Request.Capability != name && IsFormerName(run.Request.Capability))) await registry.RefreshAsync(stop);
        return [.. runs.Where(run => run.Request.Capability == name || IsFormerName(run.Request.Capability))];
    }

    /// <summary>Cancels a run that no node of this build could continue. A node of the earlier build may finish the attempt that it has begun.</summary>
    public async Task EndAsync(TaskInfo run, string name, CancellationToken stop)
    {
        var id = run.Request.Id;
        while (run is { State: TaskState.Assigned or TaskState.InProgress, AsleepSince: 0, PausedSince: 0 })
        {
            await Task.Delay(PollInterval, TimeProvider.System, stop);
            run = await Retry.WhileUnavailableAsync(() => tasks.GetAsync(id, stop), stop);
        }

        // Its undos would need the former agent, and the new run builds on its calls.
        var cancel = new CancelTasks { TaskId = id, Reason = $"Its message was sent again, and goes on under the name '{name}'.", GivesUpUndo = true };
        await Retry.WhileUnavailableAsync(() => tasks.CancelAsync(cancel, stop), stop);
        await tasks.WaitAsync(id, stop);
    }

    private bool IsFormerName(string name) =>
        catalog.Agents.All(agent => agent.Name != name) && !registry.View.Agents.Any(agent => agent.Name == name && agent.Service != options.Service);
}
