using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Durable.Operations;

namespace AgentNet.AI.Exchanges;

/// <summary>Stores the entries. An answer of the model and the result of a function share the commit of their row in the history.</summary>
internal sealed partial class ExchangeWriter
{
    /// <summary>Null for a task without one.</summary>
    public TaskHistory? History { get; set; }

    private long KnownTurn => Services.KnownTurn ?? _entries[^1].AfterTurn;

    /// <summary>Adds the result of a call to the commit with which its step ends. If that is not possible at once, it does nothing.</summary>
    public void JoinResult(Invocation invocation, object? result)
    {
        // The function has had its effect, so nothing may delay that commit.
        if (History is not { IsRecording: true } history || !_writing.Wait(0)) return;
        try
        {
            if (!Stored.IsCompletedSuccessfully || _updates.Count > 0 || Find(invocation) is not { Entry: not null, Result: null } call) return;

            var entry = Complete(new([ToMessage(call, result)]), KnownTurn);
            Stored = AddAsync(entry, WriteWithStepAsync(history, _entries.Count, entry));
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <param name="inBackground">Whether this returns before the entry is <see cref="Stored"/>. No message may be unfinished then.</param>
    private async Task AppendAsync(TranscriptEntry entry, CancellationToken stop, bool inBackground = false)
    {
        await Stored;

        // An answer that is not stored yet must not wait for the coordinator.
        var turn = History is { HasDeferred: true } ? KnownTurn : await Retry.WhileUnavailableAsync(() => Services.GetLastTurnAsync(stop), stop);
        entry = Complete(entry, turn);
        if (inBackground)
        {
            // Nothing would repeat a write that a stop has interrupted in the background.
            Stored = AddAsync(entry, WriteAloneAsync(_entries.Count, entry, CancellationToken.None, stop));
            return;
        }

        if (stop != _stop || !await TryWriteWithAnswerAsync(entry)) await WriteAloneAsync(_entries.Count, entry, stop, stop);
        await AddAsync(entry, Task.CompletedTask);
    }

    private TranscriptEntry Complete(TranscriptEntry entry, long afterTurn) => entry with
    {
        AfterTurn = afterTurn,
        IsCutOff = entry.IsLast && IsCutOff ? true : entry.IsCutOff,
        Outcome = entry.IsLast ? Outcome : null,

        // The team may read this entry after the task and its mark have expired.
        Untrusted = Input.SharesCalls == true ? [.. _mark?.All?.Names ?? []] : entry.Untrusted,
    };

    /// <summary>Adds an entry at once, and announces it when it is stored.</summary>
    private async Task AddAsync(TranscriptEntry entry, Task writing)
    {
        _entries.Add(entry);
        _calls.Add(entry);
        var next = _entries.Count;
        await writing;
        if (_drafts is null || entry.IsLast || _stop.IsCancellationRequested) return;

        await _drafts.AnnounceAsync(next);

        // A note has taken the place of the unfinished message.
        if (_isPublished) await PublishDraftAsync();
    }

    private Task WriteAnswerAsync() => History?.WriteDeferredAsync() ?? Task.CompletedTask;

    private Task WriteAloneAsync(int index, TranscriptEntry entry, CancellationToken interrupt, CancellationToken stop) =>
        Retry.WhileUnavailableAsync(() => Services.Store.AddAsync(Owner, Info.Number, index, entry, interrupt), stop);

    /// <summary>Returns false if the history has no answer to store, or another write has taken that along.</summary>
    private async Task<bool> TryWriteWithAnswerAsync(TranscriptEntry entry)
    {
        if (History is not { HasDeferred: true } history) return false;

        var joined = history.JoinNextCommit(Services.Store.ToValue(Owner, Info.Number, _entries.Count, entry));
        await history.WriteDeferredAsync();
        return joined.IsCompleted;
    }

    private async Task WriteWithStepAsync(TaskHistory history, int index, TranscriptEntry entry)
    {
        var joined = history.JoinNextCommit(Services.Store.ToValue(Owner, Info.Number, index, entry));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Ended, _stop);
        await joined.WaitAsync(end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The attempt has ended before the step was stored, and the next turn must still know the result.
        if (!joined.IsCompleted) await WriteAloneAsync(index, entry, CancellationToken.None, _stop);
    }
}
