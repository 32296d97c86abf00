using System.Text.Json.Nodes;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(TeamApplication))]
public sealed class TeamChatTests(TeamApplication app)
{
    private static readonly string[] TalkAndFind = ["ann: ann begins.", "bob: bob begins. find=bob0 found", "bob: bob read bob0 found."];

    private readonly string _key = NewKey();

    private IEnumerable<string> Effects => app.Effects.Where(effect => effect.StartsWith(_key)).Select(effect => effect[(_key.Length + 1)..]);

    [Theory]
    [InlineData(AgUi, "\"name\":\"bob\"")]
    [InlineData(AiSdk, "{\"agentnet\":{\"member\":\"bob\"}}")]
    [InlineData(ChatPage.OpenAI, "\\n\\nbob")]
    public async Task A_member_calls_a_function_in_the_middle_of_the_sentence_of_another(string protocol, string sign)
    {
        var page = app.Open("both");

        var answer = await page.SayAsync($"slow find {_key}", protocol: protocol);

        answer.Text.Replace("\n", "").ShouldBe("ann begins.bob begins.bob read bob0 found.");
        answer.Body.ShouldContain(sign);
        (await StepsAsync(page)).ShouldBe(TalkAndFind);
    }

    [Fact]
    public async Task The_result_of_a_task_has_whole_messages() =>
        (await app.Services.GetRequiredService<TaskClient>().CallAsync<string>("both", $"slow find {_key}"))
            .ShouldBe("ann begins.\n\nbob begins.\n\nbob read bob0 found.");

    [Fact]
    public async Task A_member_that_breaks_off_leaves_no_half_message_and_nothing_twice()
    {
        var page = app.Open("both");

        await page.SayAsync($"stumble find {_key}");

        (await StepsAsync(page)).ShouldBe(TalkAndFind, ignoreOrder: true);
    }

    [Theory]
    [InlineData("both", "pay pay", "ann0")]
    [InlineData("both", "pay pay", "bob0")]
    [InlineData("parallel", "pay+pay -", "ann0")]
    [InlineData("parallel", "pay+pay -", "ann1")]
    public async Task Two_equal_questions_each_belong_to_their_call(string team, string plans, string approved)
    {
        var page = app.Open(team);
        var paused = await page.SayAsync($"{plans} {_key}");
        var lastStep = paused.Events[paused.Events.FindLastIndex(one => $"{one["type"]}" == "start-step")..];
        var callers = lastStep.Where(one => one["input"] is not null).ToDictionary(one => $"{one["toolCallId"]}", one => $"{one["input"]!["who"]}");
        var parts = (await page.GetAsync("?format=ai-sdk")).Json["messages"]![1]!["parts"]!.AsArray();
        paused.Events.Count(one => $"{one["type"]}" == "tool-approval-request").ShouldBe(2);
        foreach (var part in parts.TakeLast(2))
        {
            part!["state"] = "approval-responded";
            part["approval"]!["approved"] = callers[$"{part["toolCallId"]}"] == approved;
        }

        var rest = await page.PostAsync(AiSdk, new { id = page.Thread, message = new { role = "assistant", parts } });

        Effects.ShouldBe([$"{approved} paid"]);
        var output = rest.Event("tool-output-available");
        (callers[$"{output["toolCallId"]}"], $"{output["output"]}").ShouldBe((approved, $"{approved} paid"));
        rest.Text.ShouldNotContain("begins");
    }

    [Fact]
    public async Task AG_UI_gets_an_interrupt_for_each_member()
    {
        var page = app.Open("both");
        var body = page.BodyOf($"pay pay {_key}");
        var interrupts = (await page.PostAsync(AgUi, body)).Event("RUN_FINISHED")["outcome"]!["interrupts"]!.AsArray();
        interrupts.Select(one => one!["toolCallId"]!.ToString()).Distinct().Count().ShouldBe(2);

        body["resume"] = System.Text.Json.JsonSerializer.SerializeToNode(
            interrupts.Select(one => new { interruptId = $"{one!["id"]}", status = "resolved", payload = new { approved = true } }));
        await page.PostAsync(AgUi, body);

        Effects.ShouldBe(["ann0 paid", "bob0 paid"], ignoreOrder: true);
    }

