using AgentNet.Common.Compatibility;
using LinqToDB.Data;

namespace AgentNet.Storage;

/// <summary>Keeps the behaviour that a program and its open tasks had on the <see cref="EarlierRelease"/> of their store.</summary>
internal sealed class DefaultsStore(Database database, AgentNetOptions options, ILogger<DefaultsStore> logger)
{
    public const string ReleaseSetting = "earlier-release";

    // Only release 0.3 has written this, into the stores that it created.
    private const string CreatorSetting = "created-with";

    public EarlierRelease Release { get; private set; } = EarlierRelease.None;

    /// <summary>The defaults of the tasks that the earlier release has begun.</summary>
    public string OfEarlierTasks { get; private set; } = EarlierRelease.None.Limit(options.Defaults);

    private string ProgramSetting => $"earlier-defaults {options.Service}";

    /// <summary>Records the release of an existing store. Call it before the schema is updated, which hides that release.</summary>
    public static void RecordRelease(Database database)
    {
        if (database.IsPostgres ? database.Schema.HasStore : database.Read(db => HasColumn(database, db, "settings", "name")))
            database.FindOrAddSetting(ReleaseSetting, ReadRelease(database).Name);
    }

    /// <summary>Completes the options. Call it once the store is open, and before anything runs.</summary>
    public void Open()
    {
        Read();
        if (Release == EarlierRelease.None && options.DefaultsOfEarlierTasks is null) return;
        if (database.Read(db => db.FindSetting(ProgramSetting)) == OfEarlierTasks) return;

        database.Write([StoredSettings.Save(ProgramSetting, OfEarlierTasks)]);

        // A program whose defaults the earlier release could not have had was changed together with its upgrade.
        var level = options.DefaultsOfEarlierTasks is null && OfEarlierTasks != options.DefaultsInUse ? LogLevel.Warning : LogLevel.Information;
        if (!logger.IsEnabled(level)) return;

        logger.Log(
            level,
            "Tasks from before the upgrade continue with the defaults of {Defaults}. If the program had others then, name those in {Setting}.",
            OfEarlierTasks, DefaultSettings.EarlierTasksKey);
    }

    /// <summary>Does the same as <see cref="Open"/>, but records nothing.</summary>
    public void Read()
    {
        Release = ReadRelease(database);
        options.KeepBehaviourOf(Release);
        OfEarlierTasks = options.DefaultsOfEarlierTasks
            ?? database.Read(db => db.FindSetting(ProgramSetting))
            ?? Release.Limit(options.DefaultsInUse);
        if (options.CompactConversations is null && options.Has(Change.NewStoresCompactThreads) && IsNewStore())
            options.CompactConversations = true;
    }

    public static EarlierRelease ReadRelease(Database database) => database.Read(db => db.FindSetting(ReleaseSetting) is { } name
        ? EarlierRelease.Parse(name)
        : EarlierRelease.OfSchema((table, column) => HasColumn(database, db, table, column)));

    private static bool HasColumn(Database database, DataConnection db, string table, string column) => database.IsPostgres
        ? db.ReadValue<long>(
            $"""
            SELECT COUNT(*) FROM information_schema.columns
            WHERE table_schema = {database.Schema.Name} AND table_name = {table} AND column_name = {column}
            """) > 0
        : db.ReadValue<long>($"SELECT COUNT(*) FROM pragma_table_info({table}) WHERE name = {column}") > 0;

    private bool IsNewStore() => Release == EarlierRelease.None
        || database.Format >= Feature.ConversationLog
        || database.Read(db => db.FindSetting(CreatorSetting)) is not null;
}
