using AgentNet.AI.Evaluation.Scores;
using AgentNet.Scores;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Scores;

public sealed class EvaluationTests
{
    [Fact]
    public async Task Scores_of_code_and_of_a_model_are_summed_by_version_until_they_expire()
    {
        await using var network = await TestNetwork.StartAsync(
            net =>
            {
                net.Services.AddScriptedModel();
                net.AddAgent("echo", "echo", (string text) => text + "!").AddEvaluator("echo", new Relevance())
                    .AddScore("echo", "short", (question, answer) => answer.Length <= question.Length ? 1 : 0);
            },
            new TestNetworkOptions { Settings = { ["AgentNet:Version"] = "1.2.0" } });
        var (scores, store) = (network.Services.GetRequiredService<ScoreClient>(), network.Services.GetRequiredService<ScoreStore>());
        network.Model.Reply("5").Reply("3").Reply("7");
        foreach (var id in (string[])["a", "b"]) await (await network.SubmitAsync<string>("echo", "Hi", task => task.Id = id)).ResultAsync();

        await scores.EvaluateAsync("a");
        await scores.EvaluateAsync("b");

        (await Should.ThrowAsync<AgentNetException>(scores.EvaluateAsync("b"))).Message.ShouldContain("is 7, outside of 1 to 5");
        (await scores.GetAsync("b")).ShouldBe([new TaskScore("short", 0, ScoreSource.Code), new TaskScore("topic-relevance", 0.5, ScoreSource.Model)]);
        (await store.SumAsync(DateTimeOffset.UnixEpoch, default))
            .ShouldBe([new ScoreSums("echo", "1.2.0", "short", 2, 0, 0), new ScoreSums("echo", "1.2.0", "topic-relevance", 2, 1.5, 1.25)]);

        var later = network.Clock.GetUtcNow().AddMinutes(1);
        (await store.SumAsync(later, default)).ShouldBeEmpty();
        await store.DeleteAsync(later, default);
        (await scores.GetAsync("b")).ShouldBeEmpty();
    }
}
