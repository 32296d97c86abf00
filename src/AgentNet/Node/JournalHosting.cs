using AgentNet.Common.Compatibility;
using AgentNet.Storage;
using AgentNet.Storage.Replication;
using AgentNet.Tasks;
using Akka.Configuration;
using Akka.Persistence.Sql.Hosting;

namespace AgentNet.Node;

/// <summary>Configures the plugins of Akka.Persistence for the store.</summary>
internal static class JournalHosting
{
    /// <summary>The name that Akka.Persistence.Sql has by default, and that queries of the application use.</summary>
    private const string Usual = "sql";

    private static readonly string[] Kinds = ["journal", "snapshot-store"];

    public static AkkaConfigurationBuilder WithJournals(this AkkaConfigurationBuilder akka, Database database, AgentNetOptions options)
    {
        // The plugin writes the events of many actors in one transaction, and they fail together. So the coordinator has its own journal plugin.
        var isApart = options.Has(Change.OwnActorsStayApart);
        akka.WithSharedJournal(isApart ? AgentPlugins.Name : Usual, database, isDefault: !isApart)
            .WithJournal("coordinator", database, isDefault: false)
            .WithPlugin<TurnJournal>("journal.coordinator");
        if (isApart && database.Replicas is null) akka.WithPlugin<AgentSnapshots>($"snapshot-store.{AgentPlugins.Name}");

        // The events of an agent come with its snapshot, so it must not start without that.
        if (isApart) akka.AddHocon($"akka.persistence.snapshot-store.{AgentPlugins.Name}.snapshot-is-optional = false", HoconAddMode.Prepend);
        return akka.WithActors((system, _) => ReadStashSize(system));
    }

    /// <summary>Keeps the events of the application's actors in the store, unless it has configured a journal itself.</summary>
    public static void WithJournalOfApplication(this AkkaConfigurationBuilder akka, Database database)
    {
        var configured = akka.MergeHocon();
        var chosen = Kinds.Select(kind => $"akka.persistence.{kind}.plugin").Select(path => (Path: path, Plugin: configured.GetString(path, "")))
            .Where(one => one.Plugin is not ("" or null or "akka.persistence.journal.inmem" or "akka.persistence.snapshot-store.local")).ToList();
        var hasUsual = Kinds.Any(kind => configured.GetString($"akka.persistence.{kind}.{Usual}.connection-string", "") is not ("" or null));
        if (hasUsual) return;

        // The defaults for this name are there already, and would hide the tuning.
        akka.WithSharedJournal(Usual, database, isDefault: true)
            .AddHocon($"akka.persistence.journal.{Usual} {{ parallelism = 1, read-isolation-level = read-uncommitted }}", HoconAddMode.Prepend);
        foreach (var (path, plugin) in chosen) akka.AddHocon($"{path} = \"{plugin}\"", HoconAddMode.Prepend);
    }

    /// <summary>Whether the default plugin is another one than before, or has another database.</summary>
    public static bool IsRedirected(Config before, Config after) =>
        ((string[])["akka.persistence.journal.plugin", $"akka.persistence.journal.{Usual}.connection-string"])
        .Any(path => before.GetString(path, "") != after.GetString(path, ""));

    private static AkkaConfigurationBuilder WithSharedJournal(this AkkaConfigurationBuilder akka, string name, Database database, bool isDefault)
    {
        // Parallel writers would wait for each other's lock. A single one stores the entries of all actors in one transaction.
        akka.Tune($"akka.persistence.journal.{name}.parallelism", "1").WithJournal(name, database, isDefault);
        return database.Replicas is null ? akka.WithPlugin<BatchingJournal>($"journal.{name}") : akka.WithPlugin<ReplicatedJournal>($"journal.{name}");
    }

    private static AkkaConfigurationBuilder WithJournal(this AkkaConfigurationBuilder akka, string name, Database database, bool isDefault)
    {
        // Otherwise readers of SQLite wait for the writer. PostgreSQL ignores this setting.
        foreach (var kind in Kinds) akka.Tune($"akka.persistence.{kind}.{name}.read-isolation-level", "read-uncommitted");

        // Without the provider's name the plugin creates no unique index, and two coordinators could write the same turn.
        akka.WithSqlPersistence(database.Options, pluginIdentifier: name, isDefaultPlugin: isDefault)
            .AddHocon($"akka.persistence.journal.{name}.provider-name = {database.Options.ConnectionOptions.ProviderName}", HoconAddMode.Prepend);

        // To find out that its indexes exist, the plugin locks the journal on PostgreSQL. It would wait for a backup or a vacuum, and so would all writes.
        if (database.Replicas is not null || (database.IsPostgres && database.Schema.HasJournal))
            akka.AddHocon(string.Join('\n', Kinds.Select(kind => $"akka.persistence.{kind}.{name}.auto-initialize = off")), HoconAddMode.Prepend);
        return database.Replicas is null ? akka : akka.WithPlugin<ReplicatedSnapshots>($"snapshot-store.{name}");
    }

    /// <summary>Sets a value that the settings can override. Call it before the plugin adds its defaults.</summary>
    private static AkkaConfigurationBuilder Tune(this AkkaConfigurationBuilder akka, string path, string value) =>
        akka.AddHocon($"{path} = {value}", HoconAddMode.Append);

    private static AkkaConfigurationBuilder WithPlugin<TPlugin>(this AkkaConfigurationBuilder akka, string name) =>
        akka.AddHocon($"akka.persistence.{name}.class = \"{typeof(TPlugin).FullName}, AgentNet\"", HoconAddMode.Prepend);

    // Akka.NET merges its whole configuration to find this size, and then remembers it. Otherwise all four plugins would do so when they start together.
    private static void ReadStashSize(ActorSystem system) =>
        system.Mailboxes.StashCapacity("akka.persistence.dispatchers.default-plugin-dispatcher", Deploy.NoMailboxGiven);
}