    [Fact]
    public async Task Two_sleeps_add_nothing_twice_and_swap_no_results()
    {
        var page = app.Open("outputs");
        await page.SayAsync($"find+pay find+pay {_key}", protocol: ChatPage.OpenAI);

        var second = await page.SayAsync("yes", protocol: ChatPage.OpenAI);
        await page.SayAsync("yes", protocol: ChatPage.OpenAI);

        second.Text.ShouldEndWith("paid.\n\nPay?\n\n[Answer with yes or no.]");
        second.Text.ShouldNotContain("Hello");
        (await StepsAsync(page)).ShouldBe([": Hello.", ": Hello.", .. StepsOf("ann"), .. StepsOf("bob")], ignoreOrder: true);

        static string[] StepsOf(string name) =>
            [$"{name}: {name} begins. find={name}0 found pay={name}1 paid", $"{name}: {name} read {name}0 found, {name}1 paid."];
    }

    [Fact]
    public async Task A_handoff_shows_once_after_an_approval()
    {
        var page = app.Open("handoff");
        await page.SayAsync($"handoff pay {_key}", protocol: ChatPage.OpenAI);

        (await page.SayAsync("yes", protocol: ChatPage.OpenAI)).Text.ShouldBe("bob read bob0 paid.");

        (await StepsAsync(page)).ShouldBe(["ann: ann begins. handoff_to_1=Transferred.", "bob: bob begins. pay=bob0 paid", "bob: bob read bob0 paid."]);
    }

    [Fact]
    public async Task A_call_that_an_agent_returns_for_approval_shows_once()
    {
        var page = app.Open("returning");
        (await page.SayAsync($"pay - {_key}")).Body.ShouldContain("tool-approval-request");

        await page.SayAsync("yes", protocol: ChatPage.OpenAI);

        (await StepsAsync(page)).ShouldBe([": ann begins. pay=ann0 paid", ": ann read ann0 paid."]);
    }

    [Fact]
    public async Task An_agent_that_runs_as_a_function_shows_as_that_call()
    {
        var page = app.Open("boss");
        (await page.SayAsync($"bob pay {_key}")).Body.ShouldContain("tool-approval-request");

        await page.SayAsync("yes", protocol: ChatPage.OpenAI);

        (await StepsAsync(page)).ShouldBe([": ann begins. bob=bob begins.\nbob read bob0 paid.", ": ann read bob begins.\nbob read bob0 paid.."]);
        (await page.GetAsync()).Body.ShouldNotContain("member");
    }

    [Fact]
    public async Task What_a_middleware_hides_is_not_shown_and_its_approval_still_works()
    {
        var page = app.Open("hidden");

        (await page.SayAsync($"find pay {_key}", protocol: ChatPage.OpenAI)).Text.ShouldBe("Pay?\n\n[Answer with yes or no.]");
        (await page.SayAsync("yes", protocol: ChatPage.OpenAI)).Text.ShouldBe("Checked.");

        (await StepsAsync(page)).ShouldBe([": Checked."]);
        Effects.ShouldBe(["ann0 found", "bob0 paid"], ignoreOrder: true);
    }

    [Theory]
    [InlineData("both", "find+pay hang", "bob0")]
    [InlineData("hidden", "find+pay hang", "bob0")]
    [InlineData("parallel", "pay+pay+hang -", "ann2")]
    public async Task The_next_exchange_learns_which_calls_of_a_stopped_one_may_have_had_an_effect(string team, string plans, string running)
    {
        var page = app.Open(team);
        using var first = await page.SendAsync(HttpMethod.Post, AiSdk, page.BodyOf($"{plans} {_key}"));
        await app.Point($"{_key} hangs").Task.WaitAsync(TimeSpan.FromMinutes(1));
        var exchanges = await Wait.UntilAsync(page.GetExchangesAsync, all => all[0]!["questions"]!.AsArray().Count == plans.AsSpan().Count("pay"));
        await page.PostAsync($"threads/{page.Thread}/exchanges/{exchanges[0]!["id"]}/stop", new { });

        var recalled = (await page.SayAsync("recall", "m2")).Text;

        recalled.ShouldContain("ann1: The answer ended before this call began. It had no effect.");
        recalled.ShouldContain($"{running}: The answer ended before this call had a result. It may or may not have taken effect.");
        foreach (var effect in Effects) recalled.ShouldContain($"ann0: {effect}");
    }

    private static async Task<List<string>> StepsAsync(ChatPage page) => [.. (await page.GetExchangesAsync())[0]!["steps"]!.AsArray().Select(Describe)];

    private static string Describe(JsonNode? step) =>
        $"{step!["member"]}: {step["text"]}{string.Concat(step["calls"]!.AsArray().Select(call => $" {call!["name"]}={call["result"]}"))}";
}
