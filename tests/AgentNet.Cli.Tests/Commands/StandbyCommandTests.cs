namespace AgentNet.Cli.Tests.Commands;

/// <summary>The story `standby` of tests/Cluster runs these commands against real servers.</summary>
public sealed class StandbyCommandTests
{
    [Theory]
    [InlineData("standby", "A standby needs PostgreSQL")]
    [InlineData("standby take-over --force", "A standby needs PostgreSQL")]
    [InlineData("standby --max-lag 5", "--max-lag takes 1s to 1h, not '5'")]
    [InlineData("standby enable east --lease 9s", "--lease takes 10s to 1h, not '9s'")]
    [InlineData("standby enable east --lease 2h", "--lease takes 10s to 1h, not '2h'")]
    public async Task Wrong_usage_is_explained(string command, string error)
    {
        using var folder = new TemporaryFolder();
        var outcome = await Outcome.OfAsync([.. command.Split(' '), "--data", folder.Path]);

        outcome.ExitCode.ShouldBe(2);
        outcome.Error.ShouldContain(error);
    }
}
