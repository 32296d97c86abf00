using System.Collections.Concurrent;
using AgentNet.Common.Compatibility;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using LinqToDB.Data;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace AgentNet.Tests.Storage;

public sealed class MigrationStoreTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    private AgentNetOptions Owner => TestProfile.StoreOptions(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [PostgresFact]
    public void Rows_can_be_deleted_from_each_table_under_a_publication_also_in_an_existing_store()
    {
        ManagedDatabase.CreateRole(Owner);
        var database = _folder.CreateStoreWithJournal();
        Execute("ALTER TABLE task_needs REPLICA IDENTITY DEFAULT");
        Should.Throw<PostgresException>(() => Execute("DELETE FROM task_needs"));

        database.Initialize();

        foreach (var table in Tables.Names) Execute($"DELETE FROM {table} WHERE false");
    }

    [PostgresFact]
    public void A_role_without_rights_is_told_the_command_and_keeps_its_rights_in_the_next_migration()
    {
        var options = new AgentNetOptions { Database = ManagedDatabase.Prepare(Owner), DatabaseSchema = Owner.DatabaseSchema };
        _folder.CreateDatabase(options).Initialize();
        Execute("DROP TABLE decisions; ALTER TABLE signals DROP COLUMN sender");
        var node = _folder.CreateDatabase(options);

        Should.Throw<AgentNetException>(node.Initialize).Message.ShouldEndWith($"agentnet migrate --grant {ManagedDatabase.Role}");
        new DatabaseInspector(node).FindPendingChanges().ShouldBe(("This release needs changes of the tables signals, decisions", PostgresMigration.Advise(node)));

        var owner = _folder.CreateDatabase();
        PostgresMigration.Plan(owner, roles: []).Run(owner, report: _ => { }, default);

        node.Initialize();
        node.Write([$"DELETE FROM decisions"]);
        new DatabaseInspector(node).FindPendingChanges().ShouldBeNull();
    }

    [PostgresFact]
    public void A_role_without_rights_is_told_the_command_before_there_is_a_store_and_prints_the_script_of_the_owner()
    {
        var (name, role) = (Owner.DatabaseSchema!, ManagedDatabase.CreateRole(Owner));
        Execute($"CREATE DATABASE {name}");
        using var node = new Database(new AgentNetOptions { Database = $"{role};Database={name}" });

        new DatabaseInspector(node).FindPendingChanges().ShouldBe(("The store has no tables yet", PostgresMigration.Advise(node)));
        (node.Schema.Name, PostgresMigration.FindOwnersSchema(node)).ShouldBe(("public", "agentnet"));
    }

    [PostgresFact]
    public void The_printed_script_creates_a_new_store_of_this_release()
    {
        var database = _folder.CreateDatabase();
        var script = PostgresMigration.Plan(database, roles: []).ToScript(database.Schema.Name);
        _folder.CreateDatabase().Schema.HasStore.ShouldBeFalse();

        Execute(script);
        Execute(script);

        var node = _folder.CreateDatabase();
        PostgresMigration.Plan(node, roles: []).Changes.ShouldBeEmpty();
        node.Initialize();
        (node.Schema.HasJournal, DefaultsStore.ReadRelease(node)).ShouldBe((true, EarlierRelease.None));
    }

    [PostgresFact]
    public void Two_stores_that_were_planned_in_an_empty_database_get_their_own_locks()
    {
        var name = Owner.DatabaseSchema!;
        Execute($"CREATE DATABASE {name}");
        using var first = Open("first");
        using var second = Open("second");
        var (firstPlan, secondPlan) = (PostgresMigration.Plan(first, roles: []), PostgresMigration.Plan(second, roles: []));

        firstPlan.Run(first, report: _ => { }, default);
        secondPlan.Run(second, report: _ => { }, default);
        firstPlan.Run(first, report: _ => { }, default);

        first.Read(db => db.FindSetting(PostgresSchema.LockSetting)).ShouldBeNull();
        second.Read(db => db.FindSetting(PostgresSchema.LockSetting)).ShouldNotBeNull();

        Database Open(string schema) => new(new AgentNetOptions { Database = $"{Owner.Database};Database={name}", DatabaseSchema = schema });
    }

    [PostgresFact]
    public void A_migration_keeps_the_release_that_has_used_the_store_last()
    {
        _folder.CreateStoreWithJournal();
        Execute($"DROP TABLE decisions; ALTER TABLE signals DROP COLUMN sender, DROP COLUMN woken_task; DELETE FROM settings WHERE name = '{DefaultsStore.ReleaseSetting}'");
        var database = _folder.CreateDatabase();
        var release = DefaultsStore.ReadRelease(database);

        PostgresMigration.Plan(database, roles: []).Run(database, report: _ => { }, default);

        database.Read(db => db.FindSetting(DefaultsStore.ReleaseSetting)).ShouldBe(release.Name);
        release.ShouldNotBe(EarlierRelease.None);
    }

    [PostgresFact]
    public async Task A_change_waits_for_a_dump_outside_of_the_queue_for_the_lock_and_names_it()
    {
        var database = _folder.CreateStoreWithJournal();
        Execute("ALTER TABLE signals DROP COLUMN sender");
        await using var dump = database.CreateUnpooledConnection();
        await dump.OpenAsync();
        await using var hold = new NpgsqlCommand(
            "SET application_name = pg_dump; SET idle_in_transaction_session_timeout = 0; BEGIN; LOCK signals IN ACCESS SHARE MODE", dump);
        await hold.ExecuteNonQueryAsync();
        var reports = new ConcurrentQueue<string>();

        var migration = Task.Run(() => PostgresMigration.Plan(database, roles: []).Run(database, reports.Enqueue, default));
        var start = Task.Run(_folder.CreateDatabase().Initialize);

        await Wait.UntilAsync(() => reports.ToArray(), all => all.Any(report => report.Contains($"session {dump.ProcessID} ") && report.Contains("'pg_dump'")));
        Execute("SET lock_timeout = '20s'; SELECT FROM signals");
        (migration.IsCompleted || start.IsCompleted).ShouldBeFalse();
        await dump.CloseAsync();
        await Task.WhenAll(migration, start).WaitAsync(TimeSpan.FromMinutes(1));
        Execute("SELECT sender FROM signals");
    }

    [PostgresFact]
    public async Task Writes_resume_when_a_database_is_no_longer_read_only()
    {
        var name = Owner.DatabaseSchema!;
        Execute($"CREATE DATABASE {name}");
        var options = new AgentNetOptions { Database = $"{Owner.Database};Database={name};Connection Idle Lifetime=300" };
        var setup = new PostgresSetup(new ServiceCollection().BuildServiceProvider(), new ConfigurationManager(), hooks: []);
        using var database = new Database(options, NullLogger<Database>.Instance, TimeProvider.System, setup);
        database.Initialize();
        Execute($"ALTER DATABASE {name} SET default_transaction_read_only = on");
        Execute($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{name}'");
        await Wait.UntilAsync(() => database.ServerProblem, problem => problem?.Contains("read-only") == true);

        Execute($"ALTER DATABASE {name} RESET default_transaction_read_only");

        await Wait.UntilAsync(() => database.Read(db => db.Execute<string>("SHOW transaction_read_only")), isReadOnly => isReadOnly == "off");
        await database.WriteAsync([StoredSettings.Save("written", "again")]);
    }

    private void Execute(string sql)
    {
        using var session = new NpgsqlConnection($"{Owner.Database};Search Path={Owner.DatabaseSchema};Pooling=false");
        session.Open();
        using var command = new NpgsqlCommand(sql, session);
        command.ExecuteNonQuery();
    }
}
