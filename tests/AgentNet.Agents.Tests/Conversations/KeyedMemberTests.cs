using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Conversations;

public sealed class KeyedMemberTests(ConversationNode node) : IClassFixture<ConversationNode>
{
    [Fact]
    public async Task A_reader_of_the_team_sees_the_call_that_waits_in_a_member_and_each_message_once()
    {
        node.Refunds = 0;
        node.Model.Answer("One moment.", node.Model.Call("large-refund")).Answer("Done.");

        var id = await node.SendAsync("front@ada", "Refund it.");
        await Wait.UntilAsync(() => node.Tasks.GetAsync(id), task => task.AsleepSince > 0);
        var paused = await node.ReadAsync(id, until: "paused");
        await node.Inbox.AnswerAsync((await node.Inbox.GetAsync(id)).Single().Id, "yes");

        (await node.ReadAsync(id)).Where(update => !update.StartsWith("Step") && !update.StartsWith("paused"))
            .ShouldBe(["One moment.", "call large-refund", "result refund 1", "Done.", "Completed"]);
        paused[^1].ShouldBe("paused at large-refund with 1 questions");
    }

    [Fact]
    public async Task A_team_whose_stream_lags_has_the_calls_of_its_members_before_it_sleeps()
    {
        node.Model.Answer("One moment.", node.Model.Call("large-refund")).Answer("One moment.", node.Model.Call("large-refund"));

        var id = await node.SendAsync("lagging@ada", "Refund it.");
        await Wait.UntilAsync(() => node.Tasks.GetAsync(id), task => task.AsleepSince > 0);

        (await node.ReadAsync(id, until: "paused")).Count(update => update == "call large-refund").ShouldBe(2);
    }

    [Fact]
    public async Task Forgetting_a_team_deletes_the_conversations_of_its_members_and_no_others()
    {
        var conversations = node.Services.GetRequiredService<ConversationClient>();
        using var person = CurrentPerson.Use("bob");
        node.Model.Answer("Hello.").Answer("Hello.");
        (await node.SayAsync("front@kept", "Hi.")).State.ShouldBe(TaskState.Completed);
        var kept = (await conversations.FindAsync()).Select(one => one.Id).ToList();
        await node.SayAsync("front@gone", "Hi.");

        var forgotten = await conversations.ForgetAndReportAsync("front@gone");

        (forgotten.Turns, forgotten.Tasks, kept.Count).ShouldBe((1, 2, 2));
        (await conversations.FindAsync()).Select(one => one.Id).ShouldBe(kept);
        await conversations.ForgetPersonAsync("bob");
        (await conversations.FindAsync()).ShouldBeEmpty();
    }
}
