using AgentNet.Agents;
using AgentNet.Testing.Tests.Costs;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Outages;

public sealed class OutageTests
{
    private const string Waits = $"AgentNet:Defaults={TestDefaults.Newest}";
    private const string FallsBack = "Models:default:Fallback=spare";

    private readonly FlakyModel _main = new("main");
    private readonly FlakyModel _spare = new("spare");
    private int _orders;

    /// <summary>An agent of the settings, one with a function and a layer, a team, and methods with and without a history.</summary>
    public static TheoryData<string> Callers => ["faq", "shop", "team", "ask", "stream", "twice"];

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task Tasks_without_retries_wait_for_their_model(string capability)
    {
        await using var network = await StartAsync(Waits);
        _main.Status = _ => 503;
        var tasks = await SubmitAsync(network, capability, count: 5);

        await network.AdvanceAsync(TimeSpan.FromMinutes(2));
        (await tasks[^1].GetAsync()).WaitsFor.ShouldContain("is down (HTTP 503)");
        _main.Requests.Count.ShouldBeLessThan(25);
        _main.Status = _ => 0;

        foreach (var task in tasks) (await task.ResultAsync()).ShouldContain("main");
    }

    [Fact]
    public async Task The_clerk_waits_too()
    {
        await using var network = await StartAsync(Waits);
        _main.Status = _ => 503;

        var task = await network.SubmitAsync<string>("fill-in", new { capability = "faq", text = "Hello" });
        await network.AdvanceAsync(TimeSpan.FromSeconds(10));

        (await task.GetAsync()).WaitsFor.ShouldContain("HTTP 503");
    }

    [Theory]
    [InlineData("shop")]
    [InlineData("team")]
    [InlineData("twice")]
    public async Task Work_before_the_outage_is_not_repeated(string capability)
    {
        await using var network = await StartAsync(Waits);
        _main.Status = _ => _main.Requests.Count is > 1 and < 6 ? 529 : 0;

        var task = (await SubmitAsync(network, capability, count: 1))[0];
        await task.ResultAsync();

        var ended = await task.GetAsync();
        (_orders, ended.AttemptCount, ended.Usage.Tokens).ShouldBe((1, 5, capability == "team" ? 3000 : 2000));
    }

    [Theory]
    [InlineData(Waits, 401, "", "model-refused", 1)]
    [InlineData(Waits, 429, "insufficient_quota", "model-refused", 1)]
    [InlineData(Waits, 500, "", "model-failed", 2)]
    [InlineData("AgentNet:Defaults=0.2", 503, "", "model-failed", 1)]
    [InlineData(FallsBack, 400, "content_filter", "model-refused", 1)]
    [InlineData(FallsBack, 401, "", "model-refused", 1)]
    public async Task Other_failures_end_the_task(string setting, int status, string error, string code, int requests)
    {
        await using var network = await StartAsync(setting);
        (_main.Status, _main.Error) = (_ => status, error);

        var task = (await SubmitAsync(network, "faq", count: 1))[0];
        await network.AdvanceAsync(TimeSpan.FromSeconds(5));

        ((await task.GetAsync()).Problem.Code, _main.Requests.Count, _spare.Requests.Count).ShouldBe((code, requests, 0));
    }

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task The_fallback_answers_at_once_and_gets_the_costs(string capability)
    {
        await using var network = await StartAsync(FallsBack, "Models:default:OutputPrice=1000", "Models:spare:OutputPrice=2000");
        _main.Status = _ => 503;
        var began = network.Clock.GetUtcNow();

        for (var count = 0; count < 5; count++) (await (await SubmitAsync(network, capability, count: 1))[0].ResultAsync()).ShouldContain("spare");

        // The first request of the third task opens the breaker.
        (network.Clock.GetUtcNow(), _main.Requests.Count).ShouldBe((began, (2 * _spare.Requests.Count / 5) + 1));
        var paid = (await network.ReadCostsAsync()).Rows.Where(row => row.Sums.Cost > 0).ShouldHaveSingleItem();
        (paid.Name, paid.Sums.Cost).ShouldBe(("spare", _spare.Requests.Count));

        _main.Status = _ => 0;
        await network.AdvanceAsync(TimeSpan.FromSeconds(2));
        (await (await SubmitAsync(network, "faq", count: 1))[0].ResultAsync()).ShouldBe("main");
    }

    [Theory]
    [InlineData("faq", 429, "insufficient_quota")]
    [InlineData("team", 402, "")]
    [InlineData("twice", 404, "")]
    [InlineData("stream", 400, "model_decommissioned")]
    public async Task The_fallback_answers_for_a_model_that_has_no_credit_or_is_retired(string capability, int status, string error)
    {
        await using var network = await StartAsync(FallsBack);
        (_main.Status, _main.Error) = (_ => status, error);

        for (var count = 0; count < 3; count++) (await (await SubmitAsync(network, capability, count: 1))[0].ResultAsync()).ShouldContain("spare");

        _main.Requests.Count.ShouldBe(1);
        _main.Status = _ => 0;
        await network.AdvanceAsync(TimeSpan.FromSeconds(11));
        (await (await SubmitAsync(network, "faq", count: 1))[0].ResultAsync()).ShouldBe("main");
    }

    [Theory]
    [InlineData(402, "model-refused")]
    [InlineData(503, null)]
    public async Task Without_credit_a_task_waits_only_for_a_fallback_that_may_come_back(int statusOfFallback, string? code)
    {
        await using var network = await StartAsync(FallsBack);
        (_main.Status, _spare.Status) = (_ => 402, _ => statusOfFallback);

        var task = (await SubmitAsync(network, "faq", count: 1))[0];
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        _spare.Status = _ => 0;

        if (code is null) (await task.ResultAsync()).ShouldBe("spare");
        else (await task.GetAsync()).Problem.Code.ShouldBe(code);
    }

