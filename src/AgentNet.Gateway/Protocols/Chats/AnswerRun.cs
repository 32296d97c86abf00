using System.Runtime.CompilerServices;
using AgentNet.AI.Exchanges;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>The part of an answer that one response contains: from a step until the answer pauses or ends.</summary>
internal sealed class AnswerRun(ExchangeView view, Func<CancellationToken, IAsyncEnumerable<ExchangeUpdate>> follow)
{
    public ExchangeView View => view;

    /// <summary>The number of steps that the client has already. They go into the view, but not to the encoder.</summary>
    public int KnownSteps { get; set; }

    public async IAsyncEnumerable<object> EncodeAsync(IAnswerEncoder encoder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var appendOnly = encoder.CanRetract ? null : new AppendOnlyAnswer();
        await using var updates = ReadAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        var last = await SkipKnownStepsAsync(updates);
        foreach (var first in encoder.Begin()) yield return first;

        while (last is not null || await updates.MoveNextAsync())
        {
            var read = last ?? updates.Current;
            last = null;
            foreach (var update in WithAnswer(read, encoder).SelectMany(one => appendOnly?.Convert(one) ?? [one]))
            {
                view.Apply(update);
                var events = view.Error is { } error ? encoder.Fail(error.ToProblem()) : encoder.Encode(update);
                foreach (var encoded in events) yield return encoded;
            }
        }
    }

    /// <summary>Reads the updates that the person may see, until the end or a pause.</summary>
    public async IAsyncEnumerable<ExchangeUpdate> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var update in follow(cancellationToken))
        {
            if (view.IsShown(update)) yield return update;
            if (update is ExchangeUpdate.Paused) yield break;
        }
    }

    /// <summary>Returns the last update if the answer has fewer steps than the client says.</summary>
    private async Task<ExchangeUpdate?> SkipKnownStepsAsync(IAsyncEnumerator<ExchangeUpdate> updates)
    {
        while (view.FinishedSteps < KnownSteps && await updates.MoveNextAsync())
        {
            if (updates.Current is ExchangeUpdate.Paused or ExchangeUpdate.Ended) return updates.Current;
            view.Apply(updates.Current);
        }

        return null;
    }

    private IEnumerable<ExchangeUpdate> WithAnswer(ExchangeUpdate update, IAnswerEncoder encoder) =>
        update is ExchangeUpdate.Ended { IsJoined: true, Answer: not "" } joined && encoder.RepeatsJoinedAnswer
            ? [new ExchangeUpdate.StepStarted(view.Id), new ExchangeUpdate.TextAdded(joined.Answer), new ExchangeUpdate.StepFinished(), update]
            : [update];
}
