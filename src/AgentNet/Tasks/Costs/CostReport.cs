namespace AgentNet.Tasks.Costs;

/// <summary>What models have cost from one day to another, both included.</summary>
/// <param name="Rows">The most expensive first.</param>
/// <param name="Rest">What the total has beyond the rows. Null if there is nothing, and for all labels together, which overlap.</param>
/// <param name="Days">The total of each day that has one.</param>
internal sealed record CostReport(
    string By, DateOnly FirstDay, DateOnly LastDay, IReadOnlyList<CostRow> Rows, bool HasMore, CostSums? Rest, CostSums Total, IReadOnlyList<CostDay> Days);

/// <param name="Name">Empty for tasks without a tenant or person.</param>
/// <param name="Tenant">The tenant of a person, since two tenants can have people with the same id.</param>
internal sealed record CostRow(string Name, string? Tenant, CostSums Sums);

internal sealed record CostDay(DateOnly Day, CostSums Sums);
