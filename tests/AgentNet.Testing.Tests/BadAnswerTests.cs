using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>A method whose request fails, or that cannot use an answer, gets a new answer in its retry, and no more retries than any other.</summary>
public sealed class BadAnswerTests
{
    private readonly ScriptedModel _model = new();
    private TestNetwork _network = null!;
    private int _refunds;

    private AIAgent Judge => _network.Services.GetRequiredKeyedService<AIAgent>("judge");

    [Theory]
    [InlineData(typeof(HttpRequestException), "0.2")]
    [InlineData(typeof(FormatException), "0.3")]
    public async Task A_request_that_keeps_failing_is_sent_four_times_with_a_growing_delay(Type failure, string defaults)
    {
        List<DateTimeOffset> sent = [];
        var broken = _model.AsBuilder().Use((_, _, _, _) =>
        {
            sent.Add(_network.Clock.GetUtcNow());
            throw (Exception)Activator.CreateInstance(failure)!;
        }).Build().AsDurable();
        await using var network = await StartAsync(async (TaskContext _) => (await broken.GetResponseAsync("Rate it.")).Text, defaults);

        await Should.ThrowAsync<TestNetworkException>(network.RunAsync<string>);

        sent.Count.ShouldBe(4);
        (sent[3] - sent[2]).ShouldBeGreaterThanOrEqualTo(TimeSpan.FromSeconds(2));
    }

    [Fact]
    public async Task Requests_that_each_fail_once_are_progress()
    {
        var sent = 0;
        var flaky = _model.AsBuilder().Use((messages, options, next, stop) =>
            ++sent % 2 == 1 ? throw new HttpRequestException() : next(messages, options, stop)).Build().AsDurable();
        for (var page = 0; page < 8; page++) _model.Reply("Fine.");
        await using var network = await StartAsync(async (TaskContext _) =>
        {
            for (var page = 0; page < 8; page++) await flaky.GetResponseAsync($"Read page {page}.");
            return sent;
        });

        (await network.RunAsync<int>()).ShouldBe(16);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_agent_that_calls_a_tool_before_each_bad_answer_makes_no_progress(bool isKeyed)
    {
        for (var round = 0; round < 10; round++) _model.CallTool("refund", new { order = round }).Reply("Well...");
        await using var network = await StartAsync(async (TaskContext _) => int.Parse((await (isKeyed ? Judge : CreateJudge()).RunAsync("Rate.")).Text));

        await Should.ThrowAsync<TestNetworkException>(network.RunAsync<int>);

        _model.Requests.Count.ShouldBe(8);
    }

    [Theory]
    [InlineData("method", "0.2")]
    [InlineData("method", "0.3")]
    [InlineData("no context", "0.2")]
    [InlineData("no context", "0.3")]
    [InlineData("step", "0.3")]
    [InlineData("session", "0.3")]
    public async Task A_keyed_agent_gives_a_new_answer_and_repeats_no_call(string place, string defaults)
    {
        _model.CallTool("refund", new { order = 1 }).Reply("Well...").Reply("Hmm.").Reply("42");
        await using var network = await StartAsync(
            place switch
            {
                "no context" => () => RateAsync(null),
                "step" => (TaskContext context) => context.Steps.OnceAsync("rate", () => RateAsync(null)),
                "session" => async (TaskContext _) => await RateAsync(await Judge.CreateSessionAsync()),
                _ => (Delegate)((TaskContext _) => RateAsync(null)),
            },
            defaults);

        (await network.RunAsync<int>()).ShouldBe(42);

        (_refunds, _model.Requests.Count).ShouldBe((1, 4));
        _model.Requests[^1].Select(message => message.Role.Value).ShouldBe(["user", "assistant", "tool"]);
    }

    [Fact]
    public async Task The_bad_answer_is_no_part_of_the_conversation()
    {
        _model.Reply("Hello.").Reply("Well...").Reply("42").Reply("Bye.");
        await using var network = await StartAsync(async (TaskContext _) =>
        {
            var session = await Judge.CreateSessionAsync();
            await Judge.RunAsync("Hi.", session);
            await RateAsync(session);
            return (await Judge.RunAsync("Thanks.", session)).Text;
        });

        (await network.RunAsync<string>()).ShouldBe("Bye.");

        _model.Requests[^1].Select(message => message.Text).ShouldBe(["Hi.", "Hello.", "Rate.", "42", "Thanks."]);
    }

    [Fact]
    public async Task Earlier_runs_without_effects_are_asked_again_if_a_new_last_answer_does_not_help()
    {
        _model.Reply("Well...").Reply("2").Reply("2").Reply("40").Reply("2");
        await using var network = await StartAsync(async (TaskContext _) =>
        {
            var first = await Judge.RunAsync("Rate the food.");
            var second = await Judge.RunAsync($"Rate the room. The food got {first}.");
            return int.Parse(first.Text) + int.Parse(second.Text);
        });

        (await network.RunAsync<int>()).ShouldBe(42);
    }

    [Fact]
    public async Task An_answer_on_which_a_step_depends_stays()
    {
        _model.Reply("42");
        await using var network = await StartAsync(async (TaskContext context) =>
        {
            var rating = await RateAsync(null);
            return await context.Steps.OnceAsync("save", () => context.Attempt == 1 ? throw new IOException() : Task.FromResult(rating));
        });

        (await network.RunAsync<int>()).ShouldBe(42);

        _model.Requests.Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("0.2", true)]
    [InlineData("0.3", false)]
    public async Task A_run_that_has_failed_continues_in_the_retry_of_a_method_of_0_2(string defaults, bool continues)
    {
        _model.CallTool("refund", new { order = 1 });
        await using var network = await StartAsync(
            (TaskContext context) =>
            {
                if (context.Attempt == 2) _model.Reply("42");
                return RateAsync(null);
            },
            defaults);

        var task = await network.SubmitAsync<int>("run");

        if (continues) (await task.ResultAsync()).ShouldBe(42);
        else await Should.ThrowAsync<TestNetworkException>(task.ResultAsync);
        _refunds.ShouldBe(1);
    }

    private async Task<int> RateAsync(AgentSession? session) => int.Parse((await Judge.RunAsync("Rate.", session)).Text);

    private ChatClientAgent CreateJudge() =>
        _model.AsDurable().AsAIAgent(name: "judge", tools: [AIFunctionFactory.Create((int order) => ++_refunds, "refund")]);

    private async Task<TestNetwork> StartAsync(Delegate method, string defaults = TestDefaults.Newest) => _network = await TestNetwork.StartAsync(
        net => net.AddAgent(CreateJudge()).AddAgent("runner", "run", method), new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });
}
