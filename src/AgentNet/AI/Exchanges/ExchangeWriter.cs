using AgentNet.Agents;
using AgentNet.AI.Exchanges.Streaming;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>
/// Writes the answer of one attempt: each finished message into the transcript, and the unfinished one to a <see cref="DraftPublisher"/>. Messages
/// arrive one after the other, and calls from any thread.
/// </summary>
internal sealed partial class ExchangeWriter : ITranscript, IAsyncDisposable
{
    private static readonly TimeSpan TimeAfterStop = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _end = new();
    private readonly SemaphoreSlim _writing = new(1);
    private readonly Draft _draft = new();
    private readonly List<ChatResponseUpdate> _updates = [];
    private readonly List<TranscriptEntry> _entries;
    private readonly UntrustedMark? _mark = UntrustedMark.Current;
    private readonly EarlierMessages _earlier;
    private readonly string _taskId;
    private readonly DraftPublisher? _drafts;
    private readonly CancellationToken _stop;
    private string? _messageId;
    private string? _member;
    private bool _isPublished;
    private long? _aloneAfter;

    public ExchangeWriter(
        ExchangeServices exchanges, string taskId, ExchangeStart start, Token attempt, ChatInput input, Action<Payload>? publish, CancellationToken stop)
    {
        (var task, var entries, _aloneAfter) = start;
        Services = exchanges;
        Info = task;
        Input = input;
        Owner = ExchangeServices.OwnerOf(task.Request);
        _entries = entries;
        _earlier = new EarlierMessages(entries);
        _calls = ExchangeCalls.Of(entries);
        _taskId = taskId;
        _stop = stop;
        if (publish is null) return;

        var storedId = Tenant.Current.Enter(task.Request.Id);
        _drafts = new DraftPublisher(exchanges.Live, task.Number, AnswerPart.WriterOf(attempt), StorePartAsync, Ended);

        async Task StorePartAsync(AnswerPart part)
        {
            var content = JsonSerializer.SerializeToUtf8Bytes(part, AgentJson.Options);
            var payload = await exchanges.Payloads.Patient.SaveAsync(storedId, content, AnswerPart.ContentType, stop);
            payload.Member = part.Member;
            publish(payload);
        }
    }

    public ExchangeServices Services { get; }

    /// <summary>The task at the beginning of this attempt, see <see cref="ExchangeStart"/>.</summary>
    public TaskInfo Info { get; }

    public ChatInput Input { get; }

    public required TaskBudget Budget { private get; init; }

    public string Owner { get; }

    /// <summary>The text from which the model writes first. Null unless the input has such an <see cref="Opening"/>.</summary>
    public string? Instruction { get; set; }

    public IReadOnlyList<TranscriptEntry> Entries => _entries;

    /// <summary>Whether readers get the parts of this writer. Callers that have sent a plain text expect plain parts instead.</summary>
    public bool PublishesParts => _drafts is not null;

    /// <summary>The task whose exchange this message has steered, if any.</summary>
    public string? JoinedTo => _entries[^1].JoinedTo;

    /// <summary>Ends when the transcript has all entries. Only the result of a call is written in the background, until the next effect needs it.</summary>
    public Task Stored { get; private set; } = Task.CompletedTask;

    /// <summary>Cancelled when the attempt has ended, also because the task sleeps.</summary>
    public CancellationToken Ended => _end.Token;

    /// <summary>What the conversation remembers of the transcript with this turn, see <see cref="UnfinishedExchanges"/>.</summary>
    public (long Last, IReadOnlyList<long> Open)? Positions { get; set; }

    /// <inheritdoc cref="Exchange.IsCutOff"/>
    public bool IsCutOff { get; set; }

    /// <inheritdoc cref="TranscriptEntry.Outcome"/>
    public RunOutcome? Outcome { get; set; }

    /// <summary>Whether the task is marked as untrusted before a model gets a file of the user, or only its name.</summary>
    public bool HasUntrustedFiles { get; set; }

    private bool HasStableId => AnswerId.IsOf(_taskId, _messageId);

    /// <summary>Returns the exchanges of the conversation after a position. The first call needs no query if this one was the only one.</summary>
    public async Task<ILookup<long, TranscriptEntry>> ReadAfterAsync(long position, CancellationToken stop)
    {
        var isKnown = _aloneAfter == position;
        _aloneAfter = null;
        return isKnown ? _entries.ToLookup(_ => Info.Number) : await Services.Store.ReadAfterAsync(Owner, position, stop);
    }

