using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Sends a request of the program's own code, which gets the answers and exceptions of its client as they are.</summary>
/// <param name="pipeline">The outermost known layer of the client.</param>
internal sealed class PlainSender(
    TaskContext context, IChatClient model, IChatClient pipeline, IReadOnlyList<ChatMessage> messages, ChatOptions? options, bool isStreaming,
    Func<ValueTask<ModelMeter>> prepare) : RequestSender
{
    // The client of an agent may have this layer twice, and the outer one has prepared the request.
    private readonly bool _isNested = ModelMeter.IsCounting(context);

    public override bool IsCounted => MeteredChatClient.CountedTask is not null;

    // Most models accept this limit for an answer, and Azure counts a limit against the tokens of a minute.
    public override int LongestAnswer => 16_000;

    public override ValueTask<ModelMeter> PrepareAsync(CancellationToken cancellationToken) => prepare();

    public override async IAsyncEnumerable<ChatResponseUpdate> SendAsync(
        ModelMeter? meter, int? limit, bool isNearlyUsed, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var client = meter?.Route(model) ?? model;
        if (!_isNested) client = ProviderLayer.Current.Over(client, pipeline, context, isOfAddedAgent: false);

        var answer = Send(limit);
        try
        {
            bool hasNext;
            try
            {
                hasNext = await answer.MoveNextAsync();
            }
            catch (Exception error) when (MayBeAboutLimit(error, limit))
            {
                await answer.DisposeAsync();
                answer = Send(TaskBudget.UsualAnswer);
                hasNext = await answer.MoveNextAsync();
            }

            for (; hasNext; hasNext = await answer.MoveNextAsync()) yield return answer.Current;
        }
        finally
        {
            await answer.DisposeAsync();
        }

        IAsyncEnumerator<ChatResponseUpdate> Send(int? tokens) => ReadAsync(client, WithLimit(tokens), cancellationToken).GetAsyncEnumerator(cancellationToken);
    }

    /// <summary>Whether the server may have refused the limit of the budget, since its model cannot write so much.</summary>
    private bool MayBeAboutLimit(Exception error, int? limit) =>
        options?.MaxOutputTokens is null && limit > TaskBudget.UsualAnswer && error.Message.Contains("tokens", StringComparison.OrdinalIgnoreCase);

    private ChatOptions? WithLimit(int? limit)
    {
        if (limit is null || limit == options?.MaxOutputTokens) return options;

        var limited = options?.Clone() ?? new ChatOptions();
        limited.MaxOutputTokens = limit;
        return limited;
    }

    private async IAsyncEnumerable<ChatResponseUpdate> ReadAsync(
        IChatClient client, ChatOptions? sent, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (isStreaming)
        {
            await foreach (var update in client.GetStreamingResponseAsync(messages, sent, cancellationToken)) yield return update;
            yield break;
        }

        Whole = await client.GetResponseAsync(messages, sent, cancellationToken);
        foreach (var update in ProviderUsage.Split(Whole)) yield return update;
    }
}
