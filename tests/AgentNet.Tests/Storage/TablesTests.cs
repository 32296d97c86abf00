using System.Reflection;
using System.Text.RegularExpressions;
using AgentNet.Storage;
using LinqToDB;
using LinqToDB.Data;
using LinqToDB.Mapping;

namespace AgentNet.Tests.Storage;

[Trait("Suite", "Smoke")]
public sealed class TablesTests
{
    private static readonly string Compatibility = RepositoryRoot.Find("tests/Compatibility");

    public static TheoryData<string> ReleaseCommits { get; } = [.. Formats.Releases.Select(release => release.Commit)];

    [Fact]
    public void Each_step_has_a_number_of_its_own()
    {
        Tables.Steps.ShouldAllBe(file => Regex.IsMatch(file, "^[0-9]{3}-[a-z-]+[.]sql$"));
        Tables.Steps.Select(file => file[..3]).ShouldBeUnique();
    }

    [Theory]
    [MemberData(nameof(ReleaseCommits))]
    public void The_store_of_a_release_gets_the_same_schema_as_a_new_one(string release)
    {
        using var newFolder = new StoreFolder();
        using var oldFolder = new StoreFolder();
        using var fresh = Initialize(newFolder).Open();
        var file = Path.Combine(Compatibility, release, "schema.sql");
        if (Environment.GetEnvironmentVariable("AGENTNET_RELEASE") == release)
            File.WriteAllLines(file, fresh.Query<string>("SELECT sql || ';' FROM sqlite_master WHERE sql IS NOT NULL"));

        using var updated = new DataConnection(
            new DataOptions().UseConnectionString(ProviderName.SQLiteMS, $"Data Source={oldFolder.Path}/agentnet.db;Pooling=False"));
        updated.Execute(File.ReadAllText(file));
        Initialize(oldFolder);

        Describe(updated).ShouldBe(Describe(fresh), "Stores of this release never see a change to one of its steps. Add a new step instead.");
    }

    [Fact]
    public void Each_release_in_the_list_of_formats_has_its_folder() =>
        Directory.GetFiles(Compatibility, "AgentNet.dll", SearchOption.AllDirectories).Select(file => Directory.GetParent(file)!.Name)
            .ShouldBe(Formats.Releases.Select(release => release.Commit), ignoreOrder: true);

    [Fact]
    public void The_steps_create_the_columns_of_all_row_classes()
    {
        using var folder = new StoreFolder();
        using var db = Initialize(folder).Open();
        var mapped = from type in typeof(Database).Assembly.GetTypes()
                     let table = type.GetCustomAttribute<TableAttribute>()?.Name
                     where table is not (null or "journal" or "snapshot")
                     from column in type.GetProperties().SelectMany(property => property.GetCustomAttributes<ColumnAttribute>())
                     select $"{table}.{column.Name}";

        mapped.ShouldBeSubsetOf(db.Query<string>("SELECT t.name || '.' || c.name FROM sqlite_master t JOIN pragma_table_info(t.name) c").ToList());
    }

    [Theory]
    [InlineData("DROP TABLE tasks;")]
    [InlineData("CREATE TABLE notes(id TEXT);")]
    [InlineData("UPDATE tasks SET tenant = '';")]
    public void A_step_may_only_add_what_does_not_exist(string sql) => Should.Throw<FormatException>(() => SchemaChange.Parse(sql));

    [Fact]
    public void A_step_is_read_without_its_comments() =>
        SchemaChange.Parse("-- Notes; short ones.\nCREATE TABLE IF NOT EXISTS notes(id TEXT); -- Why.\nALTER TABLE notes ADD COLUMN at INTEGER;\n").ShouldBe(
            [new("notes", null, "CREATE TABLE IF NOT EXISTS notes(id TEXT)"), new("notes", "at", "ALTER TABLE notes ADD COLUMN at INTEGER")]);

    // The files of releases are written for SQLite, so this ignores the profile.
    private static Database Initialize(StoreFolder folder)
    {
        var database = folder.CreateDatabase(new AgentNetOptions { DataFolder = folder.Path });
        database.Initialize();
        return database;
    }

    private static List<string> Describe(DataConnection db) =>
    [
        .. db.Query<string>("""
            SELECT printf('%s %d %s %s %d %s %d', t.name, c.cid, c.name, c.type, c."notnull", c.dflt_value, c.pk)
            FROM sqlite_master t JOIN pragma_table_info(t.name) c
            UNION ALL SELECT sql FROM sqlite_master WHERE type = 'index' AND sql IS NOT NULL ORDER BY 1
            """),
    ];
}
