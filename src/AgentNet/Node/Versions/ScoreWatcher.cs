using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Scores;
using AgentNet.Tasks;
using static System.FormattableString;

namespace AgentNet.Versions;

/// <summary>Withdraws a new version whose scores are clearly lower. The coordinator compares only failures and costs, since scores are in the store.</summary>
internal sealed class ScoreWatcher(TaskClient tasks, VersionClient versions, ScoreStore scores, AgentRegistry registry) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var rollout in await FindRolloutsAsync(cancellationToken))
        {
            var sums = await scores.SumAsync(DateTimeOffset.FromUnixTimeMilliseconds(rollout.BeganAt), cancellationToken);
            if (FindReason(rollout, sums) is not { } reason) continue;

            var withdrawal = new ChangeRollout
            {
                Service = rollout.Service, Version = rollout.Version, State = RolloutState.Withdrawn, Reason = reason, BeganAt = rollout.BeganAt,
            };
            await versions.ChangeAsync(withdrawal, cancellationToken);
        }
    }

    private async Task<IEnumerable<Rollout>> FindRolloutsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var all = VersionInfo.StatusIn(await tasks.GetStatisticsAsync(cancellationToken)).Select(status => status.Rollout);
            return all.Where(rollout => rollout is { IsInProgress: true, Baseline.Length: > 0 });
        }
        catch (AgentNetException)
        {
            // The coordinator is away, which others report.
            return [];
        }
    }

    private string? FindReason(Rollout rollout, List<ScoreSums> sums)
    {
        var pairs = (
            from own in sums
            where own.Version == rollout.Version && registry.View.Offering(own.Capability).Any(agent => agent.Service == rollout.Service)
            join others in sums on (own.Capability, own.Name, rollout.Baseline) equals (others.Capability, others.Name, others.Version)
            select (Own: own, Others: others)).ToList();
        return (
            from pair in pairs
            where ScoreTest.IsWorse((pair.Own.Count, pair.Own.Sum), (pair.Others.Count, pair.Others.Sum), pairs.Count)
            select $"'{pair.Own.Capability}' has a mean '{pair.Own.Name}' of {Describe(pair.Own)}, and on {rollout.Baseline} of {Describe(pair.Others)}.")
            .FirstOrDefault();

        static string Describe(ScoreSums sums) => Invariant($"{sums.Sum / sums.Count:0.00} in {sums.Count} tasks");
    }
}
