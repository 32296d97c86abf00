namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(ChatApplication))]
[NotUnder(Profile.Tight, "A vote needs its ended task.")]
public sealed class ChatVoteTests(ChatApplication app)
{
    [Fact]
    public async Task A_person_votes_on_an_answer_of_their_thread()
    {
        var page = app.Open();
        await page.SayAsync("hello");
        var exchanges = await Wait.UntilAsync(page.GetExchangesAsync, all => $"{all[0]!["state"]}" == "completed");
        var path = $"/exchanges/{exchanges[0]!["id"]}/vote";

        $"{(await page.GetAsync(path)).Json["vote"]}".ShouldBe("none");
        (await page.PostAsync($"threads/{page.Thread}{path}", new { vote = "down" })).Status.ShouldBe(200);
        (await page.PostAsync($"threads/{page.Thread}{path}", new { vote = 1 })).Status.ShouldBe(422);
        (await (page with { User = "other" }).PostAsync($"threads/{page.Thread}{path}", new { vote = "up" })).Status.ShouldBe(404);
        $"{(await page.GetAsync(path)).Json["vote"]}".ShouldBe("down");
    }
}
