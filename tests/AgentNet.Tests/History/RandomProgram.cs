using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;

namespace AgentNet.Tests.History;

/// <summary>
/// A program of calls, steps, failures, waits and races, nested at random, whose attempts crash at random moments. Each part sees values, and each
/// effect depends on all that its branch has seen. Once an effect has happened, these values must never change.
/// </summary>
internal sealed class RandomProgram
{
    private const int MaxCrashes = 4;

    private readonly Random _shape;
    private readonly Part _main;
    private readonly ConcurrentDictionary<string, string> _final = [];
    private readonly ConcurrentDictionary<string, Seen> _reasons = [];
    private readonly ConcurrentDictionary<string, string> _subTasks = [];
    private readonly ConcurrentDictionary<string, bool> _sent = [];
    private int _crashes;
    private int _results;

    /// <param name="seed">Decides the shape of the program. The timing of threads and crashes differs from run to run.</param>
    public RandomProgram(int seed)
    {
        _shape = new Random(seed);
        _main = InSequence([.. Enumerable.Range(0, 3).SelectMany(_ => (Part[])[Create(depth: 3), _shape.Next(4) == 0 ? FailAttemptAsync : Delay(isLong: true)]), CallAsync]);
    }

    private delegate Task<Seen> Part(Run run, string place, Seen seen);

    public ConcurrentQueue<string> Faults { get; } = [];

    public int Crashes => Math.Min(_crashes, MaxCrashes);

    public async Task<object?> RunAsync(TaskContext context, Scenario task)
    {
        var run = new Run(context, task);
        task.Worker = WorkAsync;
        _ = Task.Delay(Random.Shared.Next(300)).ContinueWith(_ => MayCrash(run, chance: 0.2), TaskScheduler.Default);
        await _main(run, "main", new Seen([]));
        return null;
    }

    private Part Create(int depth) => _shape.Next(depth == 0 ? 11 : 22) switch
    {
        0 => CallAsync,
        1 => (run, place, seen) => SeeResultAsync(run, place, seen, BeginStep(run, place, seen, failureRate: 0)),
        2 => CatchFailureAsync,
        3 => TryUntilDoneAsync,
        4 => UseValuesAsync,
        5 => (run, place, seen) => SeeResultAsync(run, place, seen, BeginWaitAsync(run, place)),
        6 => Delay(isLong: _shape.Next(3) == 0),
        7 => AwaitOtherAsync,
        8 or 9 or 10 => WhenAny(),
        11 or 12 or 13 => InSequence(CreateSeveral(depth)),
        14 or 15 or 16 => WhenAll(CreateSeveral(depth)),
        17 => InLanes(CreateSeveral(depth)),
        18 => OnOtherThread(Create(depth - 1)),
        19 => InStep(Create(depth - 1)),
        _ => First(CreateSeveral(depth)),
    };

    private Part[] CreateSeveral(int depth) => [.. Enumerable.Range(0, _shape.Next(2, 4)).Select(_ => Create(depth - 1))];

    private static Part InSequence(Part[] parts) => async (run, place, seen) =>
    {
        foreach (var (index, part) in parts.Index()) seen = await part(run, $"{place}.{index}", seen);
        return seen;
    };

    private static Part WhenAll(Part[] parts) => async (run, place, seen) => Seen.Join(await Task.WhenAll(parts.Select((part, index) => part(run, $"{place}.{index}", seen))));

    private static Part InLanes(Part[] parts) => async (run, place, seen) =>
    {
        var all = new Seen[parts.Length];
        await Parallel.ForAsync(0, parts.Length, new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (index, _) => all[index] = await parts[index](run, $"{place}.{index}", seen));
        return Seen.Join(all);
    };

    private static Part OnOtherThread(Part part) => (run, place, seen) => Task.Run(() => part(run, place, seen));

    private Part InStep(Part part) => (run, place, seen) => SeeResultAsync(run, place, seen, run.Context.Steps.OnceAsync(place, async () =>
    {
        await part(run, $"{place}.in", seen);
        return Interlocked.Increment(ref _results);
    }));

    private Part First(Part[] branches) => (run, place, seen) => SeeResultAsync(run, place, seen, run.Context.FirstAsync(
        place,
        [.. branches.Select(Func<Task<int>> (branch, index) => async () =>
        {
            await branch(run, $"{place}.{index}", seen);
            return index;
        })]));

    private Part WhenAny()
    {
        var contenders = Enumerable.Range(0, _shape.Next(2, 4)).Select(_ => (Kind: _shape.Next(5), Time: CreateLength(isLong: _shape.Next(3) == 0))).ToList();
        var (pauses, acts) = (_shape.Next(2) == 0, _shape.Next(3) > 0);
        return async (run, place, seen) =>
        {
            var tasks = contenders.Select((contender, index) => contender.Kind switch
            {
                0 => BeginCall(run, $"{place}.{index}", seen),
                1 => BeginStep(run, $"{place}.{index}", seen, failureRate: 0),
                2 => BeginWaitAsync(run, $"{place}.{index}"),
                _ => run.Context.DelayAsync(contender.Time),
            }).ToList();
            var winner = tasks.IndexOf(await Task.WhenAny(tasks));
            seen = See(run, seen, $"winner of {place}", winner);
            if (pauses) await AwaitOtherAsync(run, place, seen);
            return acts ? await CallAsync(run, $"{place}.won{winner}", seen) : seen;
        };
    }

    private Part Delay(bool isLong)
    {
        var time = CreateLength(isLong);
        return async (run, _, seen) =>
        {
            await run.Context.DelayAsync(time);
            return seen;
        };
    }

