using System.Text.Json.Nodes;
using AgentNet.Gateway.Tests.Access;

namespace AgentNet.Gateway.Tests.People;

[NotUnder(Profile.Tenant, "Its clients have their own tenants.")]
public sealed class PersonDoorTests(DeskNode node) : IClassFixture<DeskNode>
{
    [Fact]
    public async Task The_staff_approves_a_refund_and_the_customer_cannot()
    {
        var (customer, staff) = (await node.CreateTokenAsync("carol", "staff"), await node.CreateTokenAsync("sam", "staff"));
        await node.PostAsync(customer, "/v1/tasks", new { id = "refund", capability = "help", input = "refund" });
        var question = (await Wait.UntilAsync(() => node.GetAsync(staff, "/v1/inbox"), open => open.AsArray().Count == 1))[0]!;
        $"{question["addressee"]} {question["person"]} {question["isApproval"]}".ShouldBe("role:staff carol true");

        (await node.GetAsync(customer, "/v1/inbox")).AsArray().ShouldBeEmpty();
        $"{(await node.GetAsync(customer, "/a2a/tasks/refund"))["status"]!["state"]}".ShouldBeOneOf("TASK_STATE_WORKING", "TASK_STATE_SUBMITTED");
        $"{(await node.PostAsync(customer, $"/v1/inbox/{question["id"]}", new { answer = "yes" }))["code"]}".ShouldBe("unknown-task");
        $"{(await node.PostAsync(staff, $"/v1/inbox/{question["id"]}", new { answer = "no", by = "the boss" }))["by"]}".ShouldBe("sam");
        $"{(await node.GetAsync(customer, "/v1/tasks/refund?wait=60s"))["result"]}".ShouldBe("False");
    }

    [Fact]
    public async Task A_person_uses_only_their_agent_over_MCP()
    {
        var token = await node.CreateTokenAsync("mia");
        var tools = await DeskNode.SendAsync(node.Url, token, "POST", "/mcp", new { jsonrpc = "2.0", id = 1, method = "tools/list" });

        tools.Body.ShouldContain("\"help\"");
        (tools.Body + await node.CallToolAsync(token, "find_capabilities", new { })).ShouldNotContain("greet");
        (await node.CallToolAsync(token, "help", new { input = "hi" })).ShouldContain("mia: hi");
        (await node.CallToolAsync(token, "greet", new { name = "x" })).ShouldContain("not-allowed");
        var failed = await node.CallToolAsync(token, "help", new { input = "fail" }) + await node.CallToolAsync(token, "get_tasks", new { });
        failed.ShouldContain("agent-error");
        failed.ShouldNotContain("secret");
        failed.ShouldNotContain("node");
    }

    [Fact]
    public async Task A_person_talks_and_answers_over_A2A()
    {
        var token = await node.CreateTokenAsync("ada");

        var asking = (await SayAsync("confirm"))["task"]!;
        $"{asking["contextId"]} {asking["status"]!["state"]}".ShouldBe("t1 TASK_STATE_INPUT_REQUIRED");
        $"{(await SayAsync("yes", $"{asking["id"]}"))["task"]!["artifacts"]}".ShouldContain("True");
        var failed = $"{await SayAsync("fail")}";
        failed.ShouldContain("agent-error");
        failed.ShouldNotContain("secret");
        $"{await SayAsync("hi", configuration: new { taskPushNotificationConfig = new { url = node.Url } })}".ShouldContain("cannot use push notifications");
        $"{await node.GetAsync(token, "/a2a/agents/desk/.well-known/agent-card.json")}".ShouldContain("help");
        $"{await node.GetAsync(token, "/a2a/extendedAgentCard")}".ShouldNotContain("greet");

        Task<JsonNode> SayAsync(string text, string? taskId = null, object? configuration = null) => node.PostAsync(token, "/a2a/message:send", new
        {
            message = new { messageId = text, role = "ROLE_USER", contextId = "t1", taskId, parts = new[] { new { text } } }, configuration,
        });
    }

    [Theory]
    [InlineData("""{"priority":10}""")]
    [InlineData("""{"maxRetries":1000}""")]
    [InlineData("""{"startAt":"2099-01-01T00:00:00Z"}""")]
    [InlineData("""{"labels":{"plan":"gold"}}""")]
    [InlineData("""{"budget":{"depth":1000}}""")]
    [InlineData("""{"person":"alice"}""")]
    [InlineData("""{"agent":"tester@t1"}""")]
    [InlineData("""{"capability":"greet"}""")]
    [InlineData("""{"capability":"ask-person"}""")]
    [InlineData("""{"capability":"workflow.run"}""")]
    public async Task A_person_cannot_set_what_belongs_to_the_application(string fields)
    {
        var (token, body) = (await node.CreateTokenAsync("eve"), JsonNode.Parse(fields)!.AsObject());
        body.TryAdd("capability", "help");
        body.TryAdd("input", "hi");

        $"{(await node.PostAsync(token, "/v1/tasks", body))["code"]}".ShouldBe("not-allowed");
    }

