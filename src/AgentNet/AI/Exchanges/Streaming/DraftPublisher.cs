using AgentNet.AI.Requests;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>Publishes the message that an attempt is writing: each piece at once to its readers, and several together as a stored part of the result.</summary>
/// <param name="store">Makes a part an event of the task.</param>
/// <param name="ended">Cancelled when the attempt has ended.</param>
internal sealed class DraftPublisher(LiveAnswers live, long taskNumber, long writer, Func<AnswerPart, Task> store, CancellationToken ended)
{
    // A reader that gets the pieces needs the stored parts only if some are lost, so its text can wait longer.
    private const int IntervalsWhileFollowed = 10;

    // In a test network, readers have only the stored parts.
    private readonly TimeSpan _storeInterval = TimeSpan.FromMilliseconds(live.IsAvailable ? 1000 : 100);
    private readonly Draft _unstored = new();

    // Where the text that is not stored begins.
    private AnswerPart _start = new(writer, Index: 0);
    private Task? _delayedStore;

    private bool IsFollowed => live.Followed.ContainsKey(taskNumber) && _unstored.Length <= AnswerSender.MaxPieceLength;

    /// <param name="index">The entry of the transcript that the message will become.</param>
    public Task AddAsync(int index, string? member, string reasoning, string text)
    {
        if (reasoning == "" && text == "") return Task.CompletedTask;

        lock (_unstored)
        {
            if (index != _start.Index) Begin(index);
            if (member is not null) _start = _start with { Member = member };
            Send(Skip(_start, _unstored) with { Reasoning = reasoning, Text = text });
            _unstored.Append(reasoning, text);
            if (_start is { ReasoningOffset: 0, TextOffset: 0 } && !IsFollowed) return StoreDraftAsync();

            _delayedStore ??= StoreLaterAsync();
            return Task.CompletedTask;
        }
    }

    /// <summary>Tells the readers that the entries before this one are in the transcript.</summary>
    public Task AnnounceAsync(int index)
    {
        var part = new AnswerPart(writer, index);
        lock (_unstored)
        {
            Begin(index);
            Send(part);
        }

        return IsFollowed ? Task.CompletedTask : store(part);
    }

    /// <summary>Called after the attempt has ended.</summary>
    public void Close()
    {
        lock (_unstored) live.Close(taskNumber, writer);
    }

    private static AnswerPart Skip(AnswerPart start, Draft draft) =>
        start with { ReasoningOffset = start.ReasoningOffset + draft.ReasoningLength, TextOffset = start.TextOffset + draft.TextLength };

    // Code that outlives its attempt must not begin a draft that is never closed.
    private void Send(AnswerPart part)
    {
        if (!ended.IsCancellationRequested) live.Write(taskNumber, part);
    }

    private void Begin(int index)
    {
        _start = new AnswerPart(writer, index);
        _unstored.Clear();
    }

    private async Task StoreLaterAsync()
    {
        for (var waited = 0; waited == 0 || (waited < IntervalsWhileFollowed && IsFollowed); waited++)
        {
            await Task.Delay(_storeInterval, ended).ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCancellationRequested) return;
        }

        lock (_unstored) _delayedStore = null;
        await StoreDraftAsync();
    }

    private Task StoreDraftAsync()
    {
        lock (_unstored)
        {
            if (_unstored.Length == 0) return Task.CompletedTask;

            var (reasoning, text) = _unstored.After(new Draft());
            var part = _start with { Reasoning = reasoning, Text = text };
            _start = Skip(_start, _unstored);
            _unstored.Clear();
            return store(part);
        }
    }
}
