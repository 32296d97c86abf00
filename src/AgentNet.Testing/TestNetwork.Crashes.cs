using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using AgentNet.Testing.Crashes;

namespace AgentNet.Testing;

/// <summary>Runs a scenario with a crash at each of its steps.</summary>
public sealed partial class TestNetwork
{
    /// <summary>
    /// Runs a scenario once as it is. Then runs it again for each call, step, wait and request to a model, and for the end of each durable method, with a
    /// crash at that place. If a task has an undo, it is also cancelled at each place. Each run has a new network, so create fakes inside the functions.
    /// </summary>
    /// <param name="configure">Adds agents and services, as in AddAgentNet.</param>
    /// <param name="scenario">Submits tasks, sends signals, and checks the results.</param>
    /// <returns>The number of crashes and cancels.</returns>
    /// <exception cref="TestNetworkException">
    /// Lists each effect that happened twice and each place where the code took another way, with file and line. Or the scenario failed after a crash.
    /// </exception>
    public static Task<int> CrashEverywhereAsync(Action<AgentNetBuilder> configure, Func<TestNetwork, Task> scenario, TestNetworkOptions? options = null) =>
        CrashEverywhereAsync(configure, scenario, afterCancel: _ => Task.CompletedTask, options);

    /// <inheritdoc cref="CrashEverywhereAsync(Action{AgentNetBuilder}, Func{TestNetwork, Task}, TestNetworkOptions?)"/>
    /// <param name="afterCancel">Checks that all work is undone. It runs after each cancel, where the checks of the scenario are ignored.</param>
    [OverloadResolutionPriority(-1)]
    public static async Task<int> CrashEverywhereAsync(
        Action<AgentNetBuilder> configure, Func<TestNetwork, Task> scenario, Func<TestNetwork, Task> afterCancel, TestNetworkOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        ArgumentNullException.ThrowIfNull(afterCancel);
        var output = options?.Output;
        options = (options ?? new TestNetworkOptions()) with { Output = null };

        var first = await RunScenarioAsync(configure, scenario, options, crashAt: null);
        if (first is { Error: { } error, Mistakes: [] })
        {
            output?.Invoke(first.Timeline);
            ExceptionDispatchInfo.Throw(error);
        }

        List<ScenarioRun> runs = [first];
        foreach (var point in first.Trace.Points) runs.Add(await RunScenarioAsync(configure, scenario, options, point, first.Trace));
        foreach (var point in first.Trace.Points.Where(point => first.Trace.HasUndo && point.Round != UndoLog.Round))
            runs.Add(await RunScenarioAsync(configure, scenario, options, point, first.Trace, afterCancel));
        if (runs.Find(run => run.Mistakes.Count > 0 || run.Error is not null) is not { } failed) return runs.Count(run => run.Trace.HasCrashed);

        var mistakes = runs.SelectMany(run => run.Mistakes, (run, mistake) => (run, mistake)).DistinctBy(found => (found.mistake.Line, found.mistake.Kind));
        var lines = mistakes.Select(found => $"{found.mistake} Seen {found.run.Name}.").ToList();
        if (runs.Find(run => run.Error is not null && run.Mistakes.Count == 0) is { } unexplained)
            lines.Add($"The scenario fails {unexplained.Name}: {unexplained.Error!.Message}");
        string[] report = ["The code does not survive a replay.", .. lines, "", $"The run {failed.Name}:", failed.Timeline];
        throw new TestNetworkException(string.Join(Environment.NewLine, report), failed.Error);
    }

    private static async Task<ScenarioRun> RunScenarioAsync(
        Action<AgentNetBuilder> configure, Func<TestNetwork, Task> scenario, TestNetworkOptions options, CrashPoint? crashAt, RunTrace? uncrashed = null,
        Func<TestNetwork, Task>? afterCancel = null)
    {
        await using var network = await StartAsync(configure, options);
        var trace = network._node.Trace = new RunTrace(crashAt, ignoresHolds: true, uncrashed) { Cancels = afterCancel is not null };
        Exception? error = null;
        try
        {
            try
            {
                await scenario(network);
                await network.SettleAsync();
            }
            catch (Exception) when (trace.CancelledId is not null)
            {
                // The scenario expects its task to complete.
            }

            if (trace.CancelledId is { } cancelled) await network.CheckUndoneAsync(cancelled, afterCancel!);
        }
        catch (Exception failure)
        {
            error = failure;
        }

        var name = trace.HasCrashed ? $"with a {(trace.Cancels ? "cancel" : "crash")} {crashAt}" : "without a crash";
        return new ScenarioRun(name, trace, trace.FindMistakes(), error, network.Timeline);
    }

    private async Task CheckUndoneAsync(string taskId, Func<TestNetwork, Task> afterCancel)
    {
        if (!await RunUntilAsync(async () => (await GetTask<object>(taskId).FindAsync()).EndedAt > 0))
        {
            var held = await Tasks.FindAsync(new FindTasks { Held = true, Limit = 1 });
            throw new TestNetworkException(held is [var task] ? $"The task is held: {task.Problem.Message}" : "An undo waits for a signal or a user.");
        }

        await afterCancel(this);
    }

    private sealed record ScenarioRun(string Name, RunTrace Trace, List<Mistake> Mistakes, Exception? Error, string Timeline);
}