    /// <summary>Adds what the agent has streamed. Another id begins the next message.</summary>
    /// <param name="member">Null for the hosted agent itself.</param>
    public Task AddAsync(string? messageId, string? member, ChatRole? role, IList<AIContent> contents) => WriteAsync(async () =>
    {
        foreach (var content in contents)
        {
            if (content is FunctionCallContent call && IsRepeated(call, messageId, member)) continue;

            // Reasoning would quote the instruction.
            if (content is TextReasoningContent && Input.Opening is not null) continue;
            if (content is FunctionResultContent result) await AddStreamedResultAsync(member, result);
            else if (content is not (UsageContent or TextContent { Text: "", Annotations: null or [] }))
                await AddToDraftAsync(messageId, member, role ?? ChatRole.Assistant, content);
        }
    });

    public Task EndMessageAsync() => WriteAsync(() => StoreDraftAsync());

    /// <summary>Does not return if the task has ended. An attempt learns of that only after a moment, and later than of its sub-tasks.</summary>
    public async Task HaltIfEndedAsync()
    {
        if (await Budget.ConfirmRunningAsync(_stop)) return;

        var task = await Retry.WhileUnavailableAsync(() => Services.Tasks.GetAsync(Info.Request.Id, _stop), _stop);
        if (task is { EndedAt: > 0 } or { IsUndoing: true, Undo.HasBegun: false }) await Task.Delay(Timeout.InfiniteTimeSpan, _stop);
    }

    /// <summary>Completes the exchange. The result of an agent that has written no messages becomes its answer.</summary>
    public Task FinishAsync(ReadOnlyMemory<byte> result) => WriteAsync(async () =>
    {
        if (_entries[^1].IsLast)
        {
            await WriteAnswerAsync();
            return;
        }

        if (_updates.Count == 0 && _entries.Count == 1) _updates.Add(new ChatResponseUpdate(ChatRole.Assistant, ChatInput.TextOf(result)));

        // The person gets the file of a function, even if the agent has hidden its call.
        foreach (var file in _calls.All.Where(call => call.Entry is null).SelectMany(call => call.Result?.Contents.OfType<HostedFileContent>() ?? []))
            _updates.Add(new ChatResponseUpdate(ChatRole.Assistant, [file]));
        await StoreDraftAsync(isLast: !_calls.HasNotes);
        if (!_entries[^1].IsLast) await AppendAsync(new([]) { IsLast = true }, _stop);
    });

    public Task<HostedFileContent> StoreFileAsync(DataContent file) =>
        Retry.WhileUnavailableAsync(() => Services.Files.StoreAsync(Owner, file, _stop), _stop);

    /// <summary>Outside of a conversation, the files of a retry are still with the task that has failed.</summary>
    public async Task<DataContent?> FindFileAsync(string id)
    {
        foreach (var owner in Info.Request.RetryOf.Select(Tenant.Current.Enter).Prepend(Owner))
            if (await Retry.WhileUnavailableAsync(() => Services.Files.FindAsync(owner, id, _stop), _stop) is { } file) return file;
        return null;
    }

    /// <summary>Whether the conversation has an exchange of this task, which may have expired.</summary>
    public async Task<bool> HasExchangeAsync(string taskId) =>
        await Retry.WhileUnavailableAsync(() => Services.Store.FindPositionAsync(Owner, taskId, _stop), _stop) is not null;

