using AgentNet.Messages;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Testing.Tests.Costs.CostNetwork;

namespace AgentNet.Testing.Tests.Costs;

public sealed class MeteringTests
{
    private static readonly string[] SmallPrices = ["Models:cheap:Name=small", "Models:cheap:InputPrice=1", "Models:cheap:OutputPrice=2"];

    public static TheoryData<string, object> Agents { get; } = new()
    {
        { "faq", "Hello" }, { "ask", "Hello" }, { "stream", "Hello" }, { "delegate", "Hello" }, { "count", true }, { "count", false },
        { "translate", new Dictionary<string, string> { ["text"] = "Hello", ["to"] = "German" } },
    };

    [Theory]
    [MemberData(nameof(Agents))]
    public async Task Each_kind_of_agent_counts_its_request_once(string capability, object input)
    {
        await using var network = await StartAsync(new CountingModel(), Prices);

        (await network.RunAsync(capability, input)).ShouldBe("completed");

        var (name, _, sums) = (await network.ReadCostsAsync()).Rows.ShouldHaveSingleItem();
        (name, sums.Requests, sums.InputTokens, sums.OutputTokens, sums.Cost, sums.UnconfirmedRequests).ShouldBe(("large", 1, 1000, 100, 0.0045, 0));
    }

    [Fact]
    public async Task Cached_and_reasoning_tokens_have_their_own_prices()
    {
        var model = new CountingModel
        {
            Usage = new() { InputTokenCount = 1000, CachedInputTokenCount = 800, OutputTokenCount = 100, ReasoningTokenCount = 60 },
        };
        await using var network = await StartAsync(model, [.. Prices, "Models:default:CachedInputPrice=0.5", "Models:default:ReasoningPrice=20"]);

        await network.RunAsync("faq", "Hello");

        var total = (await network.ReadCostsAsync()).Total;
        (total.CachedTokens, total.CacheHitRate, total.ReasoningTokens, total.Cost).ShouldBe((800, 0.8, 60, 0.0028));
    }

    [Theory]
    [InlineData("small-2026-01-31", "small", 0.0012)]
    [InlineData("small-pro", "large", 0.0045)]
    public async Task The_model_that_answers_decides_the_price(string answersAs, string model, double cost)
    {
        await using var network = await StartAsync(new CountingModel { AnswersAs = answersAs }, [.. Prices, .. SmallPrices]);

        await network.RunAsync("faq", "Hello");

        (await network.ReadCostsAsync()).Rows.Select(row => (row.Name, row.Sums.Cost)).ShouldBe([(model, cost)]);
    }

    [Fact]
    public async Task A_client_outside_of_the_services_gets_the_prices_of_its_model()
    {
        await using var network = await StartAsync(new CountingModel(), SmallPrices, net => net.AddAgent(new CountingModel("small").AsAIAgent(name: "writer")));

        await network.RunAsync("writer", "Hello");

        (await network.ReadCostsAsync()).Total.Cost.ShouldBe(0.0012);
    }

    [Fact]
    public async Task A_client_that_wraps_another_one_of_the_services_counts_once_at_the_price_of_the_inner_one()
    {
        await using var network = await StartAsync(new CountingModel(), [.. Prices, .. SmallPrices], net => net.Services
            .AddKeyedSingleton<IChatClient>("cheap", new CountingModel("small"))
            .AddChatClient(services => services.GetRequiredKeyedService<IChatClient>("cheap")).UseFunctionInvocation());

        await network.RunAsync("ask", "Hello");
        await network.RunAsync("faq", "Hello");

        (await network.ReadCostsAsync()).Rows.Select(row => (row.Name, row.Sums.Requests, row.Sums.Cost)).ShouldBe([("small", 2, 0.0024)]);
    }

    [Theory]
    [InlineData("faq")]
    [InlineData("stream")]
    public async Task A_refused_request_costs_nothing_and_a_broken_answer_is_estimated(string capability)
    {
        await using var network = await StartAsync(new CountingModel(), Prices);

        await network.RunAsync(capability, "refuse");
        (await network.ReadCostsAsync()).Total.ShouldSatisfyAllConditions(total => total.Requests.ShouldBe(1), total => total.Cost.ShouldBe(0));
        await network.RunAsync(capability, "break");

        var total = (await network.ReadCostsAsync()).Total;
        (total.Requests, total.EstimatedRequests, total.OutputTokens, total.UnconfirmedRequests).ShouldBe((2, 1, 10, 0));
    }

