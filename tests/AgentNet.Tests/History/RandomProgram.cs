using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using AgentNet.Durable.Scheduling;
using AgentNet.Tenants;

namespace AgentNet.Tests.History;

/// <summary>
/// A program of calls, steps, failures, waits and races, nested at random, whose attempts crash at random moments. Each part sees values, and each
/// effect depends on all that its branch has seen. Once an effect has happened, these values must never change.
/// </summary>
internal sealed partial class RandomProgram
{
    private const int MaxCrashes = 4;

    private readonly Random _shape;
    private readonly Part _main;
    private readonly ConcurrentDictionary<string, string> _final = [];
    private readonly ConcurrentDictionary<string, Seen> _reasons = [];
    private readonly ConcurrentDictionary<string, string> _subTasks = [];
    private readonly ConcurrentDictionary<string, bool> _sent = [];
    private readonly ConcurrentDictionary<string, Run> _newestRuns = [];
    private readonly ConcurrentDictionary<string, Run> _doneSteps = [];
    private readonly ConcurrentDictionary<string, Func<TaskContext, Scenario, Task>> _workers = [];
    private int _crashes;
    private int _results;

    /// <param name="seed">Decides the shape of the program. The timing of threads and crashes differs from run to run.</param>
    /// <param name="breaksRules">Whether it may have mistakes for which a task is held.</param>
    public RandomProgram(int seed, bool breaksRules = false)
    {
        _shape = new Random(seed);
        BreaksRules = breaksRules;
        Interruption = _shape.Next(8) switch
        {
            0 => Interruptions.Cancel,

            // A replay that departs from its history waits longer here than the time limit allows.
            1 when !breaksRules => Interruptions.Timeout,
            2 when !breaksRules => Interruptions.Undo,
            _ => Interruptions.None,
        };
        Part[] mistakes = breaksRules ? [CreateMistake()] : [];
        _main = InSequence([.. mistakes, .. Enumerable.Range(0, 3).SelectMany(_ => (Part[])[CreateStage(), CreateEndOfAttempt()]), CallAsync]);
    }

    private delegate Task<Seen> Part(Run run, string place, Seen seen);

    public enum Interruptions
    {
        None,

        /// <summary>The task is cancelled at a random moment, and then retried.</summary>
        Cancel,

        /// <summary>The task has steps with an undo, and is cancelled at a random moment.</summary>
        Undo,

        /// <summary>Its attempts have a time limit, which a step exceeds once.</summary>
        Timeout,
    }

    public ConcurrentQueue<string> Faults { get; } = [];

    /// <summary>The faults that even a task which is held must not have.</summary>
    public ConcurrentQueue<string> RepeatedEffects { get; } = [];

    public bool BreaksRules { get; }

    public Interruptions Interruption { get; }

    public int Crashes => Math.Min(_crashes, MaxCrashes);

    public async Task<object?> RunAsync(TaskContext context, Scenario task)
    {
        task.Worker = (place, subTask) => WorkAsync(place, subTask, task);
        await _main(Begin(context, task, "main"), "main", new Seen([]));
        return null;
    }

    private Run Begin(TaskContext context, Scenario task, string place)
    {
        // An update that leaves the method as it is must change nothing.
        if (!BreaksRules && Random.Shared.Next(4) == 0) context.TaskHistory.Replay.Build++;
        var run = _newestRuns[place] = new Run(context, task, own => _newestRuns[place] == own);
        _ = Task.Delay(Random.Shared.Next(300)).ContinueWith(_ => MayCrash(run, chance: 0.2), TaskScheduler.Default);
        return run;
    }

    private Part Create(int depth) => _shape.Next(depth == 0 ? 16 : 31) switch
    {
        0 => CallAsync,
        1 => StepAsync,
        2 => CatchFailureAsync,
        3 => _shape.Next(2) == 0 ? TryUntilDoneAsync : RetryStepAsync,
        4 => UseValuesAsync,
        5 => (run, place, seen) => SeeResultAsync(run, place, seen, BeginWaitAsync(run, place)),
        6 => Delay(isLong: _shape.Next(3) == 0),
        7 => AwaitOtherAsync,
        8 or 9 or 10 => WhenAny(),
        11 or 12 => CorrectLoop(),
        13 => _shape.Next(2) == 0 ? CatchCancellationAsync : CatchTimeoutAsync,
        14 => UsePolymorphicValueAsync,
        15 => WhenAnyAfterBlock(),
        16 or 17 or 18 => InSequence(CreateSeveral(depth)),
        19 or 20 or 21 => WhenAll(CreateSeveral(depth)),
        22 => InLanes(CreateSeveral(depth)),
        23 => Throttled(CreateSeveral(depth)),
        24 => OnOtherThread(Create(depth - 1)),
        25 => InStep(Create(depth - 1)),
        26 => WithFinally(Create(depth - 1)),
        27 or 28 => InSubTask(InSequence([Create(depth - 1), Delay(isLong: true), Create(depth: 0)])),
        _ => First(CreateSeveral(depth)),
    };

