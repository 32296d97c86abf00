using System.Globalization;
using AgentNet.Messages;

namespace AgentNet.Workers.Operations;

/// <summary>
/// How far a step of a worker is. A step is stored when it has ended, so it costs one write. With retries of its own, each failed try adds a delay
/// below the step, so the count and the backoff survive the worker.
/// </summary>
/// <param name="Ended">The step, if it has an outcome.</param>
/// <param name="Backoff">The delay before the next try, if it is not over.</param>
/// <param name="Try">The number of the try that is to run, from 1.</param>
internal sealed record WorkerStep(StoredOperation? Ended = null, StoredOperation? Backoff = null, int Try = 0)
{
    /// <summary>Stores the result or failure that the worker has sent, unless it is known, and returns what comes next.</summary>
    public static WorkerStep Advance(HistoryChange change, OperationBegun begun, WorkerOperation request, DateTimeOffset now)
    {
        var step = change.Find(begun);
        if (step?.End is not null) return new(Ended: StoredOperation.Of(step));
        if (request.Result is not null) return new(Ended: change.End(step ?? change.Begin(begun), new OperationEnded(), request.Result));

        var delays = step is null ? [] : change.GetContenders(step);
        if (request.Failure is { } failure && (request.Try is null || request.Try > delays.Count))
        {
            step ??= change.Begin(begun);

            // A step that has ended before and runs again, because its task is retried, has all its retries again.
            var round = step.EndPosition.ToString(CultureInfo.InvariantCulture);
            var retries = delays.Count(delay => delay.Begun.Identity == round);
            if (request.Retries is not { } options || failure.Permanent || retries >= options.MaxRetries)
            {
                var last = new Problem(failure) { Permanent = failure.Permanent || request.Retries is not null };
                return new(Ended: change.End(step, StoredOperation.EndWith(last)));
            }

            var wait = new WorkerOperation(OperationKind.Delay, $"{begun.Name} retry {retries + 1}") { Time = options.DelayBefore(retries + 1) };
            delays.Add(change.Begin(new OperationBegun(wait.Describe(now)) { Parent = step.Number, Identity = round }));
        }

        if (delays is [.., { End: null } backoff])
        {
            if (backoff.Begun.Until > now.ToUnixTimeMilliseconds()) return new(Backoff: StoredOperation.Of(backoff));

            change.End(backoff, new OperationEnded { Result = ByteString.CopyFromUtf8("null") });
        }

        return new(Try: delays.Count + 1);
    }
}
