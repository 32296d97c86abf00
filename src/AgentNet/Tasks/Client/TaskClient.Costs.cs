using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>What the costs of models need from the coordinator.</summary>
public sealed partial class TaskClient
{
    /// <summary>Removes a person and their labels from the sums.</summary>
    internal async Task ForgetCostsAsync(string tenant, string person, CancellationToken cancellationToken)
    {
        await AskAsync<CostsForgotten>(new ForgetCosts { Tenant = tenant, Person = person }, cancellationToken);
        await store.Costs.ForgetAsync(tenant, person, cancellationToken);
    }
}
