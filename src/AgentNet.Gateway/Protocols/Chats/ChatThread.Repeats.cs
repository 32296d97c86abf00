using AgentNet.Common.Compatibility;
using AgentNet.Exchanges;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Messages that are sent again: to resume their answer, to try again, to regenerate it, or with another text.</summary>
internal sealed partial class ChatThread
{
    // A running step gets 10 s to finish before the undos begin.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The id that the client has given to this request, if its protocol has one.</summary>
    public string? RequestId { get; init; }

    /// <summary>
    /// Whether a page that sends a message again wants another answer. Pages for 0.2 resume a stopped or earlier answer
    /// with the same request.
    /// </summary>
    public bool ExpectsRegeneration =>
        _request.Get<AgentNetOptions>().Has(Change.RepeatedMessagesRegenerate) || _request.Get<GatewayOptions>().ReplaceByHistory;

    /// <summary>Finds the newest exchange of a message that was sent before.</summary>
    public async Task<Exchange?> FindSentAsync(string? messageId)
    {
        var key = NewMessage.CheckId(messageId);
        if (await FindSaltAsync() is not { } salt) return null;

        // Most messages are new, and their submission needs the second answer.
        var id = ExchangeIdOf(salt, key);
        var (finding, checking) = (FindAsync(id), Tasks.CheckIdAsync(id, Aborted));
        await Task.WhenAll(finding, checking);
        _freeId = await checking;
        var known = await finding;
        while (known is { IsNewest: false } && await FindAsync(ExchangeIdOf(salt, KeyAfter(known))) is { } later) known = later;
        return known;
    }

    /// <summary>
    /// Answers a message anew if its text has changed, its answer has failed, or the client asks for that. Files are not compared, since a reloaded page
    /// has only links.
    /// </summary>
    /// <param name="read">Reads the message of the request.</param>
    /// <returns>Null if the request only joins the exchange.</returns>
    public async Task<AnswerRun?> RepeatAsync(Exchange known, string text, bool regenerates, Func<ChatMessage> read)
    {
        var mayChange = known.IsNewest && IdempotencyKey.Of(_request.Http.Request) == "";
        if (TextOf(known) != text)
        {
            return mayChange && await CanReplaceAsync(known)
                ? await SendInsteadAsync(known, read)
                : throw new AgentNetException("duplicate-id", "This message was sent before, and can no longer be changed. Send a new one.");
        }

        if (!(regenerates || (mayChange && known.State == ExchangeState.Failed)) || known.State == ExchangeState.Running) return null;
        if (!await CanReplaceAsync(known))
        {
            // With earlier defaults, the client gets the same answer again.
            return regenerates && _request.Get<AgentNetOptions>().Has(Change.OnlyModelsRegenerate)
                ? throw new AgentNetException("not-last-message", "This answer cannot be regenerated, since its work would be done twice. Send a new message.")
                : null;
        }

        if (known.IsNewest) return await SendInsteadAsync(known, () => known.Input[0]);
        if (!HasNoAnswer(known) || known.ReplacedBy is not null)
            return ExpectsRegeneration ? throw NotLast() : null;

        // Later answers have built on this one, so it stays, and the retry is a further message.
        return await SendAsync(new ChatMessage(ChatRole.User, known.Input[0].Contents) { MessageId = KeyAfter(known) });
    }

    /// <summary>Sends a message in place of the last exchange. A repeated request, or the same one from another tab, joins the first.</summary>
    public async Task<AnswerRun> ReplaceAsync(Exchange old, string text, Func<ChatMessage> read)
    {
        if (old.ReplacedBy is { } id && await GetAsync(id) is var newer && TextOf(newer) == text) return Follow(newer);
        return old.IsNewest && await CanReplaceAsync(old) ? await SendInsteadAsync(old, read) : throw NotLast();
    }

    /// <summary>Only what the person has sent through a chat can be replaced.</summary>
    public async Task<bool> CanReplaceAsync(Exchange old) =>
        old.TaskId.StartsWith(IdPrefix, StringComparison.Ordinal) && old.Input is [{ MessageId: not null } message] && message.Role == ChatRole.User
        && (HasNoAnswer(old) || await Client.CanReplaceAsync(_request.Agent, Aborted));

    private static bool HasNoAnswer(Exchange exchange) => exchange.State is ExchangeState.Failed or ExchangeState.Stopped;

    private static string KeyAfter(Exchange exchange) => $"after-{exchange.TaskId}";

    private static AgentNetException NotLast() => new("not-last-message", "Only the last message can be edited or answered again. Reload the chat.");

    private Task<AnswerRun> SendInsteadAsync(Exchange old, Func<ChatMessage> read)
    {
        foreach (var file in old.Input[0].Contents.OfType<HostedFileContent>()) _request.KeptFiles[CreateView(old.TaskId).ViewOf(file).Url] = file;
        var message = read();
        return SendAsync(message, key: message.MessageId == old.Input[0].MessageId ? KeyAfter(old) : message.MessageId!, old);
    }

    /// <summary>The new answer must know which calls remain in effect, so it cannot begin while they are being undone.</summary>
    private async Task EndAsync(Exchange old)
    {
        if (old.State is not (ExchangeState.Running or ExchangeState.Paused)) return;

        await StopAsync(old);
        using var time = CancellationTokenSource.CreateLinkedTokenSource(Aborted);
        time.CancelAfter(StopTimeout);
        try
        {
            await Tasks.WaitAsync(old.TaskId, time.Token);
        }
        catch (OperationCanceledException) when (!Aborted.IsCancellationRequested)
        {
            throw new AgentNetException("still-undoing", "The earlier answer was stopped, and its work is still being undone. Try again later.");
        }
    }
}
