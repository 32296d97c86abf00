using AgentNet.Common;

namespace AgentNet.Tasks.Costs;

/// <summary>Deletes the hashes of forgotten people from the costs of past months.</summary>
internal sealed class ForgottenCostCleaner(CostStore costs) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromHours(1);

    public Task RunAsync(CancellationToken cancellationToken) => costs.DeleteForgottenAsync(cancellationToken);
}
