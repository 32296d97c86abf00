using AgentNet.Common;
using AgentNet.Messages;

namespace AgentNet.Tasks.Feed;

/// <summary>Asks the <see cref="FeedRelay"/> of another node for results and events. Each request is complete, so any relay can answer the next one.</summary>
internal sealed class RelayClient : IDisposable
{
    private const int BatchSize = 2000;

    private static readonly TimeSpan AnswerTimeout = 2 * FeedRelay.MaxTurnWait;

    private readonly ICanTell _relay;
    private readonly Gatherer<string> _awaited;
    private readonly CancellationTokenSource _replaced = new();

    /// <param name="recipient">Receives the results.</param>
    public RelayClient(ICanTell relay, IActorRef recipient)
    {
        _relay = relay;
        _awaited = new(ids =>
        {
            foreach (var some in ids.Chunk(BatchSize)) relay.Tell(new AwaitResults { TaskIds = { some } }, recipient);
        });
    }

    public void AskForResult(string taskId) => _awaited.Add(taskId);

    /// <summary>Returns null if the request must be repeated: the relay has not answered, or was replaced.</summary>
    /// <param name="taskIds">Null for all tasks.</param>
    public async Task<TaskFeed.TurnsRead?> TryWaitForTurnsAsync(long after, IEnumerable<string>? taskIds, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_replaced.Token, cancellationToken);
        try
        {
            var request = new AwaitTurns { After = after, TaskIds = { taskIds ?? [] }, AllTasks = taskIds is null };
            var answer = await _relay.Ask<TurnsRelayed>(request, AnswerTimeout, end.Token);

            // A relay that has just started knows no turn yet.
            return answer.Last < 0 ? null : new([.. answer.Turns.Select(ToTurn)], answer.IsWhole, answer.Last);
        }
        catch (Exception error) when (error is AskTimeoutException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Ends the open requests, and any that begin later.</summary>
    public void Dispose() => _ = _replaced.CancelAsync();

    private static Turn ToTurn(TurnExcerpt excerpt)
    {
        foreach (var (happened, index) in excerpt.Events.Zip(excerpt.Indexes)) happened.Id = new EventId(excerpt.Sequence, index);
        return new Turn { Sequence = excerpt.Sequence, Events = { excerpt.Events }, IsExcerpt = true };
    }
}
