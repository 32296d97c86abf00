using AgentNet.Storage;
using AgentNet.Storage.Postgres;

namespace AgentNet.Tests.Storage;

public sealed class PostgresCatalogTests
{
    [Fact]
    public void A_new_store_gets_a_schema_of_its_own() => Choose(Catalog(("public", "nodes"))).ShouldBe("agentnet");

    [Fact]
    public void An_existing_store_stays_where_it_is() => Choose(Catalog(("public", null))).ShouldBe("public");

    [Theory]
    [InlineData(true, "agentnet")]
    [InlineData(false, "public")]
    public void Of_two_stores_the_older_one_counts(bool isOwnSchemaOlder, string schema) =>
        Catalog(("public", null), ("agentnet", null)).Choose(null, _ => isOwnSchemaOlder).ShouldBe(schema);

    [Fact]
    public void A_search_path_or_a_missing_right_keeps_a_new_store_in_the_current_schema()
    {
        Choose(Catalog() with { HasSearchPath = true }).ShouldBe("public");
        Choose(Catalog() with { MayCreateSchemas = false }).ShouldBe("public");
    }

    [Theory]
    [InlineData("nodes")]
    [InlineData("snapshot")]
    [InlineData("tasks_id")]
    public void A_new_store_takes_no_name_of_another_program(string name) =>
        Should.Throw<AgentNetException>(() => Catalog(("public", name)).Check("public")).Message.ShouldContain($": {name}.");

    [Fact]
    public void An_existing_store_does_not_adopt_a_table_that_a_newer_version_needs()
    {
        Catalog(("public", null)).Check("public");
        Should.Throw<AgentNetException>(() => Catalog(("public", null), ("public", "signals")).Check("public")).Message.ShouldContain(": signals.");
    }

    [Fact]
    public void Columns_that_were_added_later_are_not_required()
    {
        Tables.FirstColumns["payloads"].ShouldBe(["owner", "hash", "content"]);
        Tables.FirstColumns["tasks"].ShouldNotContain("tenant");
    }

    [Theory]
    [InlineData("Shop")]
    [InlineData("a b")]
    [InlineData("a,public")]
    [InlineData("pg_catalog")]
    [InlineData("1st")]
    public void A_wrong_name_of_a_schema_is_refused_at_once(string name) =>
        Should.Throw<AgentNetException>(() => new Database(new AgentNetOptions { Database = "Host=db", DatabaseSchema = name })).Code.ShouldBe("invalid-setting");

    private static string Choose(PostgresCatalog catalog) => catalog.Choose(null, _ => true);

    /// <summary>Returns a database with these tables of an application. Null stands for the store of the first release.</summary>
    private static PostgresCatalog Catalog(params (string Schema, string? Table)[] contents)
    {
        var columns = from content in contents
                      from table in content.Table is null ? ["settings", "descriptors", "payloads", "state", "tasks"] : new[] { content.Table }
                      from column in content.Table is null ? Tables.FirstColumns[table] : ["id", "title"]
                      select (Key: (content.Schema, table), column);
        return new PostgresCatalog("public", false, true, ["public", .. contents.Select(content => content.Schema)], columns.ToLookup(row => row.Key, row => row.column));
    }
}