    /// <summary>Each place has a length of its own, as the rules ask of parallel branches.</summary>
    private TimeSpan CreateLength(bool isLong) => TimeSpan.FromMilliseconds(isLong ? _shape.Next(400, 900) : _shape.Next(1, 25)) + TimeSpan.FromTicks(_shape.Next(9999));

    private static async Task<Seen> AwaitOtherAsync(Run run, string place, Seen seen)
    {
        await Task.Delay(Random.Shared.Next(20));
        return seen;
    }

    private Task<Seen> CallAsync(Run run, string place, Seen seen) => SeeResultAsync(run, place, seen, BeginCall(run, place, seen));

    private Task<Seen> FailAttemptAsync(Run run, string place, Seen seen) => SeeResultAsync(run, place, seen, BeginStep(run, place, seen, failureRate: 0.5));

    private async Task<Seen> CatchFailureAsync(Run run, string place, Seen seen)
    {
        try
        {
            await BeginStep(run, place, seen, failureRate: 0.6);
            return See(run, seen, $"failure of {place}", "none");
        }
        catch (HttpRequestException error)
        {
            return await CallAsync(run, $"{place}.else", See(run, seen, $"failure of {place}", error.StatusCode));
        }
    }

    private async Task<Seen> TryUntilDoneAsync(Run run, string place, Seen seen)
    {
        while (true)
        {
            try
            {
                return await FailAttemptAsync(run, place, seen);
            }
            catch (HttpRequestException)
            {
                await run.Context.DelayAsync(TimeSpan.FromMilliseconds(3), place);
            }
        }
    }

    private async Task<Seen> UseValuesAsync(Run run, string place, Seen seen)
    {
        var values = $"{run.Context.GetUtcNow(place):O} {run.Context.NewGuid(place)}";
        await BeginCall(run, place, seen = See(run, seen, $"values of {place}", values), values);
        return seen;
    }

    private Task<string> BeginCall(Run run, string place, Seen seen, string? data = null)
    {
        // The sub-task may come from any attempt that got here, so it commits the values of the newest one that is still running.
        if (run.IsCurrent) _reasons[place] = seen;
        var call = run.Task.CallAsync(run.Context, place, data);
        MayCrash(run, chance: 0.02);
        return call;
    }

    private async Task<string> WorkAsync(string place, TaskContext context)
    {
        if (_subTasks.GetOrAdd(place, context.TaskId) != context.TaskId) Faults.Enqueue($"the call {place} was made twice");
        Commit(_reasons.GetValueOrDefault(place));
        await Task.Delay(Random.Shared.Next(25));
        return $"{Interlocked.Increment(ref _results)}";
    }

    private Task<int> BeginStep(Run run, string place, Seen seen, double failureRate) => run.Context.Steps.OnceAsync(place, async () =>
    {
        if (run.IsCurrent && _final.ContainsKey($"result of {place}")) Faults.Enqueue($"the step {place} ran again");
        if (run.IsCurrent) Commit(seen);
        MayCrash(run, chance: 0.02);
        if (Random.Shared.Next(2) == 0) await Task.Delay(Random.Shared.Next(20));
        return Random.Shared.NextDouble() < failureRate
            ? throw new HttpRequestException("Refused", null, (HttpStatusCode)Random.Shared.Next(400, 404))
            : Interlocked.Increment(ref _results);
    });

    private Task<int?> BeginWaitAsync(Run run, string place)
    {
        if (_sent.TryAdd(place, true) && Random.Shared.Next(4) > 0)
            _ = Task.Delay(Random.Shared.Next(2) == 0 ? 0 : Random.Shared.Next(1000)).ContinueWith(_ => run.Task.SignalAsync(place, 1), TaskScheduler.Default);
        return run.Context.WaitForAsync<int?>(place, run.Task.Id, TimeSpan.FromMilliseconds(800));
    }

    /// <summary>A result that the code has received must never change.</summary>
    private async Task<Seen> SeeResultAsync<T>(Run run, string place, Seen seen, Task<T> operation)
    {
        var result = $"{await operation}";
        if (run.IsCurrent) Commit(new Seen([($"result of {place}", result)]));
        MayCrash(run, chance: 0.02);
        return seen;
    }

    private Seen See(Run run, Seen seen, string what, object? value)
    {
        if (run.IsCurrent && _final.ContainsKey(what)) Commit(new Seen([(what, $"{value}")]));
        return new Seen(seen.Values.Add((what, $"{value}")));
    }

    private void Commit(Seen? seen)
    {
        foreach (var (what, value) in seen?.Values ?? [])
            if (_final.GetOrAdd(what, value) is var first && first != value) Faults.Enqueue($"the {what} was {first}, and is now {value}");
    }

    private void MayCrash(Run run, double chance)
    {
        if (run.IsCurrent && Random.Shared.NextDouble() < chance && Interlocked.Increment(ref _crashes) <= MaxCrashes) run.Context.TaskHistory.Abandon();
    }

    private sealed record Run(TaskContext Context, Scenario Task)
    {
        private readonly int _number = Task.Runs;

        /// <summary>Code of an attempt that has crashed may run on for a moment, as it does on a node that is cut off.</summary>
        public bool IsCurrent => _number == Task.Runs && Context.TaskHistory.Pause is null;
    }

    private sealed record Seen(ImmutableHashSet<(string What, string Value)> Values)
    {
        public static Seen Join(Seen[] branches) => new([.. branches.SelectMany(branch => branch.Values)]);
    }
}
