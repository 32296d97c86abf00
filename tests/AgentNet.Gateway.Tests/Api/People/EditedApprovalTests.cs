using System.ComponentModel.DataAnnotations;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using A2A;
using AgentNet.Audit;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.People;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ModelContextProtocol.Client;
using ModelContextProtocol.Extensions.Tasks;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Tests.People;

/// <summary>The model wants to refund 500. By each way of answering, the function runs with what the person has approved, or the question stays open.</summary>
public sealed class EditedApprovalTests(EditedApprovalTests.Shop shop) : IClassFixture<EditedApprovalTests.Shop>
{
    private const long Order = 9007199254740993;

    private const string Edited = """It ran with {"amount":50} instead of your values.""";

    [Fact]
    public async Task Over_HTTP()
    {
        using var http = new HttpClient { BaseAddress = new Uri(shop.Url) };
        await http.PostAsJsonAsync("/v1/tasks", new { id = "http", capability = "support", input = "refund" });
        var question = (await Wait.UntilAsync(FindAsync, found => found is not null))!;
        question["edit"]!["arguments"]!.ToJsonString().ShouldBe("""{"amount":500}""");

        (await AnswerAsync("""{"answer":"yes","arguments":{"order":18}}""")).ShouldMatch("^422 .*edit-not-allowed");
        (await AnswerAsync("""{"answer":"yes","arguments":{"amount":900}}""")).ShouldMatch("^422 .*/amount.*invalid-answer");
        foreach (var wrong in (string[])["[50]", """{"amount":null}""", """{"amount":1,"amount":2}""", """{"amount":"\ud800"}""", """{"amount":1e400}"""])
            (await AnswerAsync($$"""{"answer":"yes","arguments":{{wrong}}}""")).ShouldStartWith("422", customMessage: wrong);
        (await AnswerAsync("""{"value":{"approved":true,"editedArgs":{"amount":50}}}""")).ShouldMatch("^422 .*invalid-answer");
        (await AnswerAsync("""{"answer":"yes, but only 50"}""")).ShouldStartWith("422");
        (await AnswerAsync($$"""{"answer":"no","reason":"{{new string('x', 2001)}}"}""")).ShouldStartWith("422");
        for (var count = 0; count < 2; count++)
            (await AnswerAsync("""{"answer":"yes","arguments":{"amount":50},"reason":"It was used."}""")).ShouldStartWith("200");

        (await AnswerAsync("""{"answer":"yes"}""")).ShouldStartWith("409");
        $"{(await http.GetFromJsonAsync<JsonNode>("/v1/tasks/http?wait=60"))!["result"]}".ShouldEndWith($"{Edited} Their reason: It was used.]\nPaid 50.");
        var audit = await shop.Services.GetRequiredService<AuditLog>().FindAsync(new FindAudit { Target = $"{question["id"]}" });
        JsonSerializer.Serialize(audit).ShouldContain("inbox.edit");

        async Task<JsonNode?> FindAsync() => (await http.GetFromJsonAsync<JsonArray>("/v1/inbox"))!.FirstOrDefault(open => $"{open!["taskId"]}" == "http");

        async Task<string> AnswerAsync(string body)
        {
            using var answer = await http.PostAsync($"/v1/inbox/{question["id"]}", new StringContent(body, null, "application/json"));
            return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}";
        }
    }

    [Fact]
    public async Task Over_A2A()
    {
        var client = A2AClientFactory.Create(await new A2ACardResolver(new Uri(shop.Url)).GetAgentCardAsync());
        var asking = (await client.SendMessageAsync(Say(taskId: null, Part.FromText("refund")))).Task!;
        asking.Status.Message!.Parts[0].Text!.ShouldContain("amount: VALUE");

        (await Should.ThrowAsync<A2AException>(() => client.SendMessageAsync(Say(asking.Id, Part.FromText("yes\norder: 18")))))
            .Message.ShouldContain("'order'");
        var done = await client.SendMessageAsync(Say(asking.Id, Part.FromText("yes"), Part.FromData(JsonElement.Parse("""{"amount":50}"""))));

        done.Task!.Artifacts!.Single().Parts[0].Text!.ShouldEndWith("Paid 50.");

        static SendMessageRequest Say(string? taskId, params Part[] parts) => new()
        {
            Message = new Message
            {
                MessageId = $"{Guid.NewGuid()}", Role = global::A2A.Role.User, TaskId = taskId, Parts = [.. parts],
                Metadata = new() { ["skillId"] = JsonSerializer.SerializeToElement("support") },
            },
        };
    }

    [Fact]
    public async Task Over_MCP()
    {
        var (name, fields) = ("order", "");
        var options = new McpClientOptions { Handlers = new McpClientHandlers { ElicitationHandler = (question, _) => new(Answer(question!)) } };
        await using var client = await McpClient.CreateAsync(new HttpClientTransport(new() { Endpoint = new Uri($"{shop.Url}/mcp") }), options);
        var call = new CallToolRequestParams { Name = "refund-any" };

        (await Should.ThrowAsync<Exception>(async () => await client.CallToolWithPollingAsync(call))).Message.ShouldContain("'order'");
        name = "arguments.amount";
        var answer = await client.CallToolWithPollingAsync(call);

        fields.ShouldBe("answer arguments.amount reason");
        answer.StructuredContent!.Value.GetProperty("result").GetString()!.ShouldEndWith("Paid 50.");

        ElicitResult Answer(ElicitRequestParams question)
        {
            fields = string.Join(' ', question.RequestedSchema!.Properties.Keys);
            return new() { Action = "accept", Content = JsonSerializer.Deserialize<Dictionary<string, JsonElement>>($$"""{"answer":"yes","{{name}}":50}""") };
        }
    }

    [Theory]
    [InlineData(ChatPage.AgUi, "refund", """{"order":9007199254740992,"amount":50}""", "Paid 50.")]
    [InlineData(ChatPage.AgUi, "refund", """{"amount":50}""", "Paid 50.")]
    [InlineData(ChatPage.AgUi, "refund", """{"order":18,"amount":50}""", "422 edit-not-allowed")]
    [InlineData(ChatPage.AgUi, "refund", """{"order":9007199254740992}""", "422 invalid-answer")]
    [InlineData(ChatPage.AgUi, "refund", "\"amount=50\"", "422 invalid-answer")]
    [InlineData(ChatPage.AgUi, "fixed", """{"order":9007199254740992,"amount":50}""", "422 edit-not-allowed")]
    [InlineData(ChatPage.AgUi, "fixed", """{"order":9007199254740992,"amount":500}""", "Paid 500.")]
    [InlineData(ChatPage.AiSdk, "refund", """{"order":9007199254740992,"amount":50}""", "Paid 50.")]
    [InlineData(ChatPage.AiSdk, "fixed", """{"order":9007199254740992,"amount":50}""", "422 edit-not-allowed")]
    [InlineData(ChatPage.AiSdk, "fixed", """{"order":9007199254740992,"amount":500.0}""", "Paid 500.")]
    public async Task A_client_sends_the_arguments_with_its_approval(string protocol, string function, string arguments, string expected)
    {
        var page = shop.Open();
        var body = await AskAsync(page, protocol, function, isApproved: true, JsonNode.Parse(arguments), reason: null);

        var answered = await page.PostAsync(protocol, body);

        (answered.Status == 200 ? answered.Text : answered.Refusal).ShouldEndWith(expected);
        (await page.PostAsync(protocol, body)).Status.ShouldBe(answered.Status);
        (await page.GetExchangesAsync())[0]!["questions"]!.AsArray().Count.ShouldBe(answered.Status == 200 ? 0 : 1);
        if (expected == "Paid 50.") answered.Body.ShouldMatch("""740993,\\?"amount\\?":50}""");
    }

    [Theory]
    [InlineData(ChatPage.AgUi)]
    [InlineData(ChatPage.AiSdk)]
    public async Task The_model_reads_the_reason_for_a_denial(string protocol)
    {
        var page = shop.Open();

        var denied = await page.PostAsync(protocol, await AskAsync(page, protocol, "fixed", isApproved: false, arguments: null, "Only 3 please"));

        denied.Text.ShouldBe("A person has refused this call. Their reason: Only 3 please");
    }

    [Theory]
    [InlineData("""{"answer":"yes","amount":5}""")]
    [InlineData("""{"answer":"yes","value":{"amount":5}}""")]
    [InlineData("""{"answer":"Yes","argument":{"Amount":5}}""")]
    [InlineData("""{"answer":"yes","arguments":{},"args":{"amount":5}}""")]
    public async Task An_edit_in_the_wrong_field_is_refused(string body)
    {
        var page = shop.Open();
        await page.SayAsync("refund");
        var path = $"threads/{page.Thread}/questions/{(await page.GetExchangesAsync())[0]!["questions"]![0]!["id"]}";

        (await page.PostAsync(path, JsonNode.Parse(body)!)).Refusal.ShouldBe("422 invalid-answer");
        (await page.PostAsync(path, new { answer = "yes", clickedAt = 1 })).Status.ShouldBe(200);
    }

    [Fact]
    public async Task The_question_after_an_edited_message_says_that_the_call_has_run()
    {
        var page = shop.Open();
        await page.SayAsync("refund");
        var first = (await page.GetExchangesAsync())[0]!;
        await page.PostAsync($"threads/{page.Thread}/questions/{first["questions"]![0]!["id"]}", new { answer = "yes" });
        await page.GetAsync($"/exchanges/{first["id"]}/stream?format=ai-sdk");

        await page.SayAsync("refund less");

        $"{(await page.GetExchangesAsync())[^1]!["questions"]![0]!["text"]}"
            .ShouldBe("An earlier answer to this message has already run refund, and that stays in effect. Refund 60?");
    }

    [Fact]
    public async Task The_thread_shows_what_has_run_and_what_the_model_had_proposed()
    {
        var page = shop.Open();
        await page.SayAsync("refund");
        var paused = (await page.GetExchangesAsync())[0]!;

        await page.PostAsync($"threads/{page.Thread}/questions/{paused["questions"]![0]!["id"]}", new { answer = "yes", arguments = new { amount = 50 } });

        (await page.GetAsync($"/exchanges/{paused["id"]}/stream?format=ai-sdk")).Text.ShouldContain(Edited);
        var call = (await page.GetExchangesAsync())[0]!["steps"]![0]!["calls"]![0]!;
        $"{call["arguments"]!["amount"]} {call["proposed"]!["amount"]} {call["result"]}".ShouldBe("50 500 Paid 50.");
    }

    [Theory]
    [InlineData("Yes.", "Paid 500.")]
    [InlineData("### Task:\nUse this.\n<context>\nno\n</context>\n\nyes", "Paid 500.")]
    [InlineData("### Task:\n<context>yes</context>\n<user_query>\nno\n</user_query>\n", "refused this call.")]
    [InlineData("yes\namount: 50", "Paid 50.")]
    [InlineData("No, it has arrived.", "Their reason: it has arrived.")]
    [InlineData("Yes, but only 50", "below your yes.]")]
    [InlineData("Only 50, then\nyes", "below your yes.]")]
    [InlineData("No problem", "below your yes.]")]
    public async Task An_OpenAI_client_answers_after_a_remark_and_a_request_for_a_title(string words, string expected)
    {
        var page = shop.Open();
        JsonArray history = [];
        await SayAsync(history, "refund");
        (await SayAsync(history, "How long does it take?")).ShouldStartWith("Noted.\n\n[This question is still open:]\n\nRefund 500?");
        await SayAsync([], "Write a title for this conversation.");

        (await SayAsync(history, words)).ShouldEndWith(expected);

        async Task<string> SayAsync(JsonArray messages, string text)
        {
            messages.Add(ChatPage.MessageOf("user", text, ""));
            var answer = (await page.PostAsync(ChatPage.OpenAI, new { messages, metadata = new { thread = page.Thread } })).Json["choices"]![0]!["message"]!;
            messages.Add(answer.DeepClone());
            return $"{answer["content"]}";
        }
    }

    /// <summary>Returns the request that answers the approval of a call.</summary>
    private static async Task<JsonObject> AskAsync(ChatPage page, string protocol, string function, bool isApproved, JsonNode? arguments, string? reason)
    {
        await page.SayAsync(function, protocol: protocol);
        var question = (await page.GetExchangesAsync())[0]!["questions"]![0]!;
        var (id, body) = ($"{question["id"]}", page.BodyOf(function));
        var approval = new { id, approved = isApproved, reason };
        var part = new { state = "approval-responded", toolCallId = $"{question["callId"]}", input = arguments, approval };
        var resume = new { interruptId = id, status = "resolved", payload = new { approved = isApproved, editedArgs = arguments, reason } };
        if (protocol == ChatPage.AgUi) body["resume"] = JsonSerializer.SerializeToNode(new[] { resume });
        else body["message"] = JsonSerializer.SerializeToNode(new { role = "assistant", parts = new object[] { new { type = "step-start" }, part } });
        return body;
    }

    public sealed class Shop : NodeFixture
    {
        internal ChatPage Open() => new(Url, "/chat", $"user-{Guid.NewGuid():N}", $"thread-{Guid.NewGuid():N}");

        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(DataFolder);
            if (TestProfile.Has(Profile.Tenant)) builder.Configuration["Gateway:UserTenantClaim"] = ClientClaims.TenantType;
            builder.UseProfile();
            ProfileTenant.AddTo(builder.Services);
            HeaderSignIn.AddTo(builder.Services);
            builder.AddAgentNet(net => net
                .AddAgent(new TestModel(Respond).AsAIAgent(name: "support", tools:
                [
                    AIFunctionFactory.Create(Pay, "refund").ApprovedBy(Addressee.Person, "Refund {amount}?", editable: "amount"),
                    AIFunctionFactory.Create(Pay, "fixed").ApprovedBy(Addressee.Person),
                ]))
                .AddAgent("helper", "refund-any", (TaskContext context) => context.CallAsync<string>("support", "refund")));
            var app = builder.Build();
            app.MapAgentNet();
            app.MapAgentChat("/chat", "support").RequireAuthorization();
            return app;
        }

        // JavaScript cannot hold the number of the order.
        private static string Pay(long order, [Range(1, 500)] int amount) => order == Order ? $"Paid {amount}." : "Paid for another order.";
    }

    /// <summary>Calls the function that a message names, and repeats its result.</summary>
    private static AIContent Respond(List<ChatMessage> messages, ChatOptions? options) => messages[^1].Contents[0] switch
    {
        FunctionResultContent returned => new TextContent($"{returned.Result}"),
        TextContent { Text: "refund" or "fixed" } said =>
            new FunctionCallContent("call", said.Text, new Dictionary<string, object?> { ["order"] = Order, ["amount"] = 500 }),
        TextContent { Text: "refund less" } =>
            new FunctionCallContent("call", "refund", new Dictionary<string, object?> { ["order"] = Order, ["amount"] = 60 }),
        _ => new TextContent("Noted."),
    };
}
