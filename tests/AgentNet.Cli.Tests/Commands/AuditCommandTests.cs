using Microsoft.AspNetCore.Builder;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class AuditCommandTests(TestNode node) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Changes_are_listed()
    {
        await node.RunAsync("state", "incr", "visits");

        (await node.RunAsync("audit", "--target", "visits")).Output.ShouldMatch("full +state.increment +visits +done");
    }

    [Fact]
    public async Task The_log_is_verified_on_the_network_and_in_a_backup()
    {
        await node.RunAsync("state", "incr", "visits");
        await node.RunAsync("audit");
        await node.RunAsync("backup", _folder["copy"]);
        await Outcome.OfAsync("restore", _folder["copy"], "--data", _folder["restored"]);

        (await node.RunAsync("audit", "verify")).ShouldSatisfyAllConditions(done => done.ExitCode.ShouldBe(0), done => done.Output.ShouldMatch(@"All \d+ rows are intact"));
        (await Outcome.OfAsync("audit", "verify", _folder["copy"])).Output.ShouldMatch(@"All \d+ rows are intact");
        (await Outcome.OfAsync("audit", "verify", "--data", _folder["restored"])).Output.ShouldMatch(@"All \d+ rows are intact");
    }

    [Theory]
    [InlineData(8, 1, "All 8 rows are intact, and so is 1 ended task.")]
    [InlineData(8, 2, "All 8 rows are intact, and so are 2 ended tasks.")]
    [InlineData(1, 0, "The only row is intact.")]
    public async Task Counts_have_the_right_number(int rows, int tasks, string sentence)
    {
        await using var other = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        other.MapGet("/v1/audit/verify", () => new { rows, tasks, head = "8-ab", problems = Array.Empty<string>() });
        await other.StartAsync();

        (await Outcome.OfAsync("audit", "verify", "--url", other.Urls.First())).Output.ShouldBe($"{sentence} The newest row is 8-ab\n");
    }

    [Fact]
    public async Task What_has_no_log_is_not_called_intact()
    {
        File.WriteAllText(_folder["text"], "This is no store, although it is long enough to be one: SQLite reads the first hundred bytes of a file.");

        (await Outcome.OfAsync("audit", "verify", _folder["text"])).Error.ShouldContain("(store-unavailable)");
        (await Outcome.OfAsync("audit", "verify", "--data", _folder["none"])).Error.ShouldContain("(store-unavailable)");
        Directory.Exists(_folder["none"]).ShouldBeFalse();
    }
}
