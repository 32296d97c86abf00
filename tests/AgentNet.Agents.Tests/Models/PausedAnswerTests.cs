using AgentNet.AI.Requests;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class PausedAnswerTests(MakersNode node) : IClassFixture<MakersNode>
{
    private const string Search = """{"type":"server_tool_use","id":"srvtoolu_1","name":"web_search","input":{"query":"price"}}""";

    private static readonly Func<HttpContext, Task> Pause =
        ModelServer.Reply(200, Answers.Anthropic("pause_turn", Answers.AnthropicBlock("I search."), [Search]));

    private static readonly Func<HttpContext, Task> Rest = ModelServer.Reply(200, Answers.Anthropic(
        "end_turn", ["""{"type":"web_search_tool_result","tool_use_id":"srvtoolu_1","content":[]}"""], Answers.AnthropicBlock("It costs 42.")));

    [Theory]
    [InlineData("claude", false)]
    [InlineData("claude", true)]
    [InlineData("beta", true)]
    [InlineData("research", false)]
    [InlineData("research", true)]
    public async Task A_paused_answer_goes_back_with_its_unfinished_call_and_is_not_asked_again_in_a_replay(string agent, bool isReplayed)
    {
        node.Claude.Answer(isReplayed ? [Pause, ModelServer.Refuse(500), Rest] : [Pause, Rest]);

        var task = await node.RunAsync(agent);

        (await node.ReadAsync(task)).ShouldBe("I search.\n\nIt costs 42.");
        (node.Claude.RequestCount, task.Usage.OutputTokens).ShouldBe((isReplayed ? 3 : 2, 600));
        Conversation.ShouldBeJson(node.Claude.LastBody["messages"]![1]!["content"]![1], Search);
    }

    [Fact]
    public async Task The_next_turn_has_both_parts_with_the_search()
    {
        node.Claude.Answer(Pause, Rest, ModelServer.Reply(200, Answers.AnthropicText("Fine.")));
        await node.RunAsync("claude@both");

        await node.RunAsync("claude@both");

        SentBlocks().ShouldBe(["text", "text", "server_tool_use", "web_search_tool_result", "text", "text"]);
    }

    [Fact]
    public async Task An_answer_that_pauses_without_end_is_cut_short_and_its_conversation_goes_on()
    {
        node.Claude.Answer(Pause);
        (await node.AskAsync("claude@endless"))!.ShouldEndWith("[Cut short: the model may write no longer answer.]");
        node.Claude.RequestCount.ShouldBe(11);
        node.Claude.Answer(ModelServer.Reply(200, Answers.AnthropicText("Fine.")));

        (await node.AskAsync("claude@endless")).ShouldBe("Fine.");

        SentBlocks().ShouldNotContain("server_tool_use");
    }

    [Fact]
    public async Task A_new_message_does_not_come_between_the_parts()
    {
        var (second, tenant) = ("", Tenant.Current.Name);
        node.Claude.Answer(SendAndPauseAsync, Rest, ModelServer.Reply(200, Answers.AnthropicText("Fine.")));

        (await node.AskAsync("steered@ada")).ShouldBe("I search.\n\nIt costs 42.");

        (await node.ReadAsync(await node.EndAsync(second))).ShouldBe("Fine.");

        async Task SendAndPauseAsync(HttpContext http)
        {
            using var ofTest = Tenant.UseOrAll(tenant);
            second = await node.SubmitAsync("steered@ada");
            await Pause(http);
        }
    }

    [Fact]
    public async Task A_budget_stops_the_continuations()
    {
        node.Claude.Answer(Pause);

        var task = await node.RunAsync("claude", new Budget { Tokens = 400 });

        (await node.ReadAsync(task)).ShouldBe("I search.\n\n[Stopped here: the budget of 400 tokens is used up.]");
    }

    [Fact]
    public void A_pause_that_an_earlier_release_has_stored_stays_the_end() =>
        PausedAnswers.Continues(new ChatResponse { FinishReason = new("pause_turn") }).ShouldBeFalse();

    private IEnumerable<string> SentBlocks() =>
        node.Claude.LastBody["messages"]!.AsArray().SelectMany(message => message!["content"]!.AsArray()).Select(block => $"{block!["type"]}");
}
