using AgentNet.Cli.Commands;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class LogsCommandTests(TestNode node)
{
    [Theory]
    [InlineData("23:50", "23:55", "01T23:50 01T23:55")]
    [InlineData("23:50", "0:10", "01T23:50 02T00:10")]
    [InlineData("0:10", "1:00", "02T00:10 02T01:00")]
    public void A_search_never_begins_in_the_future(string since, string until, string expected)
    {
        var times = LogsCommand.ReadTimes(since, until, new DateTimeOffset(2027, 1, 2, 0, 38, 0, TimeSpan.Zero), TimeZoneInfo.Utc);

        string.Join(' ', times.Select(time => time.Value![8..16])).ShouldBe(expected);
    }

    [Fact]
    public async Task Logs_of_any_node_are_shown()
    {
        (await node.RunAsync("logs", "n1", "--limit", "1000")).Output.ShouldContain("information  MemberLog: n1 has joined the cluster.");
        (await node.RunAsync("logs", "n7")).Error.ShouldContain("There is no node 'n7'.");
    }

    [Fact]
    public async Task Filters_are_applied_before_the_limit()
    {
        var logger = node.Services.GetRequiredService<ILogger<LogsCommandTests>>();
        logger.LogWarning("The Pantry is empty.");
        logger.LogInformation("The pantry is full.");

        (await node.RunAsync("logs", "--text", "PANTRY", "--level", "warn", "--since", "1h", "--limit", "1")).Output.Trim().ShouldEndWith("The Pantry is empty.");
        (await node.RunAsync("logs", "--text", "pantry", "--until", "2020-01-01 7:00")).Error.ShouldContain("No lines match.");
    }

    [Theory]
    [InlineData("--level", "loud", "level is 'loud'. Use trace, debug, information, warning, error, critical.")]
    [InlineData("--level", "3", "level is '3'.")]
    [InlineData("--trace", "abc", "trace is 'abc'. Use the 32 hexadecimal digits")]
    [InlineData("--since", "soon", "'soon' is not a time.")]
    [InlineData("--until", "2h", "since is '1h', which is not before until, '2h'.")]
    public async Task A_bad_filter_is_rejected(string option, string value, string error)
    {
        var outcome = await node.RunAsync(["logs", option, value, .. option == "--until" ? ["--since", "1h"] : Array.Empty<string>()]);

        outcome.ExitCode.ShouldNotBe(0);
        outcome.Error.ShouldContain(error);
    }
}
