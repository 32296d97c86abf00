using AgentNet.Gateway;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests;

/// <summary>Tests errors and help that need no node.</summary>
[Trait("Suite", "Smoke")]
public sealed class UsageTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Without_a_node_a_command_says_how_to_start_one()
    {
        var tasks = await Outcome.OfAsync("tasks", "--data", _folder.Path);
        tasks.ExitCode.ShouldBe(3);
        tasks.Error.ShouldContain("agentnet dev");
    }

    [Fact]
    public async Task A_command_that_comes_too_soon_waits_as_long_as_the_node_says()
    {
        await using var node = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        var requests = 0;
        node.MapGet("/v1/inbox", (HttpResponse answer) =>
        {
            answer.Headers.RetryAfter = "0";
            return ++requests == 1 ? Results.StatusCode(StatusCodes.Status429TooManyRequests) : Results.Json(Array.Empty<string>());
        });
        await node.StartAsync();

        (await Outcome.OfAsync("inbox", "--url", node.Urls.First())).ExitCode.ShouldBe(0);
        requests.ShouldBe(2);
    }

    [Fact]
    public async Task A_command_does_not_wait_for_a_cap()
    {
        await using var node = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        node.MapGet("/v1/inbox", (HttpResponse answer) =>
        {
            answer.Headers.RetryAfter = "3600";
            return Results.Problem("Try again later.", statusCode: 429, extensions: new Dictionary<string, object?> { ["code"] = "rate-limited" });
        });
        await node.StartAsync();

        (await Outcome.OfAsync("inbox", "--url", node.Urls.First()).WaitAsync(TimeSpan.FromMinutes(1))).Error.ShouldContain("rate-limited");
    }

    [Fact]
    public async Task A_command_that_waits_when_the_last_node_ends_explains_how_to_continue()
    {
        await using var node = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        node.MapGet("/v1/tasks/{id}", (string id) =>
        {
            node.Lifetime.StopApplication();
            return new { id, state = "in-progress" };
        });
        await node.StartAsync();
        var url = node.Urls.First();
        var end = node.WaitForShutdownAsync();

        var waited = await Outcome.OfAsync("task", "report", "--wait", "--url", url);

        await end;
        waited.ExitCode.ShouldBe(3);
        waited.Error.ShouldContain("agentnet task report --wait");
    }

    [Theory]
    [InlineData("requires an API key")]
    [InlineData("does not accept the key", "--key", "wrong")]
    public async Task A_wrong_key_and_a_missing_key_have_different_errors(string reason, params string[] options)
    {
        await using var node = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        node.MapFallback(() => Results.Json(new { code = "sign-in-required", detail = "Sign in." }, statusCode: StatusCodes.Status401Unauthorized));
        await node.StartAsync();

        (await Outcome.OfAsync(["tasks", "--url", node.Urls.First(), .. options])).Error.ShouldContain(reason);
    }

    [Theory]
    [InlineData("frobnicate")]
    [InlineData("ask")]
    [InlineData("agents", "pause")]
    [InlineData("tasks", "--limit", "many")]
    [InlineData("dev", "--nodes", "100")]
    [InlineData("dev", "--nodes", "three")]
    [InlineData("dev", "--url", "http://localhost:9000")]
    [InlineData("node", "--url", "http://localhost:9000")]
    [InlineData("tsaks")]
    [InlineData("task", "")]
    [InlineData("groups", "show", "")]
    [InlineData("state", "hset", "ada", "", "36")]
    [InlineData("send", "", "greet")]
    [InlineData("send", "greet", "--tag", "")]
    [InlineData("send", "tester", "greet", "--timeout", "NaN")]
    [InlineData("ask", "greet", "name=Ada", "name=Bob")]
    [InlineData("certificates", "create", "a/../b")]
    [InlineData("certificates", "create", "localhost", "--days", "-1")]
    [InlineData("certificates", "create", "localhost", "--out", "AgentNet.dll/certificates")]
    [InlineData("tasks", "--ca", "")]
    [InlineData("kill", "n1")]
    [InlineData("kill", "n1", "--hard")]
    [InlineData("ask", "greet", "name=Ada", "Lovelace")]
    [InlineData("ask", "greet", "{broken")]
    [InlineData("send", "tester-1")]
    [InlineData("ask", "greet", "@/no/such/file")]
    [InlineData("submit", "greet", "--at", "next week")]
    [InlineData("submit", "greet", "--in", "3")]
    [InlineData("submit", "greet", "--in", "3d", "--at", "7:00")]
    [InlineData("run", "corpus-report", "--in", "99999999d")]
    [InlineData("tasks", "--url", "localhost")]
    [InlineData("tasks", "--set", "AgentNet:Name")]
    [InlineData("tasks", "--config", "/no/such/file.conf")]
    [InlineData("tasks", "--config", "/no/such/file.json")]
    [InlineData("config", "show", "AgentNet:Nothing")]
    [InlineData("explain", "no-such-code")]
    [InlineData("backup", "copy.db")]
    [InlineData("restore", "/no/such/backup.db")]
    public async Task Wrong_usage_ends_with_2_and_a_sentence(params string[] command)
    {
        var outcome = await Outcome.OfAsync([.. command, "--data", _folder.Path]);
        outcome.ExitCode.ShouldBe(2);
        outcome.Output.Trim().ShouldBeEmpty();
        outcome.Error.ShouldNotBeEmpty();

        // The parser's own complaints have no code.
        var code = outcome.Error.TrimEnd().Split('(')[^1].TrimEnd(')');
        if (outcome.Error.TrimEnd().EndsWith(')')) ProblemCatalog.Find(code).ShouldNotBeNull(code);
    }

    [Theory]
    [InlineData("workers puase x", "`agentnet workers` has no command 'puase'; did you mean 'pause'?")]
    [InlineData("workers terminate x --force", "use one of logs, pause, restart, resume.")]
    [InlineData("agents resuem x", "did you mean 'resume'?")]
    [InlineData("workers x --colour red", "'--colour'")]
    public async Task A_mistyped_verb_is_not_taken_for_a_name(string command, string hint)
    {
        var outcome = await Outcome.OfAsync([.. command.Split(' '), "--data", _folder.Path]);

        outcome.ExitCode.ShouldBe(2);
        outcome.Error.ShouldContain(hint);
    }

    [Fact]
    public async Task Help_is_short_and_has_an_example()
    {
        var help = (await Outcome.OfAsync("ask", "--help")).Output;
        help.ShouldContain("agentnet ask calculate");
        help.ShouldNotContain("Exit codes");
        help.ShouldNotContain("--config");
        (await Outcome.OfAsync("pbm", "cluster", "--help")).Output.ShouldNotContain("--config");
        (await Outcome.OfAsync("--help")).Output.ShouldContain("3  no node answers");
    }

    [Fact]
    public async Task An_error_code_is_explained()
    {
        (await Outcome.OfAsync("explain", "queue-full")).Output.ShouldContain("AgentNet:Tasks:MaxOpen");
    }
}
