using AgentNet.Agents;
using AgentNet.Definitions;
using AgentNet.Messages;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>Writes the answer of one attempt: each finished message into the transcript, and the unfinished one to a <see cref="DraftPublisher"/>.</summary>
internal sealed class ExchangeWriter : IAsyncDisposable
{
    private static readonly TimeSpan TimeAfterStop = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _end = new();
    private readonly List<ChatResponseUpdate> _updates = [];
    private readonly List<TranscriptEntry> _entries;
    private readonly HashSet<string> _stored;
    private readonly DraftPublisher? _drafts;
    private readonly CancellationToken _stop;
    private string? _messageId;
    private string? _stepId;

    private ExchangeWriter(
        ExchangeServices exchanges, TaskInfo task, Token attempt, ChatInput input, List<TranscriptEntry> entries, Action<Payload>? publish,
        CancellationToken stop)
    {
        Services = exchanges;
        Info = task;
        Input = input;
        Owner = ExchangeServices.OwnerOf(task.Request);
        _entries = entries;
        _stored = [.. entries.Skip(1).SelectMany(entry => entry.Messages).Select(message => message.MessageId).OfType<string>()];
        _stop = stop;
        if (publish is null) return;

        var taskId = Tenant.Current.Enter(task.Request.Id);
        _drafts = new DraftPublisher(exchanges.Live, task.Number, AnswerPart.WriterOf(attempt), StorePartAsync, Ended);

        async Task StorePartAsync(AnswerPart part) =>
            publish(await exchanges.Payloads.Patient.SaveAsync(
                taskId, JsonSerializer.SerializeToUtf8Bytes(part, AgentJson.Options), AnswerPart.ContentType, stop));
    }

    public ExchangeServices Services { get; }

    /// <summary>The task at the beginning of this attempt.</summary>
    public TaskInfo Info { get; }

    public ChatInput Input { get; }

    public string Owner { get; }

    /// <summary>Whether readers get the parts of this writer. Callers that have sent a plain text expect plain parts instead.</summary>
    public bool PublishesParts => _drafts is not null;

    /// <summary>The task whose exchange this message has steered, if any.</summary>
    public string? JoinedTo => _entries[^1].JoinedTo;

    /// <summary>Cancelled when the attempt has ended, also because the task sleeps.</summary>
    public CancellationToken Ended => _end.Token;

    /// <summary>What the conversation remembers of the transcript with this turn, see <see cref="UnfinishedExchanges"/>.</summary>
    public (long Last, IReadOnlyList<long> Open)? Positions { get; set; }

    public static Task<ExchangeWriter> OpenAsync(
        ExchangeServices exchanges, string taskId, Token attempt, ChatInput input, Action<Payload>? publish, CancellationToken stop) =>
        Retry.WhileUnavailableAsync(
            async () =>
            {
                var task = await exchanges.Tasks.GetAsync(taskId, stop);
                var entries = await exchanges.Store.ReadAsync(ExchangeServices.OwnerOf(task.Request), task.Number, 0, stop);
                if (entries.Count == 0) entries.Add(await exchanges.BeginAsync(task, input, await exchanges.GetLastTurnAsync(stop), stop));
                return new ExchangeWriter(exchanges, task, attempt, input, entries, publish, stop);
            },
            stop);

    /// <summary>Adds what the agent has streamed. Another id begins the next message.</summary>
    public async Task AddAsync(string? messageId, ChatRole? role, IList<AIContent> contents)
    {
        foreach (var result in contents.OfType<FunctionResultContent>()) await AddResultAsync(result);
        List<AIContent> own = [.. contents.Where(content => content is not (FunctionResultContent or UsageContent or TextContent { Text: "" }))];
        if (own.Count == 0) return;

        if (!string.IsNullOrEmpty(messageId) && messageId != _messageId) await FinishMessageAsync();
        _messageId = string.IsNullOrEmpty(messageId) ? _messageId : messageId;
        _updates.Add(new ChatResponseUpdate(role ?? ChatRole.Assistant, own));

        // A replay passes the messages that earlier attempts have stored.
        if (_drafts is null || role == ChatRole.User || (_messageId is not null && _stored.Contains(_messageId))) return;

        await _drafts.AddAsync(_entries.Count, string.Concat(own.OfType<TextReasoningContent>().Select(content => content.Text)), _updates[^1].Text);
    }

    /// <summary>Stores the call of a function that is about to run, so that the next exchange knows of every call that may have had an effect.</summary>
    public async Task BeginCallAsync()
    {
        await FinishMessageAsync();
        await HaltIfEndedAsync();
    }

    /// <summary>Notes that the current call cannot have an effect yet. A replay finds the notes of the earlier attempt.</summary>
    public Task BeginApprovalAsync() => _entries[^1].AwaitsApproval is null ? AppendAsync(new([]) { AwaitsApproval = true }, _stop) : Task.CompletedTask;

    public async Task EndApprovalAsync()
    {
        if (_entries[^1].AwaitsApproval == true) await AppendAsync(new([]) { AwaitsApproval = false }, _stop);
        await HaltIfEndedAsync();
    }

