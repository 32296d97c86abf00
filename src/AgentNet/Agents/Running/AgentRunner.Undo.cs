using AgentNet.Agents.Running;
using AgentNet.Durable;
using AgentNet.Durable.Undo;
using AgentNet.Messages;

namespace AgentNet.Agents;

/// <summary>Attempts at tasks that have an undo.</summary>
public sealed partial class AgentRunner
{
    private static readonly TimeSpan MiddlewareTimeout = TimeSpan.FromSeconds(5);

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

        var pool = catalog.Find(run.AgentId)!.Name;
        await SharedUndos.InheritAsync(Histories, run, pool, time.End);
        if (run.Task.TakesBack) return null;

        var history = await Histories.OpenAsync(run, capability.BuildHash, time.End);
        history.AllowUndos(pool, time.CancelAsync);
        return history;
    }

    /// <summary>The first attempt of such a task only asks for a second one, which runs the undos of the task that it continues.</summary>
    private ValueTask<Payload> BeginTakingBackAsync(AttemptResult result, CancellationToken cancellationToken)
    {
        result.HasLosers = true;
        return _payloads.SaveAsync(result.Attempt.TaskId, JsonSerializer.SerializeToUtf8Bytes(UndoResult.Undone), cancellationToken: cancellationToken);
    }

    private static async Task FinishUndosAsync(TaskHistory history, AttemptResult result, Task? running, CancellationToken unwanted)
    {
        result.HasUndone = history.Undoer?.HasUndone == true;
        if (history.Undos is { } undos)
        {
            await undos.FinishAsync(unwanted);
            result.HasLosers = undos.HasLosers;
        }

        // The middleware may still store the text of a stopped answer, which it cannot do once the undos have begun.
        if (running is not null && history is { Undos.IsStopped: true } or { HasTaskEnded: true })
            await running.WaitAsync(MiddlewareTimeout, TimeProvider.System, unwanted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
