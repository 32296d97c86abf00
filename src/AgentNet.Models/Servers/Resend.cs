using System.Runtime.CompilerServices;
using AgentNet.AI.Metering;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>Sends a request again in another form when it is refused. Once an answer has begun, its failures are passed on.</summary>
internal static class Resend
{
    /// <param name="change">Changes what the next call of send sends, and returns true. Otherwise the failure is thrown.</param>
    public static async Task<ChatResponse> WholeAsync(Func<Task<ChatResponse>> send, Func<Exception, Refusal, ValueTask<bool>> change)
    {
        while (true)
        {
            try
            {
                return await send();
            }
            catch (Exception error) when (Refusal.Of(error) is { } refusal)
            {
                if (!await change(error, refusal)) throw;
            }
        }
    }

    /// <param name="change">Changes what the next call of send sends, and returns true. Otherwise the failure is thrown.</param>
    public static async IAsyncEnumerable<ChatResponseUpdate> StreamAsync(
        Func<IAsyncEnumerable<ChatResponseUpdate>> send,
        Func<Exception, Refusal, ValueTask<bool>> change,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (true)
        {
            await using var updates = send().GetAsyncEnumerator(cancellationToken);

            // Servers often begin with empty events, and refuse the request after them.
            var beginning = new List<ChatResponseUpdate>();
            bool hasNext;
            try
            {
                while ((hasNext = await updates.MoveNextAsync()) && IsEmpty(updates.Current)) beginning.Add(updates.Current);
            }
            catch (Exception error) when (Refusal.Of(error) is { } refusal)
            {
                if (await change(error, refusal)) continue;
                throw;
            }

            foreach (var update in beginning) yield return update;
            for (; hasNext; hasNext = await updates.MoveNextAsync()) yield return updates.Current;
            yield break;
        }
    }

    // The token of a response in the background must be stored at once.
    private static bool IsEmpty(ChatResponseUpdate update) =>
        update.ContinuationToken is null && update.Contents.All(content => content is TextContent { Text: "" });
}
