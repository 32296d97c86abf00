using System.Runtime.ExceptionServices;
using AgentNet.Testing.Crashes;

namespace AgentNet.Testing;

/// <summary>Runs a scenario with a crash at each of its steps.</summary>
public sealed partial class TestNetwork
{
    /// <summary>
    /// Runs a scenario once as it is. Then runs it again for each call, step, wait and request to a model, and for the end of each durable method, with a
    /// crash at that place. Each run has a new network, so create fakes inside the two functions.
    /// </summary>
    /// <param name="configure">Adds agents and services, as in AddAgentNet.</param>
    /// <param name="scenario">Submits tasks, sends signals, and checks the results.</param>
    /// <returns>The number of crashes.</returns>
    /// <exception cref="TestNetworkException">
    /// Lists each effect that happened twice and each place where the code took another way, with file and line. Or the scenario failed after a crash.
    /// </exception>
    public static async Task<int> CrashEverywhereAsync(Action<AgentNetBuilder> configure, Func<TestNetwork, Task> scenario, TestNetworkOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(scenario);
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
        if (runs.Find(run => run.Mistakes.Count > 0 || run.Error is not null) is not { } failed) return runs.Count(run => run.Trace.HasCrashed);

        var mistakes = runs.SelectMany(run => run.Mistakes, (run, mistake) => (run, mistake)).DistinctBy(found => (found.mistake.Line, found.mistake.Kind));
        var lines = mistakes.Select(found => $"{found.mistake} Seen {found.run.Name}.").ToList();
        if (runs.Find(run => run.Error is not null && run.Mistakes.Count == 0) is { } unexplained)
            lines.Add($"The scenario fails {unexplained.Name}: {unexplained.Error!.Message}");
        string[] report = ["The code does not survive a replay.", .. lines, "", $"The run {failed.Name}:", failed.Timeline];
        throw new TestNetworkException(string.Join(Environment.NewLine, report), failed.Error);
    }

    private static async Task<ScenarioRun> RunScenarioAsync(
        Action<AgentNetBuilder> configure, Func<TestNetwork, Task> scenario, TestNetworkOptions options, CrashPoint? crashAt, RunTrace? uncrashed = null)
    {
        await using var network = await StartAsync(configure, options);
        var trace = network._node.Trace = new RunTrace(crashAt, ignoresHolds: true, uncrashed);
        Exception? error = null;
        try
        {
            await scenario(network);
            await network.SettleAsync();
        }
        catch (Exception failure)
        {
            error = failure;
        }

        return new ScenarioRun(trace.HasCrashed ? $"with a crash {crashAt}" : "without a crash", trace, trace.FindMistakes(), error, network.Timeline);
    }

    private sealed record ScenarioRun(string Name, RunTrace Trace, List<Mistake> Mistakes, Exception? Error, string Timeline);
}
