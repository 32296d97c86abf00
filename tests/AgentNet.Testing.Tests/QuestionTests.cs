using AgentNet.People;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class QuestionTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public async Task A_typed_question_takes_a_record_that_fits()
    {
        await using var network = await TestNetwork.StartAsync(AddDesk);
        var task = await network.SubmitAsync<string>("refund");

        (await Should.ThrowAsync<AgentNetException>(() => network.AnswerAsync(new { amount = "all" }))).Code.ShouldBe("invalid-answer");
        await network.AdvanceAsync(Day);
        await network.AnswerAsync(new Refund(80), by: "Ada");

        (await task.ResultAsync()).ShouldBe("80 by Ada");
    }

    [Fact]
    public async Task A_question_expires_on_the_clock_of_the_test()
    {
        await using var network = await TestNetwork.StartAsync(AddDesk);
        var inbox = network.Services.GetRequiredService<InboxClient>();
        var task = await network.SubmitAsync<string>("refund");
        await network.AdvanceAsync(2 * Day - TimeSpan.FromSeconds(1));
        var question = (await inbox.GetAsync()).ShouldHaveSingleItem();

        await network.AdvanceAsync(TimeSpan.FromSeconds(2));

        (await inbox.GetAsync()).ShouldBeEmpty();
        (await Should.ThrowAsync<AgentNetException>(() => inbox.AnswerAsync(question.Id, "80"))).Message.ShouldContain("before the deadline");
        (await task.ResultAsync()).ShouldBe("no answer");
    }

    [Fact]
    public async Task A_question_that_has_lost_its_race_leaves_the_inbox()
    {
        await using var network = await TestNetwork.StartAsync(AddDesk, new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = TestDefaults.Newest } });
        var task = await network.SubmitAsync<bool>("approve");

        await network.AdvanceAsync(2 * Day);

        (await network.Services.GetRequiredService<InboxClient>().GetAsync()).ShouldBeEmpty();
        (await task.ResultAsync()).ShouldBeFalse();
    }

    private static void AddDesk(AgentNetBuilder net) => net
        .AddAgent("desk", "refund", async (TaskContext context) =>
        {
            var answer = await context.AskPersonAsync<Refund>("How much?", 2 * Day, key: "amount");
            await context.DelayAsync(7 * Day);
            return answer is null ? "no answer" : $"{answer.Value.Amount} by {answer.By}";
        })
        .AddAgent("boss", "approve", async (TaskContext context) =>
        {
            var approval = context.ApproveAsync("Pay?");
            var isApproved = await Task.WhenAny(approval, context.DelayAsync(Day)) == approval && await approval;
            await context.DelayAsync(7 * Day);
            return isApproved;
        });

    private sealed record Refund(decimal Amount);
}
