using AgentNet.AI.Metering;
using AgentNet.Models.Requests;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>A conversation whose server refuses requests in words that no table has.</summary>
public sealed class RefusedHistoryTests
{
    private readonly List<ChatMessage> _conversation = [new(ChatRole.System, "Be brief.")];
    private AgentSessionStateBag _state = new();
    private Refusal _refusal = Refusal.Of(400, """{"error":{"message":"Das ist zu viel."}}""");
    private int _turns;
    private int _refusals;

    [Fact]
    public void A_full_context_costs_the_oldest_turns_and_few_refusals()
    {
        for (var turn = 1; turn <= 60; turn++)
        {
            var sent = TakeTurn(request => request.Count > 25);

            sent[0].ShouldBe("Be brief.");
            if (turn > 1) sent.ShouldContain($"Answer {turn - 1}");
            if (turn > 12) (sent.Count > 12, sent[1].StartsWith(HistoryFit.LeftOut)).ShouldBe((true, true));
        }

        _refusals.ShouldBeLessThan(20);
    }

    [Fact]
    public void A_larger_model_gets_all_turns_again()
    {
        while (_turns < 20) TakeTurn(request => request.Count > 25);
        while (_turns < 30) TakeTurn(_ => false);

        TakeTurn(_ => false).Count.ShouldBe(62);
    }

    [Fact]
    public void A_refusal_by_chance_changes_only_one_request()
    {
        while (_turns < 8) TakeTurn(_ => false);

        TakeTurn(_ => _refusals == 0).ShouldContain("Answer 8");

        TakeTurn(_ => false).Count.ShouldBe(20);
    }

    [Fact]
    public void The_newest_turn_is_left_out_if_it_is_refused_by_itself()
    {
        while (_turns < 8) TakeTurn(_ => false);

        for (var turn = 1; turn <= 3; turn++)
        {
            _refusals = 0;
            TakeTurn(request => request.Contains("Answer 8")).ShouldContain("Answer 1");
        }

        _refusals.ShouldBe(0);
    }

    [Fact]
    public void A_turn_that_outgrows_the_context_keeps_its_question_and_the_turn_before()
    {
        while (_turns < 8) TakeTurn(_ => false);
        var history = new RefusedHistory(_state, NullLogger.Instance);
        history.Accept();
        List<ChatMessage> messages = [.. _conversation, new(ChatRole.User, "Question"), new(ChatRole.Assistant, "Wait."), new(ChatRole.User, "Hurry.")];

        List<string> shortest = [];
        while (history.TryNext(messages, _conversation.Count, _refusal)) shortest = TextsOf(history.LeaveOut(messages));

        shortest.ShouldBe(["Be brief.", $"{HistoryFit.LeftOut}Question 8", "Answer 8", "Question", "Wait.", "Hurry."]);
    }

    [Theory]
    [InlineData("API key not valid. Please pass a valid API key.")]
    [InlineData("Invalid model: large")]
    public void A_wrong_key_or_model_is_not_blamed_on_the_history(string message)
    {
        while (_turns < 3) TakeTurn(_ => false);
        _refusal = Refusal.Of(400, message);

        TakeTurn(_ => true).ShouldBeEmpty();

        _refusals.ShouldBe(1);
    }

    private static List<string> TextsOf(IEnumerable<ChatMessage> messages) => [.. messages.Select(message => message.Text)];

    /// <summary>Returns the request that the server has accepted, or nothing.</summary>
    private List<string> TakeTurn(Func<List<string>, bool> refuses)
    {
        _conversation.Add(new(ChatRole.User, $"Question {++_turns}"));
        _state = AgentSessionStateBag.Deserialize(_state.Serialize());
        var history = new RefusedHistory(_state, NullLogger.Instance);
        List<string> sent;
        while (refuses(sent = TextsOf(history.LeaveOut(_conversation))))
        {
            _refusals++;
            if (!history.TryNext(_conversation, _conversation.Count - 1, _refusal)) return [];
        }

        history.Accept();
        _conversation.Add(new(ChatRole.Assistant, $"Answer {_turns}"));
        return sent;
    }
}
