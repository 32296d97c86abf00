using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>Chats on a node with tenants and encrypted content, whose operators read, expire and forget them.</summary>
[NotUnder(Profile.Tenant, "Its clients have tenants of their own.")]
public sealed class ChatOperationTests(ChatOperationTests.Node node) : IClassFixture<ChatOperationTests.Node>
{
    private const string Picture = "data:image/png;base64,AQID";

    [Fact]
    public async Task Tenants_with_the_same_person_thread_and_ids_stay_apart()
    {
        var acme = Open("acme");
        var beta = Open("beta", acme.Thread);
        var paused = await acme.SayAsync("cancel 1");

        (await beta.SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");
        (await beta.GetAsync($"/exchanges/{paused.Event("start")["messageId"]}")).Refusal.ShouldBe("404 unknown-exchange");
        (await ApproveAsync(beta, paused)).Refusal.ShouldBe("404 unknown-exchange");
        await beta.CallAsync(HttpMethod.Delete, $"threads/{beta.Thread}");

        (await ApproveAsync(acme, paused)).Status.ShouldBe(200);
        (await acme.GetAsync($"/exchanges/{paused.Event("start")["messageId"]}/stream?format=ag-ui")).Text.ShouldEndWith("cancel 1 done");
    }

    [Fact]
    public async Task A_full_tenant_is_refused_in_words_for_a_customer_and_blocks_no_other()
    {
        var page = Open("small");
        var first = await page.SayUntilAsync("hold forever", "begins");

        var refused = await page.SayAsync("Hello", "m2");

        refused.Refusal.ShouldBe("429 tenant-full");
        refused.Body.ShouldStartWith("The chat is not available at the moment.");
        (await Open("acme").SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");
        await page.PostAsync($"threads/{page.Thread}/exchanges/{first}/stop", new { });
        (await page.SayAsync("Hello", "m2")).Text.ShouldEndWith("Hello");
    }

    [Fact]
    public async Task A_thread_goes_on_when_its_tasks_have_expired()
    {
        var page = Open("acme");
        var order = NewKey();
        var found = await page.SayAsync($"find {order}", "found");
        var failed = await page.SayAsync("fail", "failed");
        var paused = await page.SayAsync($"cancel {order}", "paused");
        for (var count = 0; count < 20; count++) await page.SayAsync("Hello", $"later-{count}");
        await ExpireAsync();

        (await page.GetAsync("?pageSize=100")).Json["exchanges"]!.AsArray().Take(3).Select(exchange => $"{exchange!["state"]}")
            .ShouldBe(["completed", "stopped", "paused"]);
        (await page.GetAsync($"/exchanges/{found.Event("start")["messageId"]}/stream?format=ag-ui")).Text.ShouldBe(found.Text);
        (await page.GetAsync($"/exchanges/{failed.Event("start")["messageId"]}/stream?format=ai-sdk")).Body.ShouldContain("abort");
        (await page.SayAsync($"find {order}", "found")).Text.ShouldBe(found.Text);
        (await page.SayAsync("Other words", "found")).Refusal.ShouldBe("409 duplicate-id");
        (await ApproveAsync(page, paused)).Status.ShouldBe(200);
        (await page.GetAsync($"/exchanges/{paused.Event("start")["messageId"]}/stream?format=ai-sdk")).Text.ShouldEndWith($"cancel {order} done");
        (await page.SayAsync("Bye", "last")).Text.ShouldEndWith(": Bye");
        node.Model.Calls.Where(call => call.EndsWith(order)).ShouldBe([$"find {order}", $"cancel {order}"]);

        await ExpireAsync();
        (await ApproveAsync(page, paused)).Refusal.ShouldBe("404 unknown-exchange");
    }

    [Fact]
    public async Task Forgetting_a_person_finds_a_thread_without_tasks_and_without_a_complete_answer()
    {
        var page = Open("acme");
        var namesake = Open("beta", page.Thread);
        await namesake.SayAsync("Hello");
        await page.SayAsync("fail");
        await Wait.UntilAsync(() => page.CallAsync(HttpMethod.Get, "threads"), list => list.Body.Contains(page.Thread));
        await ExpireAsync();

        (await CallAsync("full", "people/forget", new { person = page.Thread, tenant = "acme" })).Status.ShouldBe(200);

        (await page.GetExchangesAsync()).ShouldBeEmpty();
        (await page.SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");
        (await namesake.GetExchangesAsync()).Count.ShouldBe(1);
    }

    [Fact]
    public async Task An_operator_reads_a_transcript_in_pages_with_its_files()
    {
        var page = Open("acme");
        await page.PostAsync(AiSdk, page.BodyWithFile(AiSdk, Picture));
        await page.SayAsync("find 1", "m2");
        var path = await PathOfAsync("full", page);

        var newest = (await CallAsync("full", $"{path}/transcript?pageSize=1")).Json;
        var oldest = (await CallAsync("full", $"{path}/transcript?pageSize=1&pageToken={newest["nextPageToken"]}")).Json;

        PartsOf(newest).Select(part => $"{part!["role"]} {part["type"]} {part["text"] ?? part["value"]!.ToJsonString()}").ShouldBe(
        [
            "user text find 1", "assistant reasoning I need a tool.", "assistant text One moment.", """assistant call {"order":"1"}""",
            "tool result \"find 1 done\"", "assistant text Result: find 1 done",
        ]);
        oldest["nextPageToken"].ShouldBeNull();
        (await CallAsync("full", $"{path}/files/{PartsOf(oldest)[0]!["fileId"]}")).Body.ShouldBe("\u0001\u0002\u0003");
        (await CallAsync("full", $"{path}/files/none")).Refusal.ShouldBe("404 unknown-file");
        (await CallAsync("full", $"{path}/transcript?pageSize=101")).Refusal.ShouldBe("400 invalid-query");
        (await CallAsync("full", "conversations/support/transcript")).Body.ShouldContain("is not a thread");
        var audit = await Wait.UntilAsync(() => CallAsync("full", "audit"), log => log.Body.Contains("conversations.files.get"));
        audit.Body.ShouldContain("conversations.transcript.get");
        audit.Body.ShouldNotContain(page.Thread);

        static JsonArray PartsOf(JsonNode transcript) => transcript["exchanges"]!.AsArray().Single()!["parts"]!.AsArray();
    }

    [Fact]
    public async Task Only_operators_of_its_tenant_who_may_use_its_agent_read_a_transcript()
    {
        var page = Open("acme");
        await page.PostAsync(AiSdk, page.BodyWithFile(AiSdk, Picture));
        var inTenant = await PathOfAsync("acme", page);
        var stored = await PathOfAsync("full", page);
        var file = (await CallAsync("acme", $"{inTenant}/transcript")).Json["exchanges"]![0]!["parts"]![0]!["fileId"];

        (await CallAsync("supporting", $"{stored}/transcript")).Body.ShouldContain("photo.png");
        foreach (var path in (string[])[inTenant, stored])
        {
            (await CallAsync("beta", $"{path}/transcript")).Json["exchanges"]!.AsArray().ShouldBeEmpty();
            (await CallAsync("beta", $"{path}/files/{file}")).Refusal.ShouldBe("404 unknown-file");
        }

        foreach (var path in (string[])[$"{stored}/transcript", $"{stored}/files/{file}"])
        {
            foreach (var client in (string[])["user", "painting"]) (await CallAsync(client, path)).Refusal.ShouldBe("403 not-allowed");
            (await (page with { Prefix = "/v1" }).CallAsync(HttpMethod.Get, path)).Status.ShouldBe(403);
        }
    }

    private static Task<ChatResult> ApproveAsync(ChatPage page, ChatResult paused) =>
        page.PostAsync($"threads/{page.Thread}/questions/{paused.Event("tool-approval-request")["approvalId"]}", new { answer = "yes" });

    /// <summary>Opens a thread of a person with the same name.</summary>
    private ChatPage Open(string tenant, string? name = null)
    {
        name ??= NewKey();
        return new(node.Url, "/chat", null, name) { Headers = new() { ["Authorization"] = $"Bearer {tenant}-page", ["X-OpenWebUI-User-Id"] = name } };
    }

    private Task<ChatResult> CallAsync(string client, string path, object? body = null) =>
        new ChatPage(node.Url, "/v1", null, "") { Headers = new() { ["Authorization"] = $"Bearer {client}" } }
            .CallAsync(body is null ? HttpMethod.Get : HttpMethod.Post, path, body);

    private async Task<string> PathOfAsync(string client, ChatPage page) => "conversations/"
        + (await CallAsync(client, "conversations")).Json.AsArray().Select(one => $"{one!["id"]}").Single(id => id.EndsWith(page.Thread));

    private Task ExpireAsync() => Wait.UntilAsync(
        async () =>
        {
            await node.Services.GetRequiredService<TaskStore>().DeleteAsync(DateTimeOffset.UtcNow.AddDays(1));
            return await node.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = 1000 });
        },
        left => left.All(task => task.EndedAt == 0));

    public sealed class Node : NodeFixture
    {
        private static readonly string[] Tenants = ["acme", "beta", "small"];
        private static readonly string[] Clients = ["full", "user", "supporting", "painting", .. Tenants, .. Tenants.Select(name => $"{name}-page")];

        internal DeskModel Model => field ??= new DeskModel(DataFolder);

        protected override IHost Build()
        {
            var app = GatewayNode.Create(
                DataFolder,
                Model.AddTo,
                [
                    ("AgentNet:Tasks:SharePerPerson", "1"),
                    .. Clients.Select(name => ($"Gateway:Clients:{name}:Key", name)),
                    .. Clients.Select(name => ($"Gateway:Clients:{name}:Role", name is "full" or "user" ? name : "operator")),
                    .. Tenants.Select(name => ($"Gateway:Clients:{name}:Tenant", name)),
                    .. Tenants.Select(name => ($"Gateway:Clients:{name}-page:Tenant", name)),
                    .. Tenants.Select(name => ($"Gateway:Clients:{name}-page:SpeaksForPeople", "true")),
                    ("Gateway:Clients:supporting:May:0", "support"),
                    ("Gateway:Clients:painting:May:0", "ask"),
                    ("AgentNet:Tenants:small:MaxOpen", "1"),
                    ("AgentNet:Seal:Keys:0", Convert.ToBase64String(Enumerable.Repeat((byte)3, 32).ToArray())),
                ]);
            app.MapAgentChat("/chat", "support");
            return app;
        }
    }
}
