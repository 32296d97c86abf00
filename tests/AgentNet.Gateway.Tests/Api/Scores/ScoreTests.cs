using AgentNet.Agents;
using AgentNet.AI.Evaluation.Scores;
using AgentNet.Gateway.Tests.People;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Scores;

[NotUnder(Profile.Tenant | Profile.Tight, "Its clients have tenants of their own, and it needs its ended tasks.")]
public sealed class ScoreTests(DeskNode node) : IClassFixture<DeskNode>
{
    [Fact]
    public async Task A_person_has_one_vote_on_their_own_task_which_is_forgotten_with_them()
    {
        var (ada, bob) = (await node.CreateTokenAsync("ada"), await node.CreateTokenAsync("bob"));
        await node.PostAsync(ada, "/v1/tasks?wait=60s", new { id = "asked", capability = "help", input = "hi" });
        var stored = Uri.EscapeDataString($"{(await node.GetAsync("admin", "/v1/tasks?person=ada"))["tasks"]![0]!["id"]}");

        (await SendAsync("admin", $"{stored}/scores", new { name = "tone", value = 0.25, source = "model" })).ShouldBe("tone 0.25 model");
        (await SendAsync(ada, "asked/vote", new { vote = "up" })).ShouldBe("vote 1 person");
        (await SendAsync(ada, "asked/vote", new { vote = "none" })).ShouldBe("");
        (await SendAsync(ada, "asked/vote", new { vote = "down" })).ShouldBe("vote 0 person");
        (await SendAsync(ada, "asked/scores", new { name = "tone", value = 1, source = "code" })).ShouldBe("not-allowed");
        foreach (var other in (string[])[bob, "shop"]) (await SendAsync(other, $"{stored}/vote", new { vote = "up" })).ShouldBe("unknown-task");
        (await SendAsync("admin", $"{stored}/scores")).ShouldBe("tone 0.25 model, vote 0 person");
        (await SumAsync()).ShouldBe(["tone", "vote"]);

        await node.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync("ada");
        (await SumAsync()).ShouldBeEmpty();

        async Task<IEnumerable<string>> SumAsync() =>
            (await node.Services.GetRequiredService<ScoreStore>().SumAsync(DateTimeOffset.UnixEpoch, default)).Select(sums => sums.Name);
    }

    [Fact]
    public async Task Wrong_scores_and_open_tasks_are_refused()
    {
        await node.PostAsync("user", "/v1/tasks", new { id = "open", capability = "help", input = "refund" });
        object[] wrong =
        [
            new { name = "a", value = 1.5, source = "code" }, new { name = "a b", value = 1, source = "code" }, new { name = "a", value = 1 },
            new { name = "a", value = 1, source = "person" }, new { name = "vote", value = 1, source = "code" },
        ];

        foreach (var score in wrong) (await SendAsync("user", "open/scores", score)).ShouldBe("invalid-request");
        (await SendAsync("user", "open/vote", new { vote = "yes" })).ShouldBe("invalid-request");
        (await SendAsync("user", "open/vote", new { vote = "up" })).ShouldBe("not-scorable");
    }

    /// <summary>Returns the scores, or the code of the refusal.</summary>
    private async Task<string> SendAsync(string key, string path, object? body = null)
    {
        var answer = await (body is null ? node.GetAsync(key, $"/v1/tasks/{path}") : node.PostAsync(key, $"/v1/tasks/{path}", body));
        return answer["scores"] is { } scores
            ? string.Join(", ", scores.AsArray().Select(score => $"{score!["name"]} {score["value"]} {score["source"]}"))
            : $"{answer["code"]}";
    }
}
