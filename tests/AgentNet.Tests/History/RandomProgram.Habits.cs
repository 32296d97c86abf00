using System.Collections.Concurrent;
using System.Text.Json.Serialization;

namespace AgentNet.Tests.History;

/// <summary>What people write around their calls and steps: blocks, finally, cancellation, timeouts, undos, sleeping sub-tasks and derived records.</summary>
internal sealed partial class RandomProgram
{
    private static readonly StepOptions Retries =
        new() { MaxRetries = 50, RetryDelay = TimeSpan.FromMilliseconds(2), MaxRetryDelay = TimeSpan.FromMilliseconds(2) };

    // The number of undos of each step that has one and has had its effect.
    private readonly ConcurrentDictionary<string, int> _undos = [];

    /// <summary>Checks that each step with an undo is undone if the task was cancelled, and that none is otherwise. Only a crash may repeat an undo.</summary>
    public void CheckUndos(bool isCancelled)
    {
        foreach (var (place, count) in _undos)
            if (isCancelled ? count < 1 || count > 1 + Crashes : count > 0) Faults.Enqueue($"the step {place} was undone {count} times");
    }

    private Task<Seen> EachWithUndoAsync(Run run, string loop, string place, string? key, Seen seen) =>
        SeeResultAsync(run, place, seen, BeginEachWithUndo(run, loop, place, key, seen));

    private Task<int> BeginEachWithUndo(Run run, string loop, string place, string? key, Seen seen) => run.Context.Steps.EachAsync(
        loop,
        async () =>
        {
            var result = await DoStepAsync(run, place, seen, failureRate: 0);
            _undos.TryAdd(place, 0);
            return result;
        },
        undo: result =>
        {
            Commit(new Seen([($"result of {place}", $"{result}")]));
            _undos.AddOrUpdate(place, 1, (_, count) => count + 1);
            Crash(run, chance: 0.05);
            return Task.CompletedTask;
        },
        key);

    private Task<Seen> RetryStepAsync(Run run, string place, Seen seen) =>
        SeeResultAsync(run, place, seen, run.Context.Steps.OnceAsync(place, () => DoStepAsync(run, place, seen, failureRate: 0.5), Retries));

    private static Part Throttled(Part[] parts) => (run, place, seen) =>
        ForEachAsync(LoopStyle.Semaphore, parts.Length, lanes: 2, index => parts[index](run, $"{place}.{index}", seen));

    /// <summary>The thread blocks before Task.WhenAny, as in a lock or a synchronous request. All contenders have ended before the next effect.</summary>
    private Part WhenAnyAfterBlock()
    {
        var blockMs = _shape.Next(1, 40);
        return async (run, place, seen) =>
        {
            Task[] all = [BeginStep(run, $"{place}.0", seen, failureRate: 0), BeginCall(run, $"{place}.1", seen), BeginStep(run, $"{place}.2", seen, 0)];
            Thread.Sleep(Random.Shared.Next(2) * blockMs);
            seen = See(run, seen, $"winner of {place}", Array.IndexOf(all, await Task.WhenAny(all)));
            await Task.WhenAll(all);
            return await CallAsync(run, $"{place}.then", seen);
        };
    }

    /// <summary>Steps are begun together and awaited in turn, so the first one ends the attempt while the others are running.</summary>
    private Part FailBesideSiblings()
    {
        var count = _shape.Next(1, 4);
        return async (run, place, seen) =>
        {
            var failing = FailAttemptAsync(run, $"{place}.failing", seen);
            var siblings = Enumerable.Range(0, count).Select(index => $"{place}.{index}").Select(own =>
                SeeResultAsync(run, own, seen, run.Context.Steps.OnceAsync(own, () => DoStepAsync(run, own, seen, failureRate: 0, longestMs: 150)))).ToList();
            return Seen.Join([await failing, .. await Task.WhenAll(siblings)]);
        };
    }

    /// <summary>The block must not run when the task only falls asleep.</summary>
    private Part WithFinally(Part part) => async (run, place, seen) =>
    {
        try
        {
            seen = await part(run, $"{place}.try", seen);
            return seen = See(run, seen, $"end of {place}", "reached");
        }
        finally
        {
            await StepAsync(run, $"{place}.finally", seen.Values.Contains(($"end of {place}", "reached")) ? seen : See(run, seen, $"end of {place}", "missed"));
        }
    };

