using System.Text;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Common.Compatibility;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Models.Servers;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>Keeps the requests of a task within the context of their model, and never changes its session. The timeline shows when one was shortened.</summary>
internal sealed class ContextFit(ContextWindow window, TaskContext context)
{
    // The share of the context for instructions, tools and messages. The rest is for the answer and for errors of the estimate.
    private const double InputShare = 0.75;

    // Programs for 0.2 pay for earlier turns only up to this share, unless the current turn is a large one.
    private const double HistoryShare = 0.5;
    private const double LargeTurnShare = 0.125;

    // The limits that are tried after a refusal are fixed steps. Then each turn finds the same one, and its request begins like the one before.
    private const long FirstStep = 1 << 22;
    private const double StepFactor = 0.75;

    private bool _isNoted;
    private bool _omitsDocuments;
    private long? _limitAfterRefusal;
    private bool _isLimitOfConversation;

    /// <summary>Null for a task by itself. A conversation that was forgotten begins with another task.</summary>
    private string? Conversation => field ??= AgentId.IsConversation(context.AgentId) && context.History is [var first, ..]
        ? TaskIds.Hash(Encoding.UTF8.GetBytes($"{context.Exchange?.Owner} {first.TaskId}"))
        : null;

    /// <summary>Returns the messages of one request with their files, shortened if necessary.</summary>
    /// <param name="hasEarlier">False leaves out all files of earlier messages.</param>
    public async Task<IReadOnlyList<ChatMessage>> FitAsync(IReadOnlyList<ChatMessage> messages, ChatOptions? options, ModelFiles files, bool hasEarlier = true)
    {
        var taken = TokenEstimate.Of(options);
        var size = await window.GetAsync(context.CancellationToken, options?.ModelId);
        var limit = Math.Min((long?)(size * InputShare) ?? int.MaxValue, _limitAfterRefusal ?? window.FindLimitOf(Conversation) ?? int.MaxValue);
        if (limit == int.MaxValue && !_omitsDocuments) return await files.LoadAsync(messages, hasEarlier);

        var keepsPrice = size is not null && !context.Options.Has(Change.ThreadsFillMoreContext);
        if (keepsPrice && TokenEstimate.Of(messages.Skip(FindQuestion(messages))) < size * LargeTurnShare)
            limit = Math.Min(limit, (long)(size!.Value * HistoryShare) + taken);

        // Only the files of turns that stay are read, and only then is their size known.
        var kept = HistoryFit.Shorten(messages, limit - taken, FindQuestion(messages));
        var question = FindQuestion(kept);
        var loaded = await files.LoadAsync(kept, hasEarlier);
        var fitted = loaded;
        if (_omitsDocuments) fitted = [.. loaded.Select((message, index) => index < question ? LeaveOutDocuments(message) : message)];
        if (!loaded.SequenceEqual(kept)) fitted = HistoryFit.Shorten(fitted, limit - taken, question);

        // The estimate for a document is too rough to refuse it.
        if (window.StrictSize is { } strict && TokenEstimate.Of(fitted) + taken is var tokens && tokens > strict && !fitted.Any(HasDocument))
        {
            throw new PermanentTaskException(
                "context-exceeded",
                $"The text is too long for the language model: it has about {tokens:N0} tokens with the instructions and tools, and the model takes "
                + $"{strict:N0}. Send a shorter one, or use a model with a larger context.");
        }

        if (kept != messages || fitted != loaded) Note(messages.Count - fitted.Count);
        return fitted;
    }

    /// <summary>Returns a shorter request than the one that the server has refused as too long, or null if there is none.</summary>
    /// <param name="messages">The whole conversation.</param>
    public async Task<IReadOnlyList<ChatMessage>?> ShortenRefusedAsync(
        IReadOnlyList<ChatMessage> messages, IReadOnlyList<ChatMessage> refused, ChatOptions? options, ModelFiles files, bool hasEarlier, Refusal refusal)
    {
        var (tokens, taken) = (TokenEstimate.Of(refused), TokenEstimate.Of(options));
        if (window.Learn(refusal, options?.ModelId) && await TryAsync() is { } withinSize) return withinSize;

        // The estimate was too low, most likely that of a document.
        var hasDocument = refused.Any(HasDocument);
        _omitsDocuments |= hasDocument;
        if (hasDocument && await TryAsync() is { } withoutDocuments) return withoutDocuments;
        if (tokens + taken < ContextWindow.MinSize) return null;

        _limitAfterRefusal = FirstStep;
        while (_limitAfterRefusal >= tokens + taken) _limitAfterRefusal = (long)(_limitAfterRefusal * StepFactor);

        // A request with a document or too many bytes says nothing about the next turns.
        _isLimitOfConversation = !hasDocument && refusal.Status != 413;
        return await TryAsync();

        async Task<IReadOnlyList<ChatMessage>?> TryAsync() =>
            await FitAsync(messages, options, files, hasEarlier) is var shorter && TokenEstimate.Of(shorter) < tokens ? shorter : null;
    }

    /// <summary>Notes that the server has accepted a request, so that the next turns of this conversation are not refused first.</summary>
    public void Accept()
    {
        if (_isLimitOfConversation && Conversation is { } conversation) window.SetLimitOf(conversation, _limitAfterRefusal!.Value);
    }

    /// <summary>The question need not be the last message of the user: context providers, steering and the members of a team add others.</summary>
    public int FindQuestion(IReadOnlyList<ChatMessage> messages)
    {
        var asked = context.Exchange?.Input.Messages.Reverse().TakeWhile(message => message.Role == ChatRole.User).LastOrDefault()?.Text;
        var ofUser = Enumerable.Range(0, messages.Count).Where(index => messages[index].Role == ChatRole.User && !HistoryFit.IsRetrieved(messages[index]));

        // Without an exchange there are no earlier turns.
        if (context.Exchange is null) return ofUser.FirstOrDefault();

        var noted = HistoryFit.LeftOut + asked;
        return ofUser.Reverse().FirstOrDefault(index => messages[index].Text is var text && (text == asked || text == noted), ofUser.LastOrDefault());
    }

    private static bool IsDocument(AIContent content) => content is DataContent file && !file.HasTopLevelMediaType("image");

    private static bool HasDocument(ChatMessage message) => message.Contents.Any(IsDocument);

    private static ChatMessage LeaveOutDocuments(ChatMessage message)
    {
        if (!HasDocument(message)) return message;

        var plain = message.Clone();
        plain.Contents = [.. message.Contents.Select(content => IsDocument(content) ? HistoryFit.LeaveOut((DataContent)content) : content)];
        return plain;
    }

    private void Note(int leftOut)
    {
        if (_isNoted) return;

        _isNoted = true;
        var now = context.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        var what = leftOut > 0 ? $"{leftOut} older messages" : "parts of long results, texts or files";
        context.Budget.AddToTimeline(new TaskStep { Name = "context", What = $"a shorter conversation ({what} left out)", StartedAt = now, EndedAt = now });
    }
}
