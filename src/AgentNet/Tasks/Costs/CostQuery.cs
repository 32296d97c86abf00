namespace AgentNet.Tasks.Costs;

/// <summary>Asks for the sums of whole days in UTC.</summary>
/// <param name="By">One of <see cref="Dimensions"/>.</param>
internal sealed record CostQuery(string By, DateOnly FirstDay, DateOnly LastDay)
{
    public const string ByTenant = "tenant", ByPerson = "person", ByCapability = "capability", ByModel = "model", ByVersion = "version", ByLabel = "label";
    public const int UsualDays = 30;
    public const int UsualLimit = 100;
    public const int MaxLimit = 1_000_000;

    public static IReadOnlyList<string> Dimensions { get; } = [ByTenant, ByPerson, ByCapability, ByModel, ByVersion, ByLabel];

    /// <summary>Empty for all tenants.</summary>
    public string Tenant { get; init; } = "";

    /// <summary>The name of a label, or empty for all labels.</summary>
    public string Label { get; init; } = "";

    public int Limit { get; init; } = UsualLimit;
}
