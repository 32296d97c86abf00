using AgentNet.Messages;
using AgentNet.ReadyAgents.Models.Servers;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Keeps the conversation of a task within the context of its model. The timeline shows when something was left out.</summary>
internal sealed class ContextFit(ContextWindow window, TaskContext context)
{
    // The share of the context for instructions, tools and messages. The rest is for the answer and for errors of the estimate.
    private const double InputShare = 0.75;

    // The share of the context for earlier turns, which leaves room for the current one.
    private const double HistoryShare = 0.5;

    // The share of a refused length that is tried next.
    private const double ShareAfterRefusal = 0.75;

    private bool _isNoted;
    private int? _sizeAfterRefusal;
    private bool _isSizeOfModel;

    /// <summary>Shortens the history of the conversation, which would otherwise grow without limit.</summary>
    public async Task ShortenHistoryAsync(InMemoryChatHistoryProvider history, AgentSession session)
    {
        if (await window.GetAsync(context.CancellationToken) is not { } size) return;

        var messages = history.GetMessages(session);
        history.SetMessages(session, await ShortenAsync(messages, (long)(size * HistoryShare)));
    }

    /// <summary>Shortens the messages of one request if necessary.</summary>
    public async Task<IReadOnlyList<ChatMessage>> FitAsync(IReadOnlyList<ChatMessage> messages, ChatOptions? options)
    {
        if ((_sizeAfterRefusal ?? await window.GetAsync(context.CancellationToken)) is not { } size) return messages;

        var functions = options?.Tools?.OfType<AIFunctionDeclaration>().Sum(function => function.Description.Length + function.JsonSchema.GetRawText().Length) ?? 0;
        var taken = (functions + (options?.Instructions?.Length ?? 0)) / 4;
        var fitted = await ShortenAsync(messages, (long)(size * InputShare) - taken);
        if (window.StrictSize is not { } strict || HistoryFit.EstimateTokens(fitted) + taken <= strict) return fitted;

        throw new PermanentTaskException(
            "context-exceeded",
            $"The text is too long for the language model, which takes about {strict:N0} tokens at once with its instructions and tools. "
            + "Send a shorter one, or use a model with a larger context.");
    }

    /// <summary>Shortens messages that the server has refused as too long. Returns null if they cannot be shortened.</summary>
    public async Task<IReadOnlyList<ChatMessage>?> ShortenRefusedAsync(IReadOnlyList<ChatMessage> messages, ChatOptions? options, Refusal refusal)
    {
        var tokens = HistoryFit.EstimateTokens(messages);
        if (tokens < ContextWindow.MinSize) return null;

        _sizeAfterRefusal = (int)(Math.Min(tokens, refusal.ContextTokens ?? tokens) * ShareAfterRefusal);

        // A request with too many bytes, such as one with a large picture, says nothing about the tokens that fit.
        _isSizeOfModel = refusal.Status != 413 || refusal.ContextTokens is not null;
        var shortened = await FitAsync(messages, options);
        return HistoryFit.EstimateTokens(shortened) < tokens ? shortened : null;
    }

    /// <summary>Notes that the server has accepted a request. Only then does a refusal shorten the conversations of other tasks too.</summary>
    public void Accept()
    {
        if (_sizeAfterRefusal is { } size && _isSizeOfModel) window.Reduce(size);
    }

    private async Task<List<ChatMessage>> ShortenAsync(IReadOnlyList<ChatMessage> messages, long tokens)
    {
        var shortened = HistoryFit.Shorten(messages, tokens);
        if (_isNoted || shortened.SequenceEqual(messages)) return shortened;

        _isNoted = true;
        var now = context.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        await context.Budget.RecordAsync(new TaskStep
        {
            Name = "context",
            What = $"a shorter conversation ({(shortened.Count < messages.Count ? $"{messages.Count - shortened.Count} older messages" : "older results of functions")} left out)",
            StartedAt = now,
            EndedAt = now,
        });
        return shortened;
    }
}