    /// <summary>A new attempt must not do the work after the lock is released.</summary>
    private async Task<Seen> FailBeforeFinallyAsync(Run run, string place, Seen seen)
    {
        try
        {
            return await SeeResultAsync(run, place, seen, run.Context.Steps.OnceAsync(place, () =>
            {
                if (_final.ContainsKey($"result of {place}.finally")) Repeat($"the step {place} ran after its finally block");
                return DoStepAsync(run, place, seen, failureRate: 0.5);
            }));
        }
        finally
        {
            await StepAsync(run, $"{place}.finally", seen);
        }
    }

    private Part InSubTask(Part part) => (run, place, seen) =>
    {
        _workers[place] = (context, task) => part(Begin(context, task, place), $"{place}.sub", new Seen([]));
        return CallAsync(run, place, seen);
    };

    /// <summary>A step has a time limit of its own, which it sometimes exceeds.</summary>
    private async Task<Seen> CatchCancellationAsync(Run run, string place, Seen seen)
    {
        try
        {
            await run.Context.Steps.OnceAsync(place, async () =>
            {
                using var limit = new CancellationTokenSource(Random.Shared.Next(20));
                await Task.Delay(10, limit.Token);
                return await DoStepAsync(run, place, seen, failureRate: 0);
            });
            return See(run, seen, $"cancellation of {place}", "none");
        }
        catch (OperationCanceledException error) when (error is not TaskSleepsException)
        {
            return await CallAsync(run, $"{place}.else", See(run, seen, $"cancellation of {place}", error.GetType().Name));
        }
    }

    /// <summary>A sub-task sometimes exceeds its time limit.</summary>
    private async Task<Seen> CatchTimeoutAsync(Run run, string place, Seen seen)
    {
        _workers[place] = (context, _) => Task.Delay(Random.Shared.Next(200), context.CancellationToken);
        if (run.IsCurrent) _reasons[place] = seen;
        try
        {
            await run.Context.CallAsync<string>("work", run.Task.Job(place), request => (request.MaxRetries, request.Timeout) = (0, 100));
            return See(run, seen, $"timeout of {place}", "none");
        }
        catch (SubTaskException)
        {
            return await CallAsync(run, $"{place}.else", See(run, seen, $"timeout of {place}", "caught"));
        }
    }

    /// <summary>The first run of this step lasts until its attempt times out.</summary>
    private Task<Seen> HangOnceAsync(Run run, string place, Seen seen) => SeeResultAsync(run, place, seen, run.Context.Steps.OnceAsync(place, async () =>
    {
        if (_sent.TryAdd(place, true)) await Task.Delay(Timeout.Infinite, run.Context.CancellationToken);
        return await DoStepAsync(run, place, seen, failureRate: 0);
    }));

    /// <summary>The code decides by the type of a value inside a result.</summary>
    private async Task<Seen> UsePolymorphicValueAsync(Run run, string place, Seen seen)
    {
        var bill = await run.Context.Steps.OnceAsync(place, async () =>
            new Bill([await DoStepAsync(run, place, seen, failureRate: 0) is var amount && amount % 2 == 0 ? new Card(amount, "4242") : new Payment(amount)]));
        return await CallAsync(run, $"{place}.then", See(run, seen, $"payment of {place}", bill.Payments[0]));
    }

    /// <summary>JSON does not store the type of this value.</summary>
    private async Task<Seen> UseUndeclaredTypeAsync(Run run, string place, Seen seen)
    {
        var bill = await run.Context.Steps.OnceAsync(place, async () => new Bill([new Voucher(await DoStepAsync(run, place, seen, failureRate: 0))]));
        return await CallAsync(run, $"{place}.then", See(run, seen, $"payment of {place}", bill.Payments[0]));
    }

    [JsonDerivedType(typeof(Card), "card")]
    [JsonPolymorphic(UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
    private record Payment(int Amount);

    private sealed record Card(int Amount, string Number) : Payment(Amount);

    private sealed record Voucher(int Amount) : Payment(Amount);

    private sealed record Bill(Payment[] Payments);
}
