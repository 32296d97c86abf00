using AgentNet.Agents;
using AgentNet.Audit;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Signals;

namespace AgentNet.Workers.Operations;

/// <summary>
/// Brings a call, wait or race of a worker to its outcome, during one request. The slot of a race decides it: the first write stores either the signal
/// that the race has taken, or the index of another winner. So a race that has lost a signal has not taken it.
/// </summary>
/// <param name="contenders">Those of a race. Any other operation is its own only contender.</param>
/// <param name="requests">What the worker has sent for each contender.</param>
internal sealed class WorkerWait(
    WorkerHistory history,
    WorkerClient workers,
    AuditLog audit,
    StoredOperation operation,
    List<StoredOperation> contenders,
    IReadOnlyList<WorkerOperation> requests)
{
    private readonly WorkerCall?[] _calls =
        [.. contenders.Zip(requests, (one, request) => request.Call is { } call ? new WorkerCall(history, workers, audit, one.Begun, call) : null)];

    /// <summary>The index of the contender that has won, or null while that is open.</summary>
    public int? Winner { get; private set; } = operation.Begun.Kind == OperationKind.Race ? null : 0;

    /// <summary>Whether the task may sleep meanwhile. A short delay is not worth a new attempt.</summary>
    public bool CanSleep => Candidates.All(index => contenders[index].Begun.Kind switch
    {
        OperationKind.Call => contenders[index].Begun.Name == Question.Capability || _calls[index] is { IsPaused: true } or { ApprovalId: not null },
        OperationKind.Delay => contenders[index].Begun.Until - Now > Services.Times.LongestWaitInPlace.TotalMilliseconds,
        _ => true,
    });

    private TaskHistories Services => history.Services;

    private long Now => Services.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    private IEnumerable<int> Candidates => Winner is { } winner ? [winner] : Enumerable.Range(0, contenders.Count);

    /// <summary>Returns the index of the winner of a race, from the content of its slot.</summary>
    public static int FindWinner(JsonElement decision, List<StoredOperation> contenders)
    {
        if (decision.ValueKind == JsonValueKind.Number) return decision.GetInt32();

        var topic = decision.Deserialize<Signal>(AgentJson.Options)!.Topic;
        return contenders.FindIndex(contender => contender.Begun.Kind == OperationKind.Signal && contender.Begun.Name == topic);
    }

    /// <summary>Returns the winner with its stored outcome, or null while there is none. Submits the sub-tasks that do not exist yet.</summary>
    public async Task<StoredOperation?> TryEndAsync(CancellationToken cancellationToken)
    {
        if (contenders.FindIndex(contender => contender.End is not null) is >= 0 and var ended)
        {
            Winner = ended;
            return contenders[ended];
        }

        Winner ??= await DecideAsync(cancellationToken);
        if (Winner is not { } winner || await FindEndAsync(winner, cancellationToken) is not { } end) return null;

        // The outcome is stored last, so that the next request cancels the losers if this one is interrupted.
        foreach (var loser in _calls.Where((call, index) => call is not null && index != winner))
            await loser!.CancelAsync("Another contender of its race was faster.", cancellationToken);
        return await history.UpdateAsync(workers, change => change.End(change.Get(contenders[winner].Number), end), cancellationToken);
    }

    /// <summary>Waits until a sub-task ends, a time is over, or it is time to look for signals again.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAny(Candidates.Select(index => _calls[index] is { } call
            ? call.WaitAsync(done.Token)
            : Task.Delay(TimeToLook(contenders[index].Begun), Services.Clock, done.Token)));
        await done.CancelAsync();

        TimeSpan TimeToLook(OperationBegun begun) => TimeSpan.FromMilliseconds(Math.Clamp(begun.Until - Now, 1, Services.Times.PollInterval.TotalMilliseconds));
    }

    /// <summary>Chooses the contender that has ended first, also if several have ended while the task slept.</summary>
    private async Task<int?> DecideAsync(CancellationToken cancellationToken)
    {
        var slot = operation.Begun.Slot;
        if (await Services.Payloads.FindAsync(history.TaskId, slot, cancellationToken) is { } known) return FindWinner(JsonElement.Parse(known), contenders);

        var ended = new List<(long At, int Index)>();
        foreach (var index in Candidates)
            if (await FindEndTimeAsync(index, cancellationToken) is { } time) ended.Add((time, index));
        if (ended.Count == 0) return null;

        var first = ended.Min().Index;
        await workers.RenewAsync(history.Work, cancellationToken);
        var decision = contenders[first].Begun is { Kind: OperationKind.Signal } signal
            ? await TakeAsync(signal, cancellationToken)
            : JsonElement.Parse(await Services.Payloads.AddAsync(history.TaskId, slot, JsonSerializer.SerializeToUtf8Bytes(first), cancellationToken));

        // Another task has taken the signal.
        return decision is null ? await DecideAsync(cancellationToken) : FindWinner(decision.Value, contenders);
    }

    private async Task<long?> FindEndTimeAsync(int index, CancellationToken cancellationToken)
    {
        if (_calls[index] is { } call)
        {
            await call.LookAsync(cancellationToken);
            return call.EndedAt;
        }

        var begun = contenders[index].Begun;
        if (begun.Kind == OperationKind.Delay) return begun.Until <= Now ? begun.Until : null;

        return (await Services.Signals.PeekAsync(begun.Name, history.TaskId, TimeOf(begun.At), cancellationToken))?.SentAt.ToUnixTimeMilliseconds();
    }

    private async Task<OperationEnded?> FindEndAsync(int index, CancellationToken cancellationToken)
    {
        if (contenders[index].Begun is { Kind: OperationKind.Signal } signal)
        {
            await workers.RenewAsync(history.Work, cancellationToken);
            return await TakeAsync(signal, cancellationToken) is { } taken ? new OperationEnded { Result = ByteString.CopyFromUtf8(taken.GetRawText()) } : null;
        }

        if (await FindEndTimeAsync(index, cancellationToken) is null) return null;
        if (_calls[index] is not { } call) return new OperationEnded { Result = ByteString.CopyFromUtf8("null") };

        return await call.WaitsForPlaceAsync(cancellationToken) ? null : await call.ReadEndAsync(cancellationToken);
    }

    private Task<JsonElement?> TakeAsync(OperationBegun signal, CancellationToken cancellationToken) =>
        Services.Signals.TakeAsync([signal.Name], history.TaskId, operation.Begun.Slot, TimeOf(signal.At), TimeOf(signal.Until), cancellationToken);

    private static DateTimeOffset TimeOf(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
}
