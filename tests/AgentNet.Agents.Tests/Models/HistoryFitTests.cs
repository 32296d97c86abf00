using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Models.Requests;
using AgentNet.ReadyAgents.Tests.Conversations;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class HistoryFitTests
{
    [Fact]
    public void In_500_turns_each_request_fits_and_few_do_not_begin_with_the_one_before()
    {
        var messages = new List<ChatMessage> { new(ChatRole.System, "Be brief.") };
        var (before, cuts) = (new List<string>(), 0);
        for (var turn = 1; turn <= 500; turn++)
        {
            var question = messages.Count;
            messages.Add(new(ChatRole.User, $"Question {turn}? {new string('x', 100)}"));
            Send(question);
            messages.AddRange(Read($"{turn}", new string('y', turn % 10 == 0 ? 2500 : 400)));
            Send(question);
            messages.Add(new(ChatRole.Assistant, "Answer."));
        }

        // All turns have 125,000 tokens, and a cut frees 2,667.
        cuts.ShouldBeInRange(20, 47);
        before.Count.ShouldBeGreaterThan(50);

        void Send(int question)
        {
            var sent = HistoryFit.Shorten(messages, 8000, question);
            TokenEstimate.Of(sent).ShouldBeLessThanOrEqualTo(8000);
            (sent[0], sent[1].Role).ShouldBe((messages[0], ChatRole.User));
            sent.TakeLast(messages.Count - question).ShouldBe(messages[question..]);
            var lines = StagedModel.Describe(sent).ToList();
            if (!lines.Take(before.Count).SequenceEqual(before)) cuts++;
            before = lines;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_large_result_or_question_displaces_earlier_turns_only_during_its_own(bool isResult)
    {
        List<ChatMessage> messages =
        [
            new(ChatRole.User, $"I am Kim. {new string('k', 3000)}"), new(ChatRole.Assistant, new string('a', 3000)),
            new(ChatRole.User, new string('b', 3000)), new(ChatRole.Assistant, new string('c', 3000)),
            new(ChatRole.User, isResult ? "Read it." : new string('q', 30_000)), .. Read("1", isResult ? new string('x', 100_000) : "Short."),
        ];
        var during = HistoryFit.Shorten(messages, 8000, question: 4);
        messages.AddRange(new(ChatRole.Assistant, "Done."), new(ChatRole.User, "Who am I?"));

        var after = HistoryFit.Shorten(messages, 8000, messages.Count - 1);

        during[^3].Text.ShouldEndWith(messages[4].Text);
        during[0].Text.ShouldStartWith(HistoryFit.LeftOut);
        after.Take(4).ShouldBe(messages[..4]);
    }

    [Fact]
    public void The_question_stays_when_the_members_of_a_team_have_said_too_much()
    {
        List<ChatMessage> messages = [new(ChatRole.User, "Write a poem.")];
        for (var round = 1; round <= 20; round++)
            messages.AddRange(new(ChatRole.Assistant, new string('p', 2000)), new(ChatRole.User, new string('c', 2000)) { AuthorName = "critic" });

        var shortened = HistoryFit.Shorten(messages, 8000, question: 0);

        TokenEstimate.Of(shortened).ShouldBeLessThanOrEqualTo(8000);
        (shortened[0], shortened[^1]).ShouldBe((messages[0], messages[^1]));
        shortened[1].Text.ShouldStartWith(HistoryFit.LeftOut);
    }

    [Fact]
    public void Results_of_one_answer_share_the_room_and_no_character_is_split()
    {
        var smiles = $"a{string.Concat(Enumerable.Repeat("😀", 20_000))}";
        ChatMessage[] messages =
        [
            new(ChatRole.User, "Read them."),
            new(ChatRole.Assistant, [new FunctionCallContent("1", "read"), new FunctionCallContent("2", "read")]),
            new(ChatRole.Tool, [new FunctionResultContent("1", smiles), new FunctionResultContent("2", smiles)]),
        ];

        var shortened = HistoryFit.Shorten(messages, 8000, question: 0);

        TokenEstimate.Of(shortened).ShouldBeLessThanOrEqualTo(8000);
        foreach (var result in shortened[^1].Contents.Cast<FunctionResultContent>()) $"{result.Result}".ShouldMatch("^a(😀){1500,}\n\\[Cut off");
    }

    [Fact]
    public void A_result_keeps_the_pictures_that_fit()
    {
        List<AIContent> parts = [new TextContent("Screens:"), .. Enumerable.Range(0, 10).Select(_ => ConversationNode.Picture(400_000))];

        var shortened = HistoryFit.Shorten([new(ChatRole.User, "Look."), .. Read("1", parts)], 8000, question: 0);

        var kept = ((FunctionResultContent)shortened[^1].Contents[0]).Result.ShouldBeOfType<List<AIContent>>();
        $"{kept[0]}".ShouldBe($"Screens:{string.Concat(Enumerable.Repeat("\n[A file is left out here]", 5))}");
        kept.OfType<DataContent>().Count().ShouldBe(5);
    }

    [Fact]
    public void Within_a_turn_old_results_make_room_for_new_ones()
    {
        var messages = new List<ChatMessage> { new(ChatRole.User, "Read all files.") };
        for (var file = 1; file <= 20; file++)
        {
            messages.Add(new(ChatRole.Assistant, [new FunctionCallContent($"{file}", "read", new Dictionary<string, object?>())]));
            messages.Add(new(ChatRole.Tool, [new FunctionResultContent($"{file}", $"File {file} {new string('x', 2000)}")]));
        }

        var shortened = HistoryFit.Shorten(messages, 8000, question: 0);

        TokenEstimate.Of(shortened).ShouldBeLessThanOrEqualTo(8000);
        shortened.Count.ShouldBe(messages.Count);
        ResultOf(shortened[2]).ShouldContain("[Cut off here");
        ResultOf(shortened[^1]).ShouldStartWith("File 20");

        // The history itself is unchanged: only the request is shorter.
        ResultOf(messages[2]).ShouldStartWith("File 1");
    }

    [Fact]
    public void A_result_that_is_too_long_by_itself_is_cut_off()
    {
        ChatMessage[] messages =
        [
            new(ChatRole.User, "Read it."),
            new(ChatRole.Assistant, [new FunctionCallContent("1", "read", new Dictionary<string, object?>())]),
            new(ChatRole.Tool, [new FunctionResultContent("1", new string('x', 100_000))]),
        ];

        var shortened = HistoryFit.Shorten(messages, 8000, question: 0);

        TokenEstimate.Of(shortened).ShouldBeLessThanOrEqualTo(8000);
        ResultOf(shortened[^1]).ShouldContain("the result has 100000 characters");
    }

    [Theory]
    [InlineData(8000, true)]
    [InlineData(40_000, false)]
    public void Thinking_stays_with_its_call_unless_it_leaves_no_room_for_the_result(int length, bool stays)
    {
        ChatMessage[] messages =
        [
            new(ChatRole.User, "Read it."),
            new(ChatRole.Assistant, [new TextReasoningContent(new string('x', length)), new FunctionCallContent("1", "read", new Dictionary<string, object?>())]),
            new(ChatRole.Tool, [new FunctionResultContent("1", new string('x', 100_000))]),
        ];

        var shortened = HistoryFit.Shorten(messages, 8000, question: 0);

        TokenEstimate.Of(shortened).ShouldBeLessThanOrEqualTo(8000);
        (shortened[1] == messages[1]).ShouldBe(stays);
        ResultOf(shortened[^1]).Length.ShouldBeGreaterThan(10_000);
    }

    private static ChatMessage[] Read(string id, object result) =>
    [
        new(ChatRole.Assistant, [new FunctionCallContent(id, "read", new Dictionary<string, object?>())]),
        new(ChatRole.Tool, [new FunctionResultContent(id, result)]),
    ];

    private static string ResultOf(ChatMessage message) => $"{((FunctionResultContent)message.Contents[0]).Result}";
}
