using System.Collections.Concurrent;
using System.Globalization;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Storage;
using Xunit.Abstractions;
using static AgentNet.Tests.History.RandomProgram;

namespace AgentNet.Tests.History;

/// <summary>Runs random programs on a real node. AGENTNET_PROGRAMS=2000 runs more of them, and AGENTNET_SEED names the first one.</summary>
public sealed class RandomProgramTests(ITestOutputHelper output)
{
    private const int ProgramsAtOnce = 30;

    // The runner takes a test of over three minutes for one that hangs.
    private const int ProgramsPerTest = 100;

    // A correct program never waits for the limits of a replay or of a thread, however busy the machine is.
    private static readonly HistoryTimes Times = new()
    {
        LongestWaitInPlace = TimeSpan.FromMilliseconds(200),
        QuietAfterOutcome = TimeSpan.FromMilliseconds(300),
        ReplayTimeout = TimeSpan.FromSeconds(10),
        MaxExclusiveTime = TimeSpan.FromSeconds(10),
    };

    /// <summary>A third of the programs run with the first defaults, and the others with those of the template.</summary>
    public static IEnumerable<object[]> Seeds =>
        from seeds in Enumerable.Range(Read("AGENTNET_SEED", 0), Read("AGENTNET_PROGRAMS", ProgramsAtOnce)).Chunk(ProgramsPerTest)
        from defaults in (string[])[TestDefaults.Oldest, TestDefaults.Newest]
        select new object[] { seeds[0], seeds.Length, defaults };

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task No_effect_is_repeated_or_left_out_and_no_decision_changes(int firstSeed, int count, string defaults)
    {
        var seeds = Enumerable.Range(firstSeed, count).Where(seed => seed % 3 == 0 == (defaults == TestDefaults.Oldest));
        (await RunAllAsync(seeds, defaults, (node, seed) => RunAsync(node, new RandomProgram(seed, breaksRules: seed % 3 == 2)))).ShouldBeEmpty();
    }

    [Fact]
    public async Task Without_the_history_they_do()
    {
        var hasFault = false;
        var faults = await RunAllAsync(Enumerable.Range(0, ProgramsAtOnce), TestDefaults.Oldest, async (node, seed) =>
        {
            var program = new RandomProgram(seed);
            var task = await node.StartAsync((context, task) => ForgetAfterAttemptAsync(node, program, context, task), AllowRetries);
            await task.UntilAsync(info => info.EndedAt > 0 || (hasFault |= !program.Faults.IsEmpty));
            return new Report(program.Faults.FirstOrDefault(), task.Runs, program.Crashes, IsHeld: false);
        });

        faults.ShouldNotBeEmpty();
    }

    private static int Read(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : otherwise;

    private static void AllowRetries(TaskRequest request) => (request.MaxRetries, request.MaxRetryDelay) = (100, 10);

    /// <summary>A program that breaks a rule may be held, as long as it has repeated nothing. All others must complete without a warning.</summary>
    private static async Task<Report> RunAsync(HistoryNode node, RandomProgram program)
    {
        var task = await node.StartAsync(program.RunAsync, request =>
        {
            AllowRetries(request);
            if (program.Interruption == Interruptions.Timeout) request.Timeout = 4000;
        });
        var isCancelled = program.Interruption is Interruptions.Cancel or Interruptions.Undo && await CancelSoonAsync(node, task);
        if (isCancelled && program.Interruption == Interruptions.Cancel)
        {
            await task.RetryAsync(state: TaskState.Cancelled);
            isCancelled = false;
        }

        var ended = await WaitUntilSettledAsync(task);
        if (ended.IsHeld && program.BreaksRules) return new Report(program.RepeatedEffects.FirstOrDefault(), task.Runs, program.Crashes, IsHeld: true);
        if (ended.State != (isCancelled ? TaskState.Cancelled : TaskState.Completed))
            program.Faults.Enqueue($"the task is {ended.State}: {ended.Problem ?? ended.Attempts.LastOrDefault()?.Problem}");
        program.CheckUndos(isCancelled);

        // On a busy machine, a task can fall asleep during a pause in its code. If the wait that throws has lost a race, nothing awaits it.
        // And a contender that has lost may still be open when the method returns.
        // A cancelled saga names the work without an undo that was running.
        foreach (var warning in program.BreaksRules ? [] : await task.GetWarningsAsync())
        {
            var staysDone = isCancelled && warning.Contains("has no undo", StringComparison.Ordinal);
            if (!staysDone && warning.Split(':')[0] is not ("sleep-swallowed" or "work-unawaited")) program.Faults.Enqueue(warning);
        }

        return new Report(program.Faults.FirstOrDefault(), task.Runs, program.Crashes, IsHeld: false);
    }

    /// <summary>Returns false if the task has ended before. The count would not tell: a request that was sent again finds nothing left to cancel.</summary>
    private static async Task<bool> CancelSoonAsync(HistoryNode node, Scenario task)
    {
        await Task.Delay(Random.Shared.Next(2000));
        await node.Tasks.CancelAsync(new CancelTasks { TaskId = task.Id });
        return await task.GetAsync() is { State: TaskState.Cancelled } or { Undo.Ending.State: TaskState.Cancelled };
    }

    private static async Task<TaskInfo> WaitUntilSettledAsync(Scenario task)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        for (; ; await Task.Delay(250))
            if (await task.GetAsync() is var info && (info.EndedAt > 0 || info.IsHeld || limit.IsCancellationRequested)) return info;
    }

    /// <summary>The next attempt then has only what versions without a history store: results of steps, signals and sub-tasks.</summary>
    private static Task<object?> ForgetAfterAttemptAsync(HistoryNode node, RandomProgram program, TaskContext context, Scenario task)
    {
        if (!context.TaskHistory.MayHaveRunBefore || task.IsUpdated)
        {
            task.IsUpdated = false;
            return program.RunAsync(context, task);
        }

        node.Network.Get<Database>().Write([$"DELETE FROM payloads WHERE owner = {TestProfile.Stored(task.Id)} AND hash LIKE 'history %'"]);
        task.IsUpdated = true;
        context.TaskHistory.Abandon();
        return new TaskCompletionSource<object?>().Task;
    }

    /// <summary>Returns the first fault of each program that has one.</summary>
    private async Task<List<string>> RunAllAsync(IEnumerable<int> seeds, string defaults, Func<HistoryNode, int, Task<Report>> run)
    {
        var reports = new ConcurrentDictionary<int, Report>();
        var node = new HistoryNode(("AgentNet:Defaults", defaults)) { Times = Times };
        await node.InitializeAsync();
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = ProgramsAtOnce };
            await Parallel.ForEachAsync(seeds, options, async (seed, _) => reports[seed] = await run(node, seed));
        }
        finally
        {
            await node.DisposeAsync();
        }

        var all = reports.Values;
        var (attempts, crashes, held) = (all.Sum(one => one.Attempts), all.Sum(one => one.Crashes), all.Count(one => one.IsHeld));
        output.WriteLine($"{all.Count} programs, {attempts} attempts, {crashes} crashes, {held} held");
        return [.. reports.Where(report => report.Value.Fault is not null).Select(report => $"seed {report.Key}: {report.Value.Fault}")];
    }

    private sealed record Report(string? Fault, int Attempts, int Crashes, bool IsHeld);
}
