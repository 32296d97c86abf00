using AgentNet.Storage;

namespace AgentNet.Tests.Storage;

public sealed class StatementTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("plain")]
    [InlineData("it's \"@p0\" -- 100%")]
    public async Task A_query_has_its_values_as_parameters(string name)
    {
        var database = _folder.CreateDatabase();
        database.Initialize();
        await database.WriteAsync([StoredSettings.Save(name, "found")]);
        string[] names = [name, "other"];
        await using var db = database.Open();

        var found = await db.ReadListAsync<string>($"SELECT value FROM {new SqlName("settings")} WHERE name IN ({names}) LIMIT {5}", default);

        found.ShouldBe(["found"]);
        db.LastQuery.ShouldBe("SELECT value FROM \"settings\" WHERE name IN (@p0, @p1) LIMIT @p2");
    }

    [Fact]
    public void A_text_that_is_interpolated_in_place_is_a_value() => ((Statement)$"SELECT {$"{6}-{1}"}").Sql.ShouldBe("SELECT '6-1'");

    [Fact]
    public void A_name_cannot_end_its_quotes() => ((Statement)$"SELECT {new SqlName("a\"b")}").Sql.ShouldBe("SELECT \"a\"\"b\"");
}
