using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>Lets a value of the conversation share a commit with the history. It is stored with the entries before it, and never without them.</summary>
internal sealed partial class TaskHistory
{
    private int _deferredEntries;

    /// <summary>Whether a value waits for <see cref="WriteDeferredAsync"/>.</summary>
    public bool HasDeferred => !Recorder.HasWritten(_deferredEntries);

    /// <summary>Whether the attempt stores what it does.</summary>
    public bool IsRecording => End.IsRunning && Finder is null && DryRun is null;

    /// <summary>Adds a value without waiting for its commit. It is stored before any operation begins, with any later value, and within a second.</summary>
    /// <returns>False if the caller must use <see cref="SaveValueAsync"/>.</returns>
    public bool TryAddValue(string step, byte[] content)
    {
        lock (Lock)
        {
            if (!IsRecording || HasValue(Slots.OfStep(step))) return false;

            RecordValue(step, content);
            Recorder.MarkAllDecisive();
            return true;
        }
    }

    /// <summary>Adds a value like <see cref="TryAddValue"/>, for which <see cref="WriteDeferredAsync"/> waits.</summary>
    public bool TryDeferValue(string step, byte[] content)
    {
        lock (Lock)
        {
            if (!TryAddValue(step, content)) return false;

            _deferredEntries = Recorder.DecisiveEntries;
            return true;
        }
    }

    /// <inheritdoc cref="HistoryWriter.Join"/>
    public Task JoinNextCommit(NamedValue value) => Recorder.Join(value);

    /// <summary>Stores the deferred value, also after the method has returned.</summary>
    public Task WriteDeferredAsync() => HasDeferred ? WriteOrPostponeAsync() : Task.CompletedTask;

    /// <summary>
    /// Takes the next row, so that an earlier attempt that still runs can store no other outcome. If that attempt was quicker, this one ends.
    /// </summary>
    public Task ShutOutEarlierAttemptsAsync()
    {
        lock (Lock)
        {
            if (!MayHaveRunBefore || Recorder.HasWritten(1)) return Task.CompletedTask;

            // Each release ignores an empty entry.
            Recorder.Append(new HistoryEntry());
        }

        return WriteOrPostponeAsync();
    }

    private async Task WriteOrPostponeAsync()
    {
        if (End.IsRunning ? await WriteAsync() : await Recorder.WriteAsync()) return;
        CancellationToken.ThrowIfCancellationRequested();
        throw new TaskPostponedException(TimeSpan.Zero, Overtaken);
    }

    /// <summary>The step has not run, so a failure is not its outcome.</summary>
    private async Task<bool> TryAnnounceAsync(Func<Task> announce)
    {
        try
        {
            await announce();
            return true;
        }
        catch (Exception error)
        {
            lock (Lock)
                if (End.DeliversOutcomes) End.Break(error);
            return false;
        }
    }
}
