using System.ComponentModel.DataAnnotations;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using A2A;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Protocols.Chats;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.People;
using AgentNet.Tasks.People;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using ModelContextProtocol.Client;
using ModelContextProtocol.Extensions.Tasks;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Tests.People;

/// <summary>Each way to answer shows the fields of a typed question, refuses an answer that does not fit, and leaves the question open then.</summary>
public sealed class TypedQuestionTests(TypedQuestionTests.Shop shop) : IClassFixture<TypedQuestionTests.Shop>
{
    private const string Refunded = "80 by Voucher";

    private enum Way
    {
        Card,
        Voucher,
    }

    [Fact]
    public async Task Over_HTTP()
    {
        using var http = new HttpClient { BaseAddress = new Uri(shop.Url) };
        await http.PostAsJsonAsync("/v1/tasks", new { id = "http", capability = "refund", input = "17" });
        var question = (await Wait.UntilAsync(FindAsync, found => found is not null))!;
        $"{question["schema"]!["properties"]!["amount"]!["maximum"]}".ShouldBe("500");

        (await AnswerAsync("""{"value":{"amount":900,"way":"voucher"}}""")).ShouldMatch("^422 .*invalid-answer");
        (await AnswerAsync("""{"answer":"yes"}""")).ShouldContain("amount (a number)");
        (await AnswerAsync("""{"value":"\ud800"}""")).ShouldStartWith("400");
        (await AnswerAsync("""{"value":{"amount":1,"way":"card","note":"\ud800"}}""")).ShouldStartWith("422");
        (await AnswerAsync("{}")).ShouldStartWith("422");
        (await AnswerAsync("""{"answer":"a","value":1}""")).ShouldStartWith("422");
        (await AnswerAsync("""{"value":{"amount":80,"way":"voucher"}}""")).ShouldStartWith("200");

        (await AnswerAsync("""{"answer":"too late"}""")).ShouldStartWith("409");
        $"{(await http.GetFromJsonAsync<JsonNode>("/v1/tasks/http?wait=60"))!["result"]}".ShouldBe(Refunded);

        async Task<JsonNode?> FindAsync() => (await http.GetFromJsonAsync<JsonArray>("/v1/inbox"))!.FirstOrDefault(open => $"{open!["taskId"]}" == "http");

        async Task<string> AnswerAsync(string body)
        {
            using var answer = await http.PostAsync($"/v1/inbox/{question["id"]}", new StringContent(body, null, "application/json"));
            return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}";
        }
    }

    [Fact]
    public async Task With_the_client()
    {
        using var client = new AgentNetHttpClient(shop.Url);
        var result = client.CallAsync<string>("refund", "17", new RemoteTaskOptions { Id = "client" });
        var open = await Wait.UntilAsync(() => client.GetQuestionsAsync(), questions => questions.Any(one => one.TaskId == "client"));
        var question = open.Single(one => one.TaskId == "client");
        question.Schema.ShouldNotBeNull();

        (await Should.ThrowAsync<Exception>(() => client.AnswerAsync(question.Id, new Refund(900, Way.Card)))).Message.ShouldContain("/amount");
        await client.AnswerAsync(question.Id, new Refund(80, Way.Voucher));

        (await result).ShouldBe(Refunded);
    }

    [Fact]
    public async Task Over_A2A()
    {
        var client = A2AClientFactory.Create(await new A2ACardResolver(new Uri(shop.Url)).GetAgentCardAsync());
        var asking = (await client.SendMessageAsync(Say(Part.FromText("17"), taskId: null))).Task!;
        asking.Status.Message!.Parts[0].Text!.ShouldContain("amount (a number), way (card or voucher)");

        (await Should.ThrowAsync<A2AException>(() => client.SendMessageAsync(Say(Part.FromText("amount: all\nway: card"), asking.Id))))
            .Message.ShouldContain("/amount");
        var done = await client.SendMessageAsync(Say(Part.FromData(JsonElement.Parse("""{"amount":80,"way":"voucher"}""")), asking.Id));

        done.Task!.Artifacts!.Single().Parts[0].Text.ShouldBe(Refunded);

        static SendMessageRequest Say(Part part, string? taskId) => new()
        {
            Message = new Message
            {
                MessageId = $"{Guid.NewGuid()}", Role = global::A2A.Role.User, TaskId = taskId, Parts = [part],
                Metadata = new() { ["skillId"] = JsonSerializer.SerializeToElement("refund") },
            },
        };
    }

    [Fact]
    public async Task Over_MCP()
    {
        var (amount, fields) = (900, "");
        var options = new McpClientOptions { Handlers = new McpClientHandlers { ElicitationHandler = (question, _) => new(Answer(question!)) } };
        await using var client = await McpClient.CreateAsync(new HttpClientTransport(new() { Endpoint = new Uri($"{shop.Url}/mcp") }), options);
        var call = new CallToolRequestParams { Name = "refund-any" };

        (await Should.ThrowAsync<Exception>(async () => await client.CallToolWithPollingAsync(call))).Message.ShouldContain("/amount");
        amount = 80;
        var answer = await client.CallToolWithPollingAsync(call);

        fields.ShouldBe("amount number, way string, note string");
        answer.StructuredContent!.Value.GetProperty("result").GetString().ShouldBe(Refunded);

        ElicitResult Answer(ElicitRequestParams question)
        {
            fields = string.Join(", ", question.RequestedSchema!.Properties.Select(field => $"{field.Key} {field.Value.Type}"));
            var content = JsonSerializer.SerializeToElement(new { amount, way = "voucher" });
            return new() { Action = "accept", Content = content.Deserialize<Dictionary<string, JsonElement>>() };
        }
    }

    [Fact]
    public async Task In_a_chat_with_forms()
    {
        var page = shop.Open();
        (await page.SayAsync("17", protocol: ChatPage.AgUi)).Body.ShouldMatch("""responseSchema":.*"value":.*"amount":""");
        var exchange = (await page.GetExchangesAsync())[0]!;
        var question = exchange["questions"]![0]!;
        question["schema"].ShouldNotBeNull();

        var refused = await page.PostAsync($"threads/{page.Thread}/questions/{question["id"]}", new { value = new { amount = 900, way = "card" } });
        (refused.Status, refused.Body.Contains("/amount")).ShouldBe((422, true));

        var resume = page.BodyOf("17");
        resume["resume"] = JsonSerializer.SerializeToNode(
            new[] { new { interruptId = $"{question["id"]}", status = "resolved", payload = new { value = new { amount = 80, way = "voucher" } } } });
        (await page.PostAsync(ChatPage.AgUi, resume)).Text.ShouldContain(Refunded);
    }

    [Fact]
    public async Task In_a_chat_with_text_only()
    {
        var page = shop.Open();
        page.Headers["X-Thread-Id"] = page.Thread;
        var first = await SayAsync(("user", "17"));
        first.Status.ShouldBe(200, first.Body);
        var asked = $"{first.Json["choices"]![0]!["message"]!["content"]}";
        asked.ShouldContain("for each field: amount (a number)");

        (await SayAsync(("user", "17"), ("assistant", asked), ("user", "amount: all\nway: card"))).Body.ShouldContain("/amount");
        (await SayAsync(("user", "17"), ("assistant", asked), ("user", "amount: 80\nway: voucher"))).Body.ShouldContain(Refunded);

        Task<ChatResult> SayAsync(params (string Role, string Content)[] messages) =>
            page.PostAsync(ChatPage.OpenAI, new { model = "refund", messages = messages.Select(one => new { role = one.Role, content = one.Content }) });
    }

    [Theory]
    [InlineData("Wait, how much is shipping?", false)]
    [InlineData("Wait: how much is shipping?", false)]
    [InlineData("street: Main Street 5", true)]
    [InlineData("""{ "street": "Main Street 5" }""", true)]
    public void A_remark_in_such_a_chat_is_not_the_text_of_a_field(string message, bool isAnswer)
    {
        var schema = JsonElement.Parse(AnswerRules.CreateForm(typeof(Address), requiresValues: true).Schema);
        var question = new QuestionView("1", "Where to?", Choices: null, IsApproval: false, CallId: null, AnswerUntil: null, schema);

        OpenAIAnswers.Read(question, message).ShouldBe(isAnswer ? message : null);
    }

    private sealed record Address(string Street, string? Floor = null);

    private sealed record Refund([Range(1, 500)] decimal Amount, Way Way, string? Note = null);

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
                .AddAgent("clerk", "refund", (string order, TaskContext context) => RefundAsync(context))
                .AddAgent("helper", "refund-any", RefundAsync));
            var app = builder.Build();
            app.MapAgentNet();
            app.MapAgentChat("/chat", "refund").RequireAuthorization();
            return app;
        }

        private static async Task<string> RefundAsync(TaskContext context)
        {
            var refund = (await context.AskPersonAsync<Refund>(Addressee.Person, "How much?")).Value;
            return $"{refund.Amount} by {refund.Way}";
        }
    }
}