    /// <summary>Only the method itself can name an undo.</summary>
    private Part CreateStage() => Interruption == Interruptions.Undo
        ? WhenAll([Loop(Choose([.. OrderedStyles, .. RacingStyles]), EachWithUndoAsync, hasKeys: true), Create(depth: 2)])
        : Create(depth: 3);

    private Part CreateEndOfAttempt() => _shape.Next(8) switch
    {
        0 or 1 => FailAttemptAsync,
        2 => FailBesideSiblings(),
        3 or 4 when Interruption == Interruptions.Timeout => HangOnceAsync,
        _ => Delay(isLong: true),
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

    private Task<Seen> StepAsync(Run run, string place, Seen seen) => SeeResultAsync(run, place, seen, BeginStep(run, place, seen, failureRate: 0));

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

    private async Task<string> WorkAsync(string place, TaskContext context, Scenario task)
    {
        // The retry of a cancelled task continues its cancelled sub-tasks under new ids.
        var ids = context.TaskHistory.Run.Task.RetryOf.Append(context.TaskId).Select(Tenant.Current.Enter).ToList();
        if (!ids.Contains(_subTasks.GetOrAdd(place, ids[^1]))) Repeat($"the call {place} was made twice");
        Commit(_reasons.GetValueOrDefault(place));
        await (_workers.TryGetValue(place, out var worker) ? worker(context, task) : Task.Delay(Random.Shared.Next(25)));
        return $"{Interlocked.Increment(ref _results)}";
    }

    private Task<int> BeginStep(Run run, string place, Seen seen, double failureRate) =>
        run.Context.Steps.OnceAsync(place, () => DoStepAsync(run, place, seen, failureRate));

    private async Task<int> DoStepAsync(Run run, string place, Seen seen, double failureRate, int longestMs = 20)
    {
        if (run.IsCurrent)
        {
            if (_final.ContainsKey($"result of {place}")) Repeat($"the step {place} ran again");
            Commit(seen);
        }

        MayCrash(run, chance: 0.02);
        if (Random.Shared.Next(2) == 0) await Task.Delay(Random.Shared.Next(longestMs));
        if (Random.Shared.NextDouble() < failureRate) throw new HttpRequestException("Refused", null, (HttpStatusCode)Random.Shared.Next(400, 404));

        // The result of a step that has lost its race is not stored.
        Run? earlier;
        lock (_doneSteps) (earlier, _doneSteps[place]) = (_doneSteps.GetValueOrDefault(place), run);
        if (earlier is not null && !HasStopped(earlier) && !HasStopped(run) && Interruption == Interruptions.None && CodeScope.Current?.IsInRace != true)
            Repeat($"the step {place} ran again without a crash");
        return Interlocked.Increment(ref _results);
    }

    /// <summary>A step of a crashed attempt may still store its result, which ends the next attempt as another crash would.</summary>
    private bool HasStopped(Run run) =>
        run.HasCrashed || (Crashes > 0 && run.Context.TaskHistory.Pause?.Result.Problem?.Code == TaskPostponedException.Code);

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

    private void Repeat(string fault)
    {
        Faults.Enqueue(fault);
        RepeatedEffects.Enqueue(fault);
    }

    private void MayCrash(Run run, double chance)
    {
        if (run.IsCurrent) Crash(run, chance);
    }

    private void Crash(Run run, double chance)
    {
        if (Random.Shared.NextDouble() >= chance || Interlocked.Increment(ref _crashes) > MaxCrashes) return;

        // The replay that finds the undos stores nothing, so only their own history can lose against another attempt.
        var history = run.Context.TaskHistory;
        run.HasCrashed = true;
        (history.Finder?.Undos ?? history).Abandon();
    }

    /// <summary>One attempt of the task or of a sub-task.</summary>
    private sealed class Run(TaskContext context, Scenario task, Func<Run, bool> isNewest)
    {
        public TaskContext Context => context;

        public Scenario Task => task;

        public bool HasCrashed { get; set; }

        /// <summary>Code of an attempt that has crashed may run on for a moment, as it does on a node that is cut off.</summary>
        public bool IsCurrent => isNewest(this) && context.TaskHistory.Pause is null && !context.CancellationToken.IsCancellationRequested;
    }

    private sealed record Seen(ImmutableHashSet<(string What, string Value)> Values)
    {
        public static Seen Join(Seen[] branches) => new([.. branches.SelectMany(branch => branch.Values)]);
    }
}
