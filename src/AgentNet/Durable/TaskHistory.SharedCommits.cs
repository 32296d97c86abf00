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

    /// <summary>Adds a value without waiting for its commit. It is stored before any operation begins, and within a second.</summary>
    /// <returns>False if the caller must use <see cref="SaveValueAsync"/>.</returns>
    public bool TryDeferValue(string step, byte[] content)
    {
        var slot = Slots.OfStep(step);
        lock (Lock)
        {
            if (!IsRecording || HasValue(slot)) return false;

            RecordValue(step, content);
            Recorder.MarkAllDecisive();
            _deferredEntries = Recorder.DecisiveEntries;
            return true;
        }
    }

    /// <inheritdoc cref="HistoryWriter.Join"/>
    public Task JoinNextCommit(NamedValue value) => Recorder.Join(value);

    /// <summary>Stores the deferred value, also after the method has returned.</summary>
    public async Task WriteDeferredAsync()
    {
        if (!HasDeferred) return;

        if (End.IsRunning ? await WriteAsync() : await Recorder.WriteAsync()) return;
        CancellationToken.ThrowIfCancellationRequested();
        throw new TaskPostponedException(TimeSpan.Zero, Overtaken);
    }
}
