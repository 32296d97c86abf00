using System.Runtime.CompilerServices;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.Metering;

/// <summary>Counts the requests that tasks send through a client of the program's services, and keeps them within their budgets.</summary>
/// <param name="entry">The entry of the settings under which the client is registered.</param>
/// <param name="ownsClient">Whether the client is disposed with this one.</param>
internal class MeteredChatClient(IChatClient client, ModelPrice? entry, bool ownsClient) : DelegatingChatClient(client)
{
    // Most models accept this limit for an answer, and Azure counts a limit against the tokens of a minute.
    private const int LongestAnswer = 16_000;

    public ModelPrice? Entry => entry;

    /// <summary>A replay compares models, so no other one may answer it.</summary>
    protected virtual bool MayFallBack => false;

    // Code that a task has started may outlive it.
    private static TaskContext? CountedTask => TaskContext.Current is { HasEnded: false, Budget.IsReservedByAgent: false } context ? context : null;

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetAsync(named: null, messages as IReadOnlyList<ChatMessage> ?? [.. messages], options, cancellationToken);

    /// <param name="named">The meter of a request that has a name.</param>
    public async Task<ChatResponse> GetAsync(ModelMeter? named, IReadOnlyList<ChatMessage> sent, ChatOptions? options, CancellationToken cancellationToken)
    {
        if (CountedTask is not { } context) return await base.GetResponseAsync(sent, options, cancellationToken);

        await using var meter = named ?? CreateMeter(context, sent, options);
        while (true)
        {
            var limited = await ReserveAsync(meter, options, cancellationToken);
            try
            {
                return await SendAsync(limited);
            }
            catch (Exception error)
            {
                if (!await meter.TryAgainAsync(error, hasOutput: false, cancellationToken)) throw;
            }
        }

        async Task<ChatResponse> SendAsync(ChatOptions? limited)
        {
            try
            {
                return await meter.WatchAsync(() => meter.Route(InnerClient).GetResponseAsync(sent, limited, cancellationToken));
            }
            catch (Exception error) when (Shorten(limited, options, error) is { } shorter)
            {
                return await meter.WatchAsync(() => meter.Route(InnerClient).GetResponseAsync(sent, shorter, cancellationToken));
            }
        }
    }

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        StreamAsync(named: null, messages as IReadOnlyList<ChatMessage> ?? [.. messages], options, cancellationToken);

    /// <inheritdoc cref="GetAsync"/>
    public IAsyncEnumerable<ChatResponseUpdate> StreamAsync(
        ModelMeter? named, IReadOnlyList<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) => CountedTask is { } context
        ? CountAsync(() => named ?? CreateMeter(context, messages, options), messages, options, cancellationToken)
        : base.GetStreamingResponseAsync(messages, options, cancellationToken);

    // A program that looks for its own class finds it, although that class may not offer itself as a service.
    public override object? GetService(Type serviceType, object? serviceKey = null) =>
        base.GetService(serviceType, serviceKey) ?? (serviceKey is null && serviceType.IsInstanceOfType(InnerClient) ? InnerClient : null);

    protected override void Dispose(bool disposing) => base.Dispose(disposing && ownsClient);

    /// <summary>Returns the options with the limit that the budget allows.</summary>
    private static async Task<ChatOptions?> ReserveAsync(ModelMeter meter, ChatOptions? options, CancellationToken cancellationToken)
    {
        var reserved = await meter.ReserveAsync(options?.MaxOutputTokens, LongestAnswer, cancellationToken);
        if (reserved is { OutputTokens: 0 })
            throw new PermanentTaskException(Problem.BudgetExceeded, $"The budget of {reserved.Budget.Describe()} is used up. Give the task a larger budget.");

        return reserved?.OutputTokens is < int.MaxValue and { } limit && limit != options?.MaxOutputTokens ? WithLimit(options, (int)limit) : options;
    }

    /// <summary>Returns a lower limit if the server may have refused the one that was added here, since its model cannot write so much.</summary>
    private static ChatOptions? Shorten(ChatOptions? limited, ChatOptions? options, Exception error) =>
        options?.MaxOutputTokens is null && limited?.MaxOutputTokens > TaskBudget.UsualAnswer
        && error.Message.Contains("tokens", StringComparison.OrdinalIgnoreCase)
            ? WithLimit(options, TaskBudget.UsualAnswer)
            : null;

    private static ChatOptions WithLimit(ChatOptions? options, int limit)
    {
        var limited = options?.Clone() ?? new ChatOptions();
        limited.MaxOutputTokens = limit;
        return limited;
    }

    private ModelMeter CreateMeter(TaskContext context, IReadOnlyList<ChatMessage> messages, ChatOptions? options) =>
        new(context, InnerClient, entry, messages, options) { MayFallBack = MayFallBack };

    private async IAsyncEnumerable<ChatResponseUpdate> CountAsync(
        Func<ModelMeter> createMeter, IReadOnlyList<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var meter = createMeter();
        while (true)
        {
            var limited = await ReserveAsync(meter, options, cancellationToken);
            await using var answer = SendAsync(meter, messages, options, limited, cancellationToken).GetAsyncEnumerator(cancellationToken);
            for (var hasOutput = false; ; hasOutput = true)
            {
                try
                {
                    if (!await answer.MoveNextAsync()) yield break;
                }
                catch (Exception error)
                {
                    if (await meter.TryAgainAsync(error, hasOutput, cancellationToken)) break;
                    throw;
                }

                yield return answer.Current;
            }
        }
    }

    private async IAsyncEnumerable<ChatResponseUpdate> SendAsync(
        ModelMeter meter,
        IReadOnlyList<ChatMessage> messages,
        ChatOptions? options,
        ChatOptions? limited,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var answer = Send(limited);
        try
        {
            bool hasNext;
            try
            {
                hasNext = await meter.MoveNextAsync(answer);
            }
            catch (Exception error) when (Shorten(limited, options, error) is { } shorter)
            {
                await answer.DisposeAsync();
                answer = Send(shorter);
                hasNext = await meter.MoveNextAsync(answer);
            }

            for (; hasNext; hasNext = await meter.MoveNextAsync(answer)) yield return answer.Current;
        }
        finally
        {
            await answer.DisposeAsync();
        }

        IAsyncEnumerator<ChatResponseUpdate> Send(ChatOptions? sent) =>
            meter.Route(InnerClient).GetStreamingResponseAsync(messages, sent, cancellationToken).GetAsyncEnumerator(cancellationToken);
    }
}
