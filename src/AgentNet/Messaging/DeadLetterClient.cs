using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Messaging;

/// <summary>Sends the event of a webhook again, and returns the outcome.</summary>
internal delegate Task<object?> ResendEvent(DeadLetter letter, CancellationToken cancellationToken);

/// <summary>Lists, resends and deletes the messages that no agent took and the events of webhooks that were not sent, from any node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DeadLetterClient(MessageClient messages, DeadLetterStore store)
{
    internal const int MaxPageSize = 1000;

    internal DeadLetterClient(MessageClient messages, DeadLetterStore store, DurableDeadLetters durable, ResendEvent? resendEvent = null)
        : this(messages, store)
    {
        Durable = durable;
        ResendEvent = resendEvent;
    }

    private ResendEvent? ResendEvent { get; }

    private DurableDeadLetters? Durable { get; }

    /// <summary>The newest first: up to 1000 of durable messages, and 1000 others. They are kept as long as ended tasks.</summary>
    public async Task<DeadLettersFound> GetAsync(CancellationToken cancellationToken = default) => (await ListAsync(0, MaxPageSize, cancellationToken)).Found;

    /// <summary>Returns a page of those of durable messages, whose number has no limit. The first page also has all others.</summary>
    /// <param name="before">Where the page begins; 0 for the first one.</param>
    internal async Task<(DeadLettersFound Found, long? Next)> ListAsync(long before, int limit, CancellationToken cancellationToken)
    {
        var found = before == 0 ? await GetRecordedAsync(cancellationToken) : new DeadLettersFound();
        var (durable, next) = Durable is null ? ([], null) : await Durable.GetAsync(before == 0 ? long.MaxValue : before, limit, cancellationToken);
        var letters = found.Letters.Concat(durable).OrderByDescending(letter => letter.At);
        return (new DeadLettersFound { Letters = { letters }, SilentNodes = { found.SilentNodes } }, next);
    }

    /// <summary>Sends a message again, with a new time to live, and returns the reply. If no agent takes it this time either, the dead letter stays.</summary>
    public async Task<AgentReply> ResendAsync(string id, CancellationToken cancellationToken = default) =>
        (Durable is null ? null : await Durable.TryResendAsync(id, cancellationToken))
        ?? await ResendAsync(await FindAsync(id, cancellationToken), cancellationToken);

    /// <summary>Sends all of them again: durable messages in their order, and of the others those with the highest priority first.</summary>
    public async Task<IReadOnlyList<AgentReply>> ResendAllAsync(CancellationToken cancellationToken = default)
    {
        var durable = Durable is null ? [] : await Durable.ResendAllAsync(cancellationToken);
        var letters = (await GetRecordedAsync(cancellationToken)).Letters.Where(letter => letter.Id != "")
            .Reverse().OrderByDescending(letter => letter.Message.EffectivePriority);
        var replies = await Task.WhenAll(letters.Select(async letter =>
        {
            try
            {
                return await ResendAsync(letter, cancellationToken);
            }
            catch (AgentNetException refused)
            {
                return new AgentReply { MessageId = letter.Message.Id, AgentId = ReceiverOf(letter), Problem = refused.Problem };
            }
        }));
        return [.. durable, .. replies];
    }

    public async Task DeleteAsync(string id, CancellationToken cancellationToken = default)
    {
        if (Durable is null || !await Durable.TryDeleteAsync(id, cancellationToken))
            await store.DeleteAsync([await FindAsync(id, cancellationToken)], cancellationToken);
    }

    /// <summary>Returns how many there were.</summary>
    public async Task<int> DeleteAllAsync(CancellationToken cancellationToken = default) =>
        await store.DeleteAsync((await GetRecordedAsync(cancellationToken)).Letters, cancellationToken)
        + (Durable is null ? 0 : await Durable.DeleteAllAsync(cancellationToken));

    internal static string ReceiverOf(DeadLetter letter) => letter.Webhook == "" ? letter.Message.AgentId : letter.Message.Sender;

    /// <summary>Returns all but those of durable messages.</summary>
    private async Task<DeadLettersFound> GetRecordedAsync(CancellationToken cancellationToken)
    {
        var found = await messages.GetDeadLettersAsync(cancellationToken);
        var stored = await store.ReadAsync(cancellationToken);

        // Nodes remember some that are deleted by now. Earlier versions store none.
        var letters = stored.Concat(found.Letters.Where(letter => !letter.IsStored)).OrderByDescending(letter => letter.At);
        return new DeadLettersFound { Letters = { letters }, SilentNodes = { found.SilentNodes } };
    }

    private async Task<DeadLetter> FindAsync(string id, CancellationToken cancellationToken) =>
        (await GetRecordedAsync(cancellationToken)).Letters.FirstOrDefault(letter => letter.Id == id && id != "")
        ?? throw new AgentNetException("unknown-dead-letter", $"There is no dead letter '{id}'. It may have been sent again or deleted: see `agentnet deadletters`.");

    private async Task<AgentReply> ResendAsync(DeadLetter letter, CancellationToken cancellationToken)
    {
        if (letter.Webhook != "" && ResendEvent is not null)
        {
            var sent = await ResendEvent(letter, cancellationToken);
            await store.DeleteAsync([letter], cancellationToken);
            return new AgentReply { MessageId = letter.Message.Id, AgentId = ReceiverOf(letter), Content = Payload.FromObject(sent) };
        }

        var message = letter.Message.Clone();
        if (message.AgentId == "")
            throw new AgentNetException("invalid-request", "This is a reply to a program, and programs take no messages. Read its content with `agentnet deadletters --json`.");

        (message.Id, message.ExpiresAt, message.TraceParent, message.DeadLetterId) = ("", 0, "", letter.Id);
        var reply = await messages.AskAsync(message, cancellationToken);

        // If no agent took it, it was recorded again.
        await store.DeleteAsync([letter], cancellationToken);
        return reply;
    }
}
