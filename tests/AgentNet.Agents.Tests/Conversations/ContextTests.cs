using System.Net;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Models.Requests;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>What a model gets of a conversation that is too long for it, and what the conversation keeps.</summary>
public sealed class ContextTests : IClassFixture<ContextNode>
{
    private const string Fact = "I am allergic to nuts.";

    private readonly ContextNode _node;
    private readonly StagedModel _model;

    public ContextTests(ContextNode node)
    {
        (_node, _model) = (node, node.Model);
        _model.Reset();
    }

    [Theory]
    [InlineData("support")]
    [InlineData("team")]
    public Task A_large_result_displaces_no_turn_and_a_larger_model_gets_all_of_it(string agent) => ReadLargeResultAsync(_node, $"{agent}@result");

    [Theory]
    [InlineData("0.2", 0.4, 0.55)]
    [InlineData("0.3", 0.6, 0.75)]
    public async Task The_defaults_choose_how_much_of_the_context_earlier_turns_fill(string defaults, double least, double most)
    {
        var node = new ContextNode { Defaults = defaults };
        await node.InitializeAsync();
        try
        {
            node.SetContext(4000);
            var longest = 0;
            for (var turn = 1; turn <= 20; turn++)
            {
                await node.SayAsync("support@share", $"{turn} {new string('q', 800)}");
                longest = Math.Max(longest, node.Sent.Length);
            }

            (longest / (4000.0 * TokenEstimate.BytesPerToken)).ShouldBeInRange(least, most);
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_store_that_keeps_whole_sessions_loses_nothing_either()
    {
        var node = new ContextNode { KeepsWholeSessions = true };
        await node.InitializeAsync();
        try
        {
            await ReadLargeResultAsync(node, "support@whole");
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("support")]
    [InlineData("team")]
    public async Task Old_turns_are_left_out_with_a_note_and_return_with_a_larger_model(string agent)
    {
        _node.SetContext(2000);
        await _node.SayAsync($"{agent}@old", Fact);
        for (var turn = 1; turn <= 12; turn++) await _node.SayAsync($"{agent}@old", $"{turn} {new string('q', 600)}");
        _model.LastRequest.First().ShouldStartWith($"user: {HistoryFit.LeftOut}");
        _node.Sent.ShouldNotContain(Fact);

        _node.SetContext(128_000);
        await _node.SayAsync($"{agent}@old", "What can I eat?");

        _model.LastRequest.First().ShouldBe($"user: {Fact}");
        _model.LastRequest.Count().ShouldBe(27);
    }

    [Fact]
    public async Task Retrieved_text_displaces_neither_the_question_nor_earlier_turns()
    {
        _node.SetContext(8192);
        await _node.SayAsync("search@docs", Fact);
        for (var turn = 1; turn <= 5; turn++) await _node.SayAsync("search@docs", $"Question {turn}?");

        _model.LastRequest.First().ShouldBe($"user: {Fact}");
        _model.LastRequest.SkipLast(1).Last().ShouldBe("user: Question 5?");
        _model.LastRequest.Last().ShouldContain(new string('d', 10_000));
        _model.LastRequest.Last().ShouldContain("[Cut off here");
        TokenEstimate.Of(_model.Requests.Last().Messages).ShouldBeLessThanOrEqualTo(6144);
    }

    [Fact]
    public async Task A_question_that_cannot_fit_is_refused_and_the_conversation_goes_on()
    {
        _node.SetContext(2000);
        await _node.SayAsync("support@huge", Fact);

        (await _node.SendAsync("support@huge", new string('q', 10_000))).Problem.Code.ShouldBe("context-exceeded");
        await _node.SayAsync("support@huge", "What can I eat?");

        _model.LastRequest.First().ShouldBe($"user: {Fact}");
        _model.LastRequest.Last().ShouldBe("user: What can I eat?");
    }

    [Theory]
    [InlineData("This model's maximum context length is 128000 tokens.", 128_000)]
    [InlineData("Your input exceeds the context window of this model.", null)]
    public async Task Refused_documents_shorten_neither_other_conversations_nor_the_words_of_their_own(string refusal, int? size)
    {
        _node.SetContext(null);
        var (kim, lee) = ($"support@kim-{size}", $"support@lee-{size}");
        await _node.SayAsync(kim, Fact);
        await _node.SayAsync(kim, new string('k', 40_000));
        await _node.SayAsync(lee, "Read this.", new DataContent("%PDF a"u8.ToArray(), "application/pdf") { Name = "a.pdf" });

        _model.Answer(Refuse(refusal));
        await _node.SayAsync(lee, "And this.", new DataContent("%PDF b"u8.ToArray(), "application/pdf") { Name = "b.pdf" });
        _model.LastRequest.ShouldBe(["user: Read this. + [The file a.pdf is left out here]", "assistant: Fine.", "user: And this. + application/pdf of 6"]);
        await _node.SayAsync(kim, "What can I eat?");

        _node.Sent.ShouldStartWith($"user: {Fact}\nassistant: Fine.\nuser: {new string('k', 40_000)}\n");
        (await _model.Window!.GetAsync(default)).ShouldBe(size);
    }

    [Fact]
    public async Task After_a_refusal_without_a_size_only_that_conversation_stays_shorter()
    {
        _node.SetContext(null);
        foreach (var conversation in (string[])["support@refused", "support@other"])
            for (var turn = 1; turn <= 10; turn++) await _node.SayAsync(conversation, $"{turn} {new string('q', 800)}");

        _model.Answer(Refuse("Your input exceeds the context window of this model."));
        await _node.SayAsync("support@refused", "And?");
        var shortened = _node.Sent;
        await _node.SayAsync("support@refused", "And then?");

        shortened.ShouldStartWith($"user: {HistoryFit.LeftOut}");
        _node.Sent.ShouldStartWith(shortened);
        await _node.SayAsync("support@other", "And?");
        _model.LastRequest.Count().ShouldBe(21);
    }

    [Fact]
    public async Task A_session_beyond_what_any_model_takes_gives_up_its_largest_results_and_keeps_its_turns()
    {
        _node.SetContext(int.MaxValue);
        await _node.SayAsync("support@endless", Fact);
        for (var turn = 1; turn <= 3; turn++)
        {
            _model.Answer(_model.Call("read", 3_000_000));
            await _node.SayAsync("support@endless", "Read it.");
        }

        await _node.SayAsync("support@endless", "What can I eat?");

        _model.LastRequest.First().ShouldBe($"user: {Fact}");
        TokenEstimate.Of(_model.Requests.Last().Messages).ShouldBeInRange(1_000_000, 2_000_000);
    }

    private static HttpRequestException Refuse(string message) => new(message, null, HttpStatusCode.BadRequest);

    private static async Task ReadLargeResultAsync(ContextNode node, string conversation)
    {
        node.SetContext(128_000);
        await node.SayAsync(conversation, Fact);
        node.Model.Answer(node.Model.Call("read", 400_000));
        await node.SayAsync(conversation, "Read it.");
        node.Model.LastRequest.First().ShouldBe($"user: {Fact}");
        node.Model.LastRequest.Last().ShouldEndWith("[Cut off here: the result has 400000 characters, which is too long for you.]");
        await node.SayAsync(conversation, "What can I eat?");
        node.Model.LastRequest.First().ShouldBe($"user: {Fact}");

        node.SetContext(1_000_000);
        await node.SayAsync(conversation, "And now?");

        node.Model.LastRequest.ShouldContain($"tool: {new string('r', 400_000)}");
    }
}
