using AgentNet.AI.Evaluation.Scores;
using AgentNet.Messages;

namespace AgentNet.Node.Versions;

/// <summary>The versions of all programs.</summary>
/// <param name="Capabilities">Statistics by version. The answer to a change has none.</param>
internal sealed record VersionList(IReadOnlyList<VersionInfo> Versions, IReadOnlyList<VersionFigures> Capabilities)
{
    public static VersionList Of(VersionReport report, IReadOnlyList<ScoreSums> scores) =>
        new([.. report.Versions.Select(VersionInfo.Of)], [.. report.Work.Select(work => VersionFigures.Of(work, scores))]);
}

/// <summary>The tasks of a capability that have ended on one version of a program or worker.</summary>
/// <param name="Retried">The attempts that failed on this version, and were repeated.</param>
/// <param name="MeanTime">The time of the last attempt of a task, in milliseconds. Null until a task has ended, like the other means.</param>
/// <param name="MeanTokens">The tokens of a task and its sub-tasks.</param>
/// <param name="Scores">The scores of the tasks that are still stored.</param>
internal sealed record VersionFigures(
    string Capability, string Version, long Completed, long Failed, long Retried, double? MeanTime, double? MeanTokens, double? MeanCost,
    IReadOnlyList<VersionScore> Scores)
{
    public static VersionFigures Of(VersionWork work, IReadOnlyList<ScoreSums> scores)
    {
        double? tasks = work.Completed + work.Failed is > 0 and var ended ? ended : null;
        var own = scores.Where(sums => sums.Capability == work.Capability && sums.Version == work.Version);
        return new(
            work.Capability, work.Version, work.Completed, work.Failed, work.Retried, work.RunTime / tasks, work.Tokens / tasks, work.Cost / tasks,
            [.. own.Select(sums => new VersionScore(sums.Name, sums.Sum / sums.Count, sums.Count))]);
    }
}

internal sealed record VersionScore(string Name, double Mean, long Count);
