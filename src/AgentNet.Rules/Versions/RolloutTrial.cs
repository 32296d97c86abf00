using System.Buffers.Binary;
using System.Text;
using AgentNet.Messages;
using static System.FormattableString;

namespace AgentNet.Versions;

/// <summary>Divides new work between a new version and its baseline, and compares their failures and costs for each capability.</summary>
internal static class RolloutTrial
{
    // With that of ScoreTest, an equal version is withdrawn in at most 5 % of all rollouts.
    private const double RiskOfFailures = 0.02;
    private const double RiskOfCosts = 0.01;

    // A task counts with at most this multiple of the average cost.
    private const double CostLimit = 4;

    private const int ConversationsToRemember = 200;

    /// <summary>Whether a task or conversation belongs to the share of the new version. It still does after the share is raised.</summary>
    public static bool IsInShare(Rollout rollout, string id) => HashOf(rollout, id) % 100 < rollout.Share;

    /// <summary>Counts the first result of a task. Returns why the new version must be withdrawn, or null.</summary>
    /// <param name="conversation">Empty for other tasks. A conversation counts until it fails, since one person may repeat a bad message many times.</param>
    /// <param name="cost">Null if it is not to be compared.</param>
    public static string? Add(Rollout rollout, string capability, bool isNewVersion, bool hasFailed, string conversation = "", double? cost = null)
    {
        if (conversation != "" && !CountsConversation(rollout, conversation, hasFailed)) return null;

        var (trial, weight) = TrialOf(rollout, capability);
        SequentialTest.Add(trial.Failures, isNewVersion, hasFailed ? 1 : 0);
        if (SequentialTest.IsWorse(trial.Failures, RiskOfFailures * weight))
        {
            var (own, others) = (trial.Failures.Candidate, trial.Failures.Baseline);
            return Invariant($"'{capability}' failed in {own.Sum} of {own.Count} tasks, and on {rollout.Baseline} in {others.Sum} of {others.Count}.");
        }

        return cost is { } paid ? AddCost(rollout, trial, isNewVersion, paid, weight) : null;
    }

    private static string? AddCost(Rollout rollout, CapabilityTrial trial, bool isNewVersion, double cost, double weight)
    {
        SequentialTest.Add(trial.Costs, isNewVersion, cost, CostLimit * (trial.PaidTasks == 0 ? cost : trial.PaidSum / trial.PaidTasks));
        if (cost > 0) trial.PaidTasks++;
        trial.PaidSum += cost;
        if (!SequentialTest.IsWorse(trial.Costs, RiskOfCosts * weight)) return null;

        var (own, others) = (trial.Costs.Candidate, trial.Costs.Baseline);
        return Invariant($"'{trial.Capability}' cost {own.Sum / own.Count:0.######} on average in {own.Count} tasks, ")
            + Invariant($"and on {rollout.Baseline} {others.Sum / others.Count:0.######} in {others.Count}.");
    }

    /// <summary>Returns the trial of a capability with its part of the risk. These parts add up to less than 1 for any number of capabilities.</summary>
    private static (CapabilityTrial Trial, double Weight) TrialOf(Rollout rollout, string capability)
    {
        var (trials, index) = (rollout.Trials, 0);
        while (index < trials.Count && trials[index].Capability != capability) index++;
        if (index == trials.Count)
            trials.Add(new CapabilityTrial { Capability = capability, Failures = SequentialTest.Begin(), Costs = SequentialTest.Begin() });
        return (trials[index], 1.0 / (index + 1) / (index + 2));
    }

    private static bool CountsConversation(Rollout rollout, string conversation, bool hasFailed)
    {
        var (failed, hash) = (rollout.FailedConversations, HashOf(rollout, conversation));
        if (failed.Contains(hash)) return false;

        if (hasFailed) failed.Add(hash);
        if (failed.Count > ConversationsToRemember) failed.RemoveAt(0);
        return true;
    }

    private static uint HashOf(Rollout rollout, string id)
    {
        Span<byte> hash = stackalloc byte[32];
        Sha256.Hash(Encoding.UTF8.GetBytes(Invariant($"{rollout.BeganAt} {id}")), hash);
        return BinaryPrimitives.ReadUInt32LittleEndian(hash);
    }
}
