using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Reserves a request and sends it. If its model is down, it does so again, for the fallback or after a wait.</summary>
internal sealed class MeteredRequest(RequestSender sender, ModelMeter meter, ChatOptions? options)
{
    // An answer is cut off here when it exceeds its limit by this factor. Its length is only estimated, at four characters a token. Servers
    // that respect the limit never get this far.
    private const double Tolerance = 1.25;

    /// <summary>Whether the budget has allowed no request, so that the answer only says so.</summary>
    public bool IsStopped { get; private set; }

    public IAsyncEnumerable<ChatResponseUpdate> SendAsync(CancellationToken cancellationToken) =>
        sender.IsCounted ? CountAsync(cancellationToken) : sender.SendAsync(meter: null, limit: null, isNearlyUsed: false, cancellationToken);

    private static ChatResponseUpdate Say(string text) => new(ChatRole.Assistant, text) { FinishReason = ChatFinishReason.Stop };

    private async IAsyncEnumerable<ChatResponseUpdate> CountAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var reserved = await meter.ReserveAsync(options?.MaxOutputTokens, sender.LongestAnswer, cancellationToken);
            if (reserved is { OutputTokens: 0 })
            {
                IsStopped = true;
                yield return Say(sender.Stop(reserved.Budget));
                yield break;
            }

            int? limit = reserved?.OutputTokens is { } granted and < int.MaxValue ? (int)granted : null;
            await using var answer = sender.SendAsync(meter, limit, reserved?.NearlyUsed == true, cancellationToken).GetAsyncEnumerator(cancellationToken);
            if (await MoveNextAsync(answer, hasOutput: false, cancellationToken) is not { } hasNext) continue;

            var (reason, mostTokens) = ((ChatFinishReason?)null, sender.CutsOffAnswers ? limit * Tolerance : null);
            for (var written = 0.0; hasNext && !(written > mostTokens);)
            {
                await sender.ReceiveAsync(answer.Current);
                reason = answer.Current.FinishReason ?? reason;
                yield return answer.Current;

                written = meter.WrittenTokens;
                hasNext = await MoveNextAsync(answer, hasOutput: true, cancellationToken) == true;
            }

            if (hasNext || (reason == ChatFinishReason.Length && mostTokens is not null && limit != options?.MaxOutputTokens))
                yield return Say("\n\n[Cut short: the budget allows no longer answer.]");
            yield break;
        }
    }

    /// <summary>Returns null if the request has failed, and must be reserved and sent again.</summary>
    private async ValueTask<bool?> MoveNextAsync(IAsyncEnumerator<ChatResponseUpdate> answer, bool hasOutput, CancellationToken cancellationToken)
    {
        try
        {
            return await meter.MoveNextAsync(answer);
        }
        catch (Exception error) when (error is not TaskSleepsException && !cancellationToken.IsCancellationRequested)
        {
            sender.NoteFailure(error);
            if (await meter.TryAgainAsync(error, hasOutput, cancellationToken)) return null;
            if (sender.Explain(error) is var explained && explained != error) throw explained;
            throw;
        }
    }
}
