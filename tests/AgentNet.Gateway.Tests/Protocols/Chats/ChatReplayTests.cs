using AgentNet.AI.Evaluation.Replays;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(ChatApplication))]
[NotUnder(Profile.Tight, "A replay needs ended tasks.")]
public sealed class ChatReplayTests(ChatApplication app)
{
    private ReplayClient Replays => app.Services.GetRequiredService<ReplayClient>();

    [Fact]
    public async Task An_approved_call_is_replayed_without_a_question_and_forgotten_with_its_thread()
    {
        var (page, order) = (app.Open(), NewKey());
        await page.SayAsync($"find+break+cancel {order}");
        await page.PostAsync($"threads/{page.Thread}/questions/{(await page.GetExchangesAsync())[0]!["questions"]![0]!["id"]}", new { answer = "yes" });
        await UntilCompletedAsync(page);
        var transcript = (await page.GetAsync()).Body;

        var report = await ReplayAsync("support", limit: 1);

        (report.Tasks[0].Outcome, report.Replay.Calls).ShouldBe((ReplayOutcome.Same, 3), report.Tasks[0].Reason);
        app.Model.Calls.Where(call => call.Contains(order)).ShouldBe([$"find {order}", $"cancel {order}"]);
        (await app.Services.GetRequiredService<InboxClient>().GetAsync()).ShouldNotContain(open => open.Text.Contains(order));
        (await page.GetAsync()).Body.ShouldBe(transcript);

        await page.CallAsync(HttpMethod.Delete, $"threads/{page.Thread}");
        (await Replays.GetAsync(report.Id, _ => true, default)).Tasks[0].Outcome.ShouldBe(ReplayOutcome.NotRun);
    }

    [Fact]
    public async Task A_turn_with_a_file_is_skipped()
    {
        var page = app.Open();
        await page.PostAsync(AiSdk, page.BodyWithFile(AiSdk, $"data:text/plain;base64,{Convert.ToBase64String("Hello"u8)}", "text/plain"));
        await UntilCompletedAsync(page);

        (await ReplayAsync("support", limit: 1)).Tasks[0].Reason.ShouldBe("Its prompt has files.");
    }

    [Fact]
    public async Task A_steered_turn_is_skipped()
    {
        var (page, key) = (app.Open("/steered"), NewKey());
        await page.SayUntilAsync($"hold+find {key}", "begins");
        using var second = await page.SendAsync(HttpMethod.Post, AiSdk, page.BodyOf("In red", "m2"));
        app.Release(key);
        await UntilCompletedAsync(page);

        (await ReplayAsync("steered", limit: 2)).Tasks.Select(task => task.Reason)
            .ShouldBe(["It has no recorded request to a model.", "A later message has steered its answer."]);
    }

    private async Task UntilCompletedAsync(ChatPage page)
    {
        var tasks = app.Services.GetRequiredService<TaskClient>();
        await Wait.UntilAsync(() => tasks.FindAsync(new FindTasks { Person = page.User, Limit = 10 }), all => all.All(task => task.EndedAt > 0));
    }

    private async Task<ReplayReport> ReplayAsync(string capability, int limit)
    {
        var id = await Replays.StartAsync(new ReplayPlan(capability), TimeSpan.FromHours(1), limit, new Budget { Tokens = 100_000 }, "", default);
        return await Wait.UntilAsync(() => Replays.GetAsync(id, _ => true, default), report => report.HasEnded);
    }
}
