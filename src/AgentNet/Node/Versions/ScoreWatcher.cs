using AgentNet.AI.Evaluation.Scores;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.Node.Versions;

/// <summary>Withdraws a new version whose scores are clearly lower. The coordinator compares only failures and costs, since scores are in the store.</summary>
internal sealed class ScoreWatcher(TaskClient tasks, VersionClient versions, ScoreStore scores, AgentRegistry registry) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var rollout in await FindRolloutsAsync(cancellationToken))
        {
            if (await FindReasonAsync(rollout, cancellationToken) is not { } reason) continue;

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

    private async Task<string?> FindReasonAsync(Rollout rollout, CancellationToken cancellationToken)
    {
        var since = DateTimeOffset.FromUnixTimeMilliseconds(rollout.BeganAt);
        var comparisons = (
            from sums in (await scores.SumByTenantAsync(since, cancellationToken)).GroupBy(sums => (sums.Capability, sums.Name))
            where registry.View.Offering(sums.Key.Capability).Any(agent => agent.Service == rollout.Service)
            let byVersion = sums.ToLookup(one => one.Version)
            where byVersion.Contains(rollout.Version) && byVersion.Contains(rollout.Baseline)
            select new ScoreComparison([.. byVersion[rollout.Version]], [.. byVersion[rollout.Baseline]])).ToList();
        foreach (var worse in comparisons.Where(comparison => comparison.IsWorse(comparisons.Count)))
        {
            // A tenant can give any scores, so it decides only while the network works for no one else.
            if (worse.FindDecidingTenant(comparisons.Count) is not { } tenant || !await scores.HasOtherTenantsAsync(tenant, since, cancellationToken))
                return worse.Describe();
        }

        return null;
    }
}
