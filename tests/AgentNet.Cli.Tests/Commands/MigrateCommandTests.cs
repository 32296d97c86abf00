namespace AgentNet.Cli.Tests.Commands;

/// <summary>MigrationStoreTests and the story upgrade-managed use a real PostgreSQL.</summary>
public sealed class MigrateCommandTests
{
    [Fact]
    public async Task Without_PostgreSQL_it_names_the_setting_and_creates_nothing()
    {
        using var folder = new TemporaryFolder();

        (await Outcome.OfAsync("migrate", "--data", folder["store"])).Error.ShouldContain("Set AgentNet:Database");

        Directory.Exists(folder["store"]).ShouldBeFalse();
    }
}
