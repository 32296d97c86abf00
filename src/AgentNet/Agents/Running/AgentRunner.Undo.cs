using AgentNet.Definitions;
using AgentNet.History;
using AgentNet.Messages;
using AgentNet.Running;

namespace AgentNet.Agents;

/// <summary>Attempts at tasks that have an undo.</summary>
public sealed partial class AgentRunner
{
    /// <summary>Stops the work of a task whose end is decided. Its attempt reports when its steps have ended.</summary>
    internal void Stop(string taskId) => Histories.Stoppable.GetValueOrDefault(taskId)?.Stop();

    /// <summary>Returns null for a method without a context.</summary>
    private async ValueTask<TaskHistory?> OpenHistoryAsync(RunAttempt run, CapabilityMethod? capability, AttemptTimeout time)
    {
        var isUndoing = run.Undo is { HasBegun: true };
        if (capability is not { TakesContext: true })
        {
            return isUndoing
                ? throw new PermanentTaskException(
                    Problem.UndoFailed, $"In this version, '{run.Task.Capability}' has no undos. Run the version that has done the work.")
                : null;
        }

        if (isUndoing) return await UndoRunner.OpenAsync(Histories, run, capability.BuildHash, time.End);

        var history = await Histories.OpenAsync(run, capability.BuildHash, time.End);
        history.AllowUndos(catalog.Find(run.AgentId)!.Name, time.CancelAsync);
        return history;
    }

    private static async Task<Payload> UndoAsync(UndoRunner undos, TaskContext context, Func<Task<byte[]>> method)
    {
        try
        {
            await undos.Finder.RunAsync(method);

            // The names of requests to models must not depend on how far the replay has got.
            context.ModelState = null;
            await undos.RunAsync(context.Exchange is { } exchange ? exchange.AddUndoAsync : null);
            return new Payload();
        }
        finally
        {
            context.HasEnded = true;
        }
    }

    private static async Task FinishUndosAsync(TaskHistory history, AttemptResult result, CancellationToken unwanted)
    {
        result.HasUndone = history.Undoer?.HasUndone == true;
        if (history.Undos is not { } undos) return;

        await undos.FinishAsync(unwanted);
        result.HasLosers = undos.HasLosers;
    }
}