    [Fact]
    public async Task An_answer_that_is_cancelled_counts_as_far_as_it_came()
    {
        await using var network = await StartAsync(new CountingModel(), Prices);
        var task = await network.SubmitAsync<string>("wait", "Hello");
        await network.AdvanceAsync(TimeSpan.Zero);

        await task.CancelAsync();

        var report = await Wait.UntilAsync(() => network.ReadCostsAsync(), report => report.Total.Requests == 1);
        (report.Total.OutputTokens, report.Total.UnconfirmedRequests).ShouldBe((10, 0));
    }

    [Theory]
    [InlineData("faq")]
    [InlineData("ask")]
    public async Task A_budget_in_money_needs_prices_and_0_is_one(string capability)
    {
        var model = new CountingModel();
        await using var unpriced = await StartAsync(model, []);
        await using var free = await StartAsync(new CountingModel(), ["Models:default:InputPrice=0"]);

        (await unpriced.RunAsync(capability, "Hello", request => request.Budget = new Budget { Cost = 1 })).ShouldBe("price-missing");
        model.Limits.ShouldBeEmpty();
        (await unpriced.RunAsync(capability, "Hello")).ShouldBe("completed");
        (await unpriced.ReadCostsAsync()).Total.UnpricedRequests.ShouldBe(1);
        (await free.RunAsync(capability, "Hello", request => request.Budget = new Budget { Cost = 1 })).ShouldBe("completed");
    }

    [Theory]
    [InlineData("faq")]
    [InlineData("ask")]
    public async Task A_budget_of_tokens_and_money_limits_a_model_without_prices_by_its_tokens(string capability)
    {
        await using var network = await StartAsync(new CountingModel(), []);

        (await network.RunAsync(capability, "Hello", request => request.Budget = new Budget { Cost = 1, Tokens = 5000 })).ShouldBe("completed");
        (await network.RunAsync(capability, "Hello", request => request.Budget = new Budget { Cost = 1, Tokens = 1 })).ShouldBe("budget-exceeded");
        (await network.ReadCostsAsync()).Total.UnpricedRequests.ShouldBe(1);
    }

    [Fact]
    public async Task A_budget_limits_the_client_of_a_class_agent_and_can_ask_for_more()
    {
        var model = new CountingModel { LongestAnswer = 8000 };
        await using var network = await StartAsync(model, Prices);

        (await network.RunAsync("ask", "Hello", request => request.Budget = new Budget { Tokens = 40 })).ShouldBe("budget-exceeded");
        (await network.RunAsync("stream", "Hello", request => request.Budget = new Budget { Tokens = 1_000_000 })).ShouldBe("completed");
        var asking = await network.SubmitAsync<string>("ask", "Hello", request => request.Budget = new Budget { Tokens = 40, AsksPerson = true });
        await network.AnswerAsync("yes");
        await asking.ResultAsync();

        model.Limits.ShouldBe([16_000, 4096, 69]);
    }

    [Fact]
    public async Task Sums_have_the_person_and_labels_of_the_parent_and_outlive_their_tasks()
    {
        await using var network = await StartAsync(new CountingModel(), [.. Prices, "AgentNet:Service=shop", "AgentNet:Version=1.2.0"]);
        await network.RunAsync("delegate", "Hello", request => request.MergeFrom(new TaskRequest { Person = "ada", Labels = { "team=red" } }));

        await network.Services.GetRequiredService<Storage.Database>().WriteAsync([$"DELETE FROM tasks"]);

        foreach (var (by, name) in new[] { ("person", "ada"), ("label", "team=red"), ("capability", "ask"), ("version", "shop 1.2.0"), ("tenant", "") })
            (await network.ReadCostsAsync(by)).Rows.Select(row => (row.Name, row.Sums.Cost)).ShouldBe([(name, 0.0045)]);
    }

    [Fact]
    public async Task A_negative_price_stops_the_start() =>
        (await Should.ThrowAsync<AgentNetException>(() => StartAsync(new CountingModel(), ["Models:default:InputPrice=-1"]))).Code.ShouldBe("invalid-setting");
}
