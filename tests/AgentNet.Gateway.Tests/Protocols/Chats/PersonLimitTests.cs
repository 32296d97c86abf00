using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>What one person can take with the defaults of 0.4: 10 of 40 open tasks, and 100,000 bytes of uploads.</summary>
[NotUnder(Profile.Tenant, "These tests concern the limits of the node, and their users have no tenant.")]
public sealed class PersonLimitTests(PersonLimitTests.Node node) : IClassFixture<PersonLimitTests.Node>
{
    private TaskClient Tasks => node.Services.GetRequiredService<TaskClient>();

    [Fact]
    public async Task Twenty_requests_for_approvals_of_one_person_block_nobody_else_and_lose_nothing()
    {
        var pages = Enumerable.Range(0, 20).Select(_ => Open("ada")).ToList();
        var results = new List<ChatResult>();
        foreach (var page in pages) results.Add(await page.SayAsync("cancel 17"));

        results.Take(5).ShouldAllBe(result => result.Status == 200);
        results.Skip(5).ShouldAllBe(result => result.Refusal == "429 rate-limited" && result.Body.StartsWith("You have 10 open tasks, and your share is 10."));
        (await Open("ben").SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");

        await node.RestartAsync();
        pages = pages.ConvertAll(page => page with { Url = node.Url });
        (await pages[0].SayAsync("cancel 18")).Refusal.ShouldBe("429 rate-limited");
        var waiting = (await pages[0].GetExchangesAsync()).ShouldHaveSingleItem()!;
        $"{waiting["state"]}".ShouldBe("paused");

        await pages[0].PostAsync($"threads/{pages[0].Thread}/questions/{waiting["questions"]![0]!["id"]}", new { answer = "yes" });
        await Wait.UntilAsync(pages[0].GetExchangesAsync, exchanges => $"{exchanges[0]!["state"]}" == "completed");
        (await pages[19].SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");
    }

    [Fact]
    public async Task Uploads_end_at_the_quota_also_if_they_come_together_and_text_goes_on()
    {
        var results = await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => UploadAsync(Open("uploader"), 30_000)));

        results.Count(result => result.Status == 200).ShouldBe(3);
        var late = Open("uploader");
        using var response = await late.SendAsync(HttpMethod.Post, AiSdk, late.BodyWithFile(AiSdk, PictureOf(30_000)));
        var rejected = await ChatResult.ReadAsync(response);
        rejected.Refusal.ShouldBe("429 rate-limited");
        rejected.Body.ShouldStartWith("The limit 'files' allows 97 KB of uploads each month, and only 9 KB are left.");
        response.Headers.RetryAfter.ShouldNotBeNull();
        (await UploadAsync(late, 100_001)).Refusal.ShouldBe("413 file-too-large");
        (await late.SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");
        (await UploadAsync(Open("other"), 30_000)).Status.ShouldBe(200);

        await node.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync("uploader");
        (await UploadAsync(late, 30_000)).Refusal.ShouldBe("429 rate-limited");
    }

    [Fact]
    public async Task An_edit_beyond_the_quota_leaves_the_earlier_answer_waiting()
    {
        var page = Open("editor");
        await UploadAsync(Open("editor"), 90_000);
        await page.SayAsync("cancel 19");
        var edit = page.BodyWithFile(AiSdk, PictureOf(30_000));
        edit["messageId"] = "m1";

        (await page.PostAsync(AiSdk, edit)).Refusal.ShouldBe("429 rate-limited");

        $"{(await page.GetExchangesAsync()).Single()!["state"]}".ShouldBe("paused");
    }

    [Fact]
    public async Task A_file_that_an_agent_passes_on_counts_once() =>
        (await UploadAsync(Open("member") with { Prefix = "/team" }, 90_000)).Text.ShouldContain("90000 bytes");

    [Fact]
    public async Task A_large_input_counts_unless_it_is_rejected_or_repeated()
    {
        using var person = CurrentPerson.Use("programmer");
        await Should.ThrowAsync<AgentNetException>(() => Tasks.SubmitAsync(new TaskRequest(RequestOf("orphan", 60_000)) { Dependencies = { "missing" } }));

        await SubmitAsync("first", 60_000);
        (await SubmitAsync("first", 60_000)).Existing.ShouldBeTrue();

        (await Should.ThrowAsync<AgentNetException>(() => SubmitAsync("second", 60_000))).Code.ShouldBe("rate-limited");

        Task<SubmittedTask> SubmitAsync(string id, int length) => Tasks.SubmitAsync(RequestOf(id, length));

        static TaskRequest RequestOf(string id, int length) => new() { Id = id, Capability = "measure", Input = Payload.FromObject(new string('a', length)) };
    }

    [Fact]
    public async Task A_person_without_a_cap_of_their_own_has_the_default()
    {
        (await UploadAsync(Open("unlisted"), 200_000)).Status.ShouldBe(200);
        await node.Services.GetRequiredService<Database>().WriteAsync([$"UPDATE uploads SET bytes = {100L << 20} WHERE cap = ''"]);

        (await UploadAsync(Open("unlisted"), 100)).Body.ShouldStartWith("The limit 'uploads' allows 100 MB of uploads each day");
    }

    private static string PictureOf(int bytes) =>
        $"data:image/png;base64,{Convert.ToBase64String([0x89, .. "PNG\r\n\u001a\n"u8, .. new byte[bytes - 8]])}";

    private static Task<ChatResult> UploadAsync(ChatPage page, int bytes) => page.PostAsync(AiSdk, page.BodyWithFile(AiSdk, PictureOf(bytes), id: NewKey()));

    private ChatPage Open(string person) => new(node.Url, "/chat", person, NewKey());

    public sealed class Node : NodeFixture
    {
        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(
                DataFolder,
                ("AgentNet:Defaults", TestDefaults.Newest),
                ("AgentNet:Tasks:MaxOpen", "40"),
                ("AgentNet:Caps:files:For", "person"),
                ("AgentNet:Caps:files:UploadBytes", "100000"),
                ("AgentNet:Caps:files:Per", "month"),
                ("AgentNet:Caps:files:Except:0", "unlisted"));
            builder.UseProfile();
            HeaderSignIn.AddTo(builder.Services);
            builder.AddAgentNet(net =>
            {
                new DeskModel(DataFolder).AddTo(net);
                net.AddAgent("team", services => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("support")).AsAIAgent());
                net.AddAgent("ruler", "measure", (string text) => text.Length);
                net.AddQuestionHandler(_ => Task.CompletedTask);
            });
            var app = builder.Build();
            app.MapAgentChat("/chat", "support");
            app.MapAgentChat("/team", "team");
            return app;
        }
    }
}