    [Fact]
    public async Task The_subject_of_a_token_is_a_person_once_the_setting_names_agents()
    {
        using var folder = new TemporaryFolder();
        await using var issuer = await TokenIssuer.StartAsync();
        await using var app = await GatewayNode.StartAsync(
            folder.Path,
            net => net.AddAgent<Desk>().AddAgent<TestAgent>(),
            ("Gateway:JwtAuthority", issuer.Url),
            ("Gateway:JwtAudience", "agents"),
            ("Gateway:JwtPeople:0", "desk"),
            ("Gateway:RequestsPerSecondOfPerson", "5"));
        var (url, ada) = (app.Urls.First(), issuer.Issue("""{"sub":"42","name":"Ada","roles":["user"]}"""));

        var task = (await DeskNode.SendAsync(url, ada, "POST", "/v1/tasks?wait=60s", new { capability = "help", input = "hi" })).Body;
        $"{JsonNode.Parse(task)!["result"]}".ShouldBe($"{issuer.Url}|42: hi");
        task.ShouldNotContain("Ada", Case.Sensitive);
        (await DeskNode.SendAsync(url, ada, "POST", "/v1/tasks", new { capability = "greet" })).Status.ShouldBe(403);
        (await DeskNode.SendAsync(url, ada, "GET", "/v1/agents")).Status.ShouldBe(403);
        (await DeskNode.SendAsync(url, issuer.Issue("""{"name":"Ada"}"""), "GET", "/v1/tasks")).Status.ShouldBe(401);
        (await DeskNode.SendAsync(url, issuer.Issue("""{"sub":"1","roles":["read-only"]}"""), "GET", "/v1/tasks")).Body.ShouldContain("|42");

        await Wait.UntilAsync(
            () => Task.WhenAll(Enumerable.Range(0, 20).Select(_ => DeskNode.SendAsync(url, ada, "GET", "/v1/inbox"))),
            answers => answers.Any(answer => answer.Status == 429));
        (await DeskNode.SendAsync(url, issuer.Issue("""{"sub":"43","name":"Ada"}"""), "GET", "/v1/tasks")).ShouldBe((200, """{"tasks":[]}"""));
    }

    [Fact]
    public async Task A_worker_gets_the_person_and_passes_it_on_with_the_labels()
    {
        await DeskNode.SendAsync(node.Url, "admin", "GET", "/v1/work?capability=pack");
        await node.PostAsync("backend", "/v1/tasks", new { capability = "pack", person = "will", labels = new { order = "7" } });

        var task = await node.GetAsync("admin", "/v1/work?capability=pack&wait=60s");
        var operations = $"/v1/work/{task["token"]}/operations";
        $"{task["person"]}".ShouldBe("will");
        $"{(await node.PostAsync("admin", operations, new { call = new { capability = "help", person = "bob" } }))["code"]}".ShouldBe("invalid-request");
        await node.PostAsync("admin", operations, new { call = new { capability = "help", input = "hi" }, wait = true });

        var subTask = (await node.GetAsync("admin", $"/v1/tasks?parent={task["taskId"]}"))["tasks"]![0]!;
        $"{subTask["person"]} {subTask["labels"]!["order"]}".ShouldBe("will 7");
    }

    [Fact]
    public async Task An_operator_forgets_a_person_of_a_tenant()
    {
        await node.PostAsync("shop", "/v1/tasks?wait=60s", new { capability = "help", input = "hi", person = "zoe", agent = "desk@t1" });

        $"{(await node.PostAsync("shop", "/v1/people/forget", new { person = "zoe" }))["code"]}".ShouldBe("not-allowed");
        $"{(await node.PostAsync("admin", "/v1/people/forget", new { person = "" }))["code"]}".ShouldBe("invalid-request");
        var result = await node.PostAsync("admin", "/v1/people/forget", new { person = "zoe", tenant = "acme" });
        $"{result["tasks"]} {result["turns"]}".ShouldBe("1 1");
        $"{await node.GetAsync("admin", "/v1/audit")}".ShouldNotContain("zoe");
    }
}
