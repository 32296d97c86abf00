using AgentNet.AI.Requests.Tools;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class LoopGuardTests
{
    private readonly LoopGuard _guard = new();

    [Fact]
    public void Several_calls_in_one_answer_are_a_loop_if_all_are_repeated()
    {
        for (var answer = 1; answer <= 7; answer++) CallBoth(answer);
        _guard.Failure.ShouldBeNull();

        CallBoth(8);
        _guard.Failure.ShouldNotBeNull().Code.ShouldBe("agent-loops");

        void CallBoth(int answer)
        {
            Check(answer, "search", "whales", "none");
            Check(answer, "search", "fish", "none");
        }
    }

    [Fact]
    public void Equal_calls_in_one_answer_count_once()
    {
        for (var call = 0; call < 20; call++) Check(1, "search", "whales", "none").ShouldBe("none");
        _guard.Failure.ShouldBeNull();
    }

    [Fact]
    public void A_new_result_is_progress()
    {
        for (var answer = 1; answer <= 20; answer++)
        {
            Check(answer, "status", "", "running");
            if (answer % 4 == 0) Check(answer, "read", "", $"line {answer}");
        }

        _guard.Failure.ShouldBeNull();
    }

    private object? Check(int answer, string function, string query, string result) =>
        _guard.Check(answer, new FunctionCallContent($"call-{answer}", function, new Dictionary<string, object?> { ["query"] = query }), null, result);
}
