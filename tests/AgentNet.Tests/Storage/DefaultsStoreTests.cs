using AgentNet.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Storage;

[Trait("Suite", "Smoke")]
public sealed class DefaultsStoreTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    [Theory]
    [InlineData("none", "0.2", false)]
    [InlineData("0.2", "0.2", false)]
    [InlineData("0.3", "0.3-unnamed", true)]
    [InlineData("0.4", "0.2", false)]
    public void A_program_without_defaults_keeps_those_of_its_store(string release, string defaults, bool keepsLimits)
    {
        var database = CreateStoreOf(release);

        // The second start finds the newest schema.
        foreach (var (store, options) in new[] { Start(database, null), Start(database, null) })
            (store.Release.Name, options.DefaultsInUse, options.Tasks.KeepLimitsAfterCalls).ShouldBe((release, defaults, keepsLimits));
    }

    [Theory]
    [InlineData("0.2", "0.5", "0.5", "0.2")]
    [InlineData("0.3", null, "0.5", "0.3-unnamed")]
    [InlineData("0.3", "0.2", "0.2", "0.3-unnamed")]
    [InlineData("0.3", "0.5", "0.5", "0.3")]
    [InlineData("0.4", "0.4", null, "0.4")]
    [InlineData("0.4", "0.5", null, "0.4")]
    public void Earlier_tasks_keep_the_defaults_of_the_first_start_as_far_as_their_release_knew_them(string release, string? first, string? second, string kept)
    {
        var database = CreateStoreOf(release);
        Start(database, first);

        Start(database, second).Store.OfEarlierTasks.ShouldBe(kept);
    }

    [Fact]
    public void A_setting_corrects_a_wrong_first_start_for_good()
    {
        var database = CreateStoreOf("0.4");
        Start(database, null);
        Should.Throw<AgentNetException>(() => Start(database, "0.5", earlier: "0.4.0")).Code.ShouldBe("invalid-setting");

        Start(database, "0.5", earlier: "0.4");

        Start(database, "0.5").Store.OfEarlierTasks.ShouldBe("0.4");
    }

    public void Dispose() => _folder.Dispose();

    private static (DefaultsStore Store, AgentNetOptions Options) Start(Database database, string? defaults, string? earlier = null)
    {
        var options = AgentNetOptions.Read(new ConfigurationBuilder()
            .AddInMemoryCollection([new("AgentNet:Defaults", defaults), new("AgentNet:DefaultsOfEarlierTasks", earlier)]).Build());
        var store = new DefaultsStore(database, options, NullLogger<DefaultsStore>.Instance);
        database.Initialize();
        store.Open();
        return (store, options);
    }

    /// <summary>Takes back the last steps of the schema, since the stores in tests/Compatibility are only of SQLite.</summary>
    private Database CreateStoreOf(string release)
    {
        var database = _folder.CreateStore();
        if (release != "none") database.Write([$"DELETE FROM settings WHERE name = {DefaultsStore.ReleaseSetting}"]);
        if (release is "0.2" or "0.3") database.Write([$"ALTER TABLE signals DROP COLUMN woken_task"]);
        if (release is "0.2") database.Write([$"DROP TABLE conversations_backfill"]);
        return database;
    }
}
