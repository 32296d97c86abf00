using AgentNet.Messages;
using AgentNet.Tasks.Costs;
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
    [InlineData(0, 0, 60, 1160, 1000, 160, 0.0054)] // thinking beside the answer
    [InlineData(0, 0, 110, 1100, 1000, 100, 0.0045)] // thinking that the server has overestimated
    [InlineData(0, 0, 110, null, 1000, 210, 0.00615)]
    [InlineData(500, 0, 0, 1600, 1500, 100, 0.005)] // the cache beside the input
    [InlineData(1000, 1000, 0, 1100, 1000, 100, 0.00325)] // the same tokens written and read
    public async Task The_total_tells_what_input_and_output_lack(int cached, int written, int reasoning, int? total, int input, int output, double cost)
    {
        var usage = new UsageDetails
        {
            InputTokenCount = 1000, OutputTokenCount = 100, CachedInputTokenCount = cached, ReasoningTokenCount = reasoning, TotalTokenCount = total,
            AdditionalCounts = new() { ["CacheCreationInputTokens"] = written },
        };
        await using var network = await StartAsync(new CountingModel { Usage = usage }, [.. Prices, "Models:default:CachedInputPrice=1"]);

        await network.RunAsync("faq", "Hello");

        var sums = (await network.ReadCostsAsync()).Total;
        (sums.InputTokens, sums.OutputTokens, sums.Cost).ShouldBe((input, output, cost));
    }

    [Theory]
    [InlineData("faq")]
    [InlineData("ask")]
    public async Task Each_call_of_a_hosted_tool_has_its_price(string capability)
    {
        var model = new CountingModel
        {
            Hosted =
            [
                new WebSearchToolCallContent("a"), new WebSearchToolCallContent("a"), new WebSearchToolCallContent("b"),
                new CodeInterpreterToolCallContent("c"),
            ],
        };
        await using var network = await StartAsync(model, [.. Prices, "Models:default:WebSearchPrice=1", "Models:default:HostedToolPrice=10"]);

        await network.RunAsync(capability, "Hello");

        (await network.ReadCostsAsync()).Total.Cost.ShouldBe(12.0045);
    }

    [Fact]
    public async Task A_budget_must_hold_one_search_and_counts_all()
    {
        var model = new CountingModel { Hosted = [new WebSearchToolCallContent("a"), new WebSearchToolCallContent("b")] };
        await using var network = await StartAsync(model, [.. Prices, "Models:default:WebSearchPrice=1"]);

        (await network.RunAsync("search", 3, task => task.Budget = new() { Cost = 4.5 })).ShouldBe("budget-exceeded");

        model.Limits.Count.ShouldBe(2);
    }

    [Fact]
    public void A_reservation_without_a_price_is_shown_in_tokens()
    {
        var sums = new CostSums(1, 0, 0, 0, 0, 0, 0, UnpricedRequests: 1, UnconfirmedRequests: 1, UnconfirmedTokens: 1200, UnconfirmedCost: 0);

        (CostNotes.CostOf(sums), CostNotes.UnconfirmedOf(sums)).ShouldBe(("no price", "1,200 tokens"));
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