    /// <summary>Keeps the unfinished text of an exchange that was stopped, since the person has read it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        try
        {
            // The next attempt must find the entry that is being written.
            await _writing.WaitAsync();
            _writing.Release();
            await Stored.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var isStopped = _stop.IsCancellationRequested || History is { Undos.IsStopped: true };
            if (isStopped && _draft.TextLength > 0) await WriteAfterStopAsync(StoreStoppedDraftAsync);
        }
        finally
        {
            _drafts?.Close();
        }
    }

    private async Task AddToDraftAsync(string? messageId, string? member, ChatRole role, AIContent content)
    {
        await Stored;
        if (!string.IsNullOrEmpty(messageId) && messageId != _messageId) await StoreDraftAsync();
        _messageId = string.IsNullOrEmpty(messageId) ? _messageId : messageId;
        _member = member;
        _updates.Add(new ChatResponseUpdate(role, [content]));
        if (role == ChatRole.User) return;

        var (reasoning, text) = ((content as TextReasoningContent)?.Text ?? "", (content as TextContent)?.Text ?? "");
        _draft.Append(reasoning, text);
        if (_isPublished) await _drafts!.AddAsync(_entries.Count, member, reasoning, text);
        else if (_drafts is not null && !_earlier.MayHave(HasStableId ? _messageId : null, member, _draft)) await PublishDraftAsync();
    }

    private Task PublishDraftAsync()
    {
        _isPublished = true;
        var (reasoning, text) = _draft.After(new Draft());
        return _drafts!.AddAsync(_entries.Count, _member, reasoning, text);
    }

    private async Task StoreDraftAsync(bool isLast = false)
    {
        if (_updates.Count == 0) return;

        var streamed = _updates.ToChatResponse().Messages.SelectMany(message => message.Contents).ToList();
        var message = new ChatMessage(_updates[0].Role!.Value, streamed.ConvertAll(ToStored)) { MessageId = _messageId, AuthorName = _member };
        var hasStableId = HasStableId;
        ClearDraft();

        // A replay passes the messages that earlier attempts have stored.
        message = await Retry.WhileUnavailableAsync(() => Services.Files.StoreAsync(Owner, message, _stop), _stop);
        var index = _earlier.Take(message, hasStableId) ?? _entries.Count;
        if (index == _entries.Count) await AppendAsync(new([message]) { IsLast = isLast }, _stop);
        foreach (var (place, content) in message.Contents.Index())
        {
            var messageId = _entries[index].Messages[0].MessageId ?? $"{index}";
            if (content is FunctionCallContent stored && _calls.Find(ExchangeCall.KeyOf(messageId, stored.CallId)) is { } call)
                _streamedCalls.Add((message.AuthorName, (FunctionCallContent)streamed[place], call));
        }

        await ShowNotedResultsAsync(_stop);
    }

    private async Task StoreStoppedDraftAsync(CancellationToken time)
    {
        var message = new ChatMessage(ChatRole.Assistant, _draft.Text) { MessageId = _messageId, AuthorName = _member };
        for (var isMissing = _earlier.Take(message, HasStableId) is null; isMissing;)
        {
            // A reader may have taken the index for its note about the undo of a keyed member.
            await AppendAsync(new([message]), time);
            isMissing = await Services.Store.ReadAsync(Owner, Info.Number, _entries.Count - 1, time) is [{ Call: not null }, ..];
        }

        ClearDraft();
        await ShowNotedResultsAsync(time);
    }

    private AIContent ToStored(AIContent content) => content switch
    {
        // Signatures and encrypted reasoning are of no use to readers, and stay in the session.
        TextReasoningContent reasoning => new TextReasoningContent(reasoning.Text),
        TextContent { Text: "", Annotations: { } citations } => Citations.ToContent(citations),
        FunctionCallContent call => WithUniqueId(call, _messageId, _member),
        _ => content,
    };

    private void ClearDraft()
    {
        _messageId = _member = null;
        _isPublished = false;
        _updates.Clear();
        _draft.Clear();
    }

    /// <summary>Throws after the end of the attempt, since members of a team may outlive it.</summary>
    private async Task WriteAsync(Func<Task> write)
    {
        await _writing.WaitAsync();
        try
        {
            Ended.ThrowIfCancellationRequested();
            await write();
        }
        finally
        {
            _writing.Release();
        }
    }

    private async Task WriteAfterStopAsync(Func<CancellationToken, Task> write)
    {
        await _writing.WaitAsync();
        using var time = new CancellationTokenSource(TimeAfterStop);
        try
        {
            // An attempt is also cancelled when another one takes over, which then writes the transcript.
            var task = await Services.Tasks.GetAsync(Info.Request.Id, time.Token);
            if (task is { State: TaskState.Cancelled } or { Undo: { Ending.State: TaskState.Cancelled, HasBegun: false } }) await write(time.Token);
        }
        catch (Exception error) when (error is AgentNetException or OperationCanceledException)
        {
            // The task was forgotten, or the node is stopping. The transcript then shows the call without its result.
        }
        finally
        {
            _writing.Release();
        }
    }
}