    /// <summary>Does not return if the task has ended. An attempt learns of that only after a moment, and later than of its sub-tasks.</summary>
    public async Task HaltIfEndedAsync()
    {
        var task = await Retry.WhileUnavailableAsync(() => Services.Tasks.GetAsync(Info.Request.Id, _stop), _stop);
        if (task.EndedAt > 0) await Task.Delay(Timeout.InfiniteTimeSpan, _stop);
    }

    /// <summary>Stores the result of a call. A function that ends after the exchange was stopped has had its effect, so its result is stored too.</summary>
    public async Task AddResultAsync(FunctionResultContent result, HostedFileContent? file = null)
    {
        await FinishMessageAsync();

        // Some servers use the same id for a call in each answer.
        var message = new ChatMessage(ChatRole.Tool, [new FunctionResultContent(result.CallId, result.Result)]) { MessageId = $"{_stepId} {result.CallId}" };
        if (file is not null) message.Contents.Add(file);
        if (_stop.IsCancellationRequested) await StoreAfterStopAsync(message);
        else await StoreAsync(message, isLast: false, _stop);
    }

    /// <summary>Completes the exchange. The result of an agent that has written no messages becomes its answer.</summary>
    public async Task FinishAsync(ReadOnlyMemory<byte> result)
    {
        if (_entries[^1].IsLast) return;

        var message = TakeMessage() ?? (_entries.Count == 1 ? new ChatMessage(ChatRole.Assistant, ChatInput.TextOf(result)) : null);
        await StoreAsync(message, isLast: true, _stop);
    }

    public Task<HostedFileContent> StoreFileAsync(DataContent file) =>
        Retry.WhileUnavailableAsync(() => Services.Files.StoreAsync(Owner, file, _stop), _stop);

    /// <summary>Outside of a conversation, the files of a retry are still with the task that has failed.</summary>
    public async Task<DataContent?> FindFileAsync(string id)
    {
        foreach (var owner in Info.Request.RetryOf.Select(Tenant.Current.Enter).Prepend(Owner))
            if (await Retry.WhileUnavailableAsync(() => Services.Files.FindAsync(owner, id, _stop), _stop) is { } file) return file;
        return null;
    }

    /// <summary>Keeps the unfinished text of an exchange that was stopped, since the person has read it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        try
        {
            if (_stop.IsCancellationRequested && TakeMessage() is { Text: not "" } draft)
                await StoreAfterStopAsync(new ChatMessage(ChatRole.Assistant, draft.Text) { MessageId = draft.MessageId });
        }
        finally
        {
            _drafts?.Close();
        }
    }

    private async Task FinishMessageAsync()
    {
        if (TakeMessage() is { } message) await StoreAsync(message, isLast: false, _stop);
    }

    private ChatMessage? TakeMessage()
    {
        if (_updates.Count == 0) return null;

        // Signatures and encrypted reasoning are of no use to readers, and stay in the session.
        var contents = _updates.ToChatResponse().Messages.SelectMany(message => message.Contents)
            .Select(content => content is TextReasoningContent reasoning ? new TextReasoningContent(reasoning.Text) : content);
        var taken = new ChatMessage(_updates[0].Role!.Value, [.. contents]) { MessageId = _messageId };
        _stepId = _messageId ?? $"{_entries.Count}";
        _messageId = null;
        _updates.Clear();
        return taken;
    }

    private async Task StoreAsync(ChatMessage? message, bool isLast, CancellationToken stop)
    {
        if (message?.MessageId is { } id && _stored.Contains(id)) message = null;
        if (message is null && !isLast) return;

        ChatMessage[] stored = message is null ? [] : [await Retry.WhileUnavailableAsync(() => Services.Files.StoreAsync(Owner, message, stop), stop)];
        await AppendAsync(new TranscriptEntry(stored) { IsLast = isLast }, stop);
    }

    private async Task AppendAsync(TranscriptEntry entry, CancellationToken stop)
    {
        entry = entry with { AfterTurn = await Retry.WhileUnavailableAsync(() => Services.GetLastTurnAsync(stop), stop) };
        await Retry.WhileUnavailableAsync(() => Services.Store.AddAsync(Owner, Info.Number, _entries.Count, entry, stop), stop);
        _entries.Add(entry);
        if (entry.Messages is [{ MessageId: { } id }]) _stored.Add(id);
        if (_drafts is not null && !entry.IsLast && !_stop.IsCancellationRequested) await _drafts.AnnounceAsync(_entries.Count);
    }

    private async Task StoreAfterStopAsync(ChatMessage message)
    {
        using var time = new CancellationTokenSource(TimeAfterStop);
        try
        {
            // An attempt is also cancelled when another one takes over, which then writes the transcript.
            if ((await Services.Tasks.GetAsync(Info.Request.Id, time.Token)).State == TaskState.Cancelled) await StoreAsync(message, isLast: false, time.Token);
        }
        catch (Exception error) when (error is AgentNetException or OperationCanceledException)
        {
            // The task was forgotten, or the node is stopping. The transcript then shows the call without its result.
        }
    }
}