    [Fact]
    public async Task The_fallback_gets_the_layers_of_the_agent_and_ids_that_it_accepts()
    {
        await using var network = await StartAsync(FallsBack);
        await (await network.SubmitAsync<string>("shop", "First", task => task.Agent = "shop@ada")).ResultAsync();
        _main.Status = request => request[^1].Role == ChatRole.Tool ? 503 : 0;

        (await (await network.SubmitAsync<string>("shop", "Second", task => task.Agent = "shop@ada")).ResultAsync()).ShouldBe("spare");

        var request = _spare.Requests.ShouldHaveSingleItem();
        request[0].Text.ShouldBe("layer");
        var contents = request.SelectMany(message => message.Contents).ToList();
        var ids = contents.OfType<FunctionCallContent>().Select(call => call.CallId).Distinct().ToList();
        ids.Select(id => id[..5]).ShouldBe(["call_", "call_"]);
        contents.OfType<FunctionResultContent>().Select(result => result.CallId).ShouldBe(ids);
    }

    [Theory]
    [InlineData("eu", 0, "spare")]
    [InlineData("us", 0, "main")]
    [InlineData("", 0, "main")]
    [InlineData("eu", 401, "main")]
    [InlineData("eu", 503, "main")]
    public async Task A_task_waits_if_the_fallback_is_outside_of_its_region_or_fails_too(string region, int status, string expected)
    {
        await using var network = await StartAsync(FallsBack, "AgentNet:Region=eu", $"Models:spare:Region={region}");
        (_main.Status, _spare.Status) = (_ => 503, _ => status);

        var task = await network.SubmitAsync<string>("faq", "Hello", request => request.Region = "eu");
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        _main.Status = _ => 0;

        (await task.ResultAsync()).ShouldBe(expected);
        _spare.Requests.IsEmpty.ShouldBe(region != "eu");
    }

    [Fact]
    public async Task A_method_without_a_history_waits_for_the_quota_where_it_is()
    {
        await using var network = await StartAsync("Models:default:TokensPerMinute=12000");
        var began = network.Clock.GetUtcNow();

        var task = await network.SubmitAsync<int>("many", 20);

        (await task.ResultAsync(), _main.Requests.Count).ShouldBe((20, 20));
        (network.Clock.GetUtcNow() - began).TotalSeconds.ShouldBeInRange(60, 180);
    }

    [Theory]
    [InlineData("Name another model", "Models:default:Fallback=Default")]
    [InlineData("Add Models:none", "Models:default:Fallback=none")]
    [InlineData("Models:spare:InputPrice", FallsBack, "Models:default:InputPrice=1")]
    [InlineData("TokensPerMinute", "Models:default:TokensPerMinute=0")]
    [InlineData("TokensPerMinute", "Models:default:TokensPerMinute=30k")]
    public async Task Wrong_settings_stop_the_start(string remedy, params string[] settings)
    {
        var refused = await Should.ThrowAsync<AgentNetException>(() => StartAsync(["AgentNet:Defaults=0.3", .. settings]));

        refused.Code.ShouldBe("invalid-setting");
        refused.Message.ShouldContain(remedy);
    }

    [Fact]
    public async Task With_the_first_defaults_a_program_may_have_its_own_setting_of_the_same_name()
    {
        await using var network = await StartAsync("AgentNet:Defaults=0.2", "Models:default:Fallback=gpt-4o-mini");

        (await (await network.SubmitAsync<int>("many", 2)).ResultAsync()).ShouldBe(2);
    }

    private static async Task<List<TestTask<string>>> SubmitAsync(TestNetwork network, string capability, int count)
    {
        List<TestTask<string>> tasks = [];
        while (tasks.Count < count) tasks.Add(await network.SubmitAsync<string>(capability, "Hello"));
        return tasks;
    }

    private Task<TestNetwork> StartAsync(params string[] settings) => CostNetwork.StartAsync(_main, settings, net =>
    {
        net.Services.AddKeyedSingleton<IChatClient>("spare", _spare);
        var order = AIFunctionFactory.Create(() => Interlocked.Increment(ref _orders), "order");
        net.AddAgent("shop", services => services.GetRequiredService<IChatClient>().AsBuilder()
            .Use((messages, options, next, stop) => next(messages.Prepend(new ChatMessage(ChatRole.System, "layer")), options, stop))
            .BuildAIAgent(name: "shop", tools: [order]));
        net.AddAgent("team", services => AgentWorkflowBuilder.BuildSequential(
            services.GetRequiredService<IChatClient>().AsAIAgent(name: "buyer", tools: [order]),
            services.GetRequiredService<IChatClient>().AsAIAgent(name: "writer")).AsAIAgent(name: "team"));
        net.Services.AddSingleton(order);
        net.AddAgent<Methods>();
    });

    [Agent("methods")]
    private sealed class Methods(IChatClient model, AIFunction order)
    {
        [Capability("twice")]
        public async Task<string> TwiceAsync(string text, TaskContext task)
        {
            await model.GetResponseAsync(text);
            await task.Steps.OnceAsync("order", async () => $"{await order.InvokeAsync()}");
            return (await model.GetResponseAsync("And now?")).Text;
        }

        [Capability("many")]
        public async Task<int> ManyAsync(int count)
        {
            for (var number = 0; number < count; number++) await model.GetResponseAsync($"{number}");
            return count;
        }
    }
}
