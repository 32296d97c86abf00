namespace AgentNet.Common.Compatibility;

/// <summary>The last release before 0.5 that has used a store. Those releases recorded neither themselves nor the defaults of tasks.</summary>
/// <param name="Name">As the store records it.</param>
/// <param name="Unnamed">The defaults that it gave to a program that named none.</param>
/// <param name="Newest">The newest defaults that it knew.</param>
internal sealed record EarlierRelease(string Name, string Unnamed, string Newest)
{
    private static readonly EarlierRelease Release02 = new("0.2", Unnamed: "0.2", Newest: "0.2");
    private static readonly EarlierRelease Release03 = new("0.3", DefaultSettings.Unnamed03, Newest: "0.3");
    private static readonly EarlierRelease Release04 = new("0.4", Unnamed: "0.2", Newest: "0.4");

    /// <summary>Stands for a store that a later release has created.</summary>
    public static EarlierRelease None { get; } = Release04 with { Name = "none" };

    public static EarlierRelease Parse(string name) => Array.Find([Release02, Release03, Release04], known => known.Name == name) ?? None;

    /// <summary>Recognizes a release by the last step of its schema, in a store that this build has not updated yet.</summary>
    /// <param name="hasColumn">Takes a table and a column.</param>
    public static EarlierRelease OfSchema(Func<string, string, bool> hasColumn) =>
        hasColumn("signals", "woken_task") ? Release04 : hasColumn("conversations_backfill", "entry") ? Release03 : Release02;

    /// <summary>Returns the defaults nearest to these that a program can have had on this release.</summary>
    public string Limit(string defaults) =>
        !DefaultSettings.Includes(Newest, defaults) ? Newest : DefaultSettings.Includes(defaults, Unnamed) ? defaults : Unnamed;
}
