using AgentNet.Messages;
using AgentNet.Scores;

namespace AgentNet.AI.Evaluation.Replays;

/// <summary>The result of a replay so far. See docs/ai/replay.md.</summary>
/// <param name="Id">The id of the task that does the replay.</param>
/// <param name="Version">The version of the program that runs the replay.</param>
/// <param name="Problem">Why the replay has ended early.</param>
/// <param name="Spent">The cost of the whole replay, with stopped tasks and evaluators.</param>
/// <param name="Original">The sums of the tasks that are the same or changed.</param>
/// <param name="Replay">The sums of the replays of those tasks.</param>
internal sealed record ReplayReport(
    string Id,
    string Capability,
    string? Version,
    bool HasEnded,
    Problem? Problem,
    double Spent,
    int ChangedAnswers,
    int ChangedCalls,
    ReplayTotals Original,
    ReplayTotals Replay,
    IReadOnlyList<ReplayedTask> Tasks)
{
    public static ReplayReport Of(TaskInfo replay, string capability, IReadOnlyList<ReplayedTask> tasks)
    {
        var compared = tasks.Where(task => task.Outcome is ReplayOutcome.Same or ReplayOutcome.Changed).ToList();
        return new ReplayReport(
            replay.Request.Id,
            capability,
            replay.Attempts.LastOrDefault()?.Version,
            replay.EndedAt > 0,
            replay.EndedAt > 0 ? replay.Problem : null,
            replay.Usage?.Cost ?? 0,
            compared.Count(task => task.Original!.Text != task.Replay!.Text),
            compared.Count(task => !HaveSameCalls(task.Original!, task.Replay!)),
            Sum(task => task.Original!),
            Sum(task => task.Replay!),
            tasks);

        // Both sides sum the usage of the same tasks.
        ReplayTotals Sum(Func<ReplayedTask, ReplayAnswer> side) => new(
            compared.Sum(task => side(task).Calls.Count),
            ReplayUsage.Sum([.. compared.Where(task => task is { Original.Usage: not null, Replay.Usage: not null }).Select(task => side(task).Usage!)]),
            [
                .. compared.SelectMany(task => side(task).Scores).GroupBy(score => (score.Name, score.Source), score => score.Value)
                    .Select(same => new MeanScore(same.Key.Name, same.Key.Source, same.Average(), same.Count())),
            ]);
    }

    public static bool HaveSameCalls(ReplayAnswer one, ReplayAnswer other) =>
        one.Calls.Count == other.Calls.Count && one.Calls.Index().All(call => call.Item.Matches(other.Calls[call.Index]));
}

internal sealed record ReplayTotals(int Calls, ReplayUsage Usage, IReadOnlyList<MeanScore> Scores);

internal sealed record MeanScore(string Name, ScoreSource Source, double Mean, int Count);
