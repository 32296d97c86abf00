using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Tests.Connections;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ModelContextProtocol.Client;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

public sealed class ChatContentTests(ChatContentTests.Application app) : IClassFixture<ChatContentTests.Application>
{
    private const string Source = "https://example.com/lamps";

    [Theory]
    [InlineData("srv_chart", "Sales rose.\n[Picture 1, see below.]\n{\"total\":7}", "image/png")]
    [InlineData("srv_offer", "[File 1, see below.]", "application/pdf")]
    [InlineData("srv_add", "3", "")]
    [InlineData("chart", "Sales rose.\n[Picture 1, see below.]\n{\"structuredContent\":{\"total\":7}", "image/png")]
    [InlineData("offer", "[A file of the type application/pdf was given to the user]\n[File 1, see below.]", "application/pdf")]
    public async Task All_parts_of_the_result_of_an_MCP_tool_reach_the_model_and_the_page(string tool, string text, string file)
    {
        var page = app.Open();

        var output = (await page.SayAsync($"call {tool}")).Event("tool-output-available")["output"];
        var first = app.Model.Describe();
        await page.SayAsync("Thanks.", "m2");

        first.Result.ShouldStartWith(text);
        first.Files.ShouldBe(file);
        app.Model.Describe().ShouldBe(first);
        var shown = (await page.GetExchangesAsync())[0]!["steps"]![0]!["calls"]![0]!["files"]?[0];
        $"{shown?["mediaType"]}".ShouldBe(file);
        $"{(output as JsonObject)?["files"]![0]!["url"]}".ShouldBe($"{shown?["url"]}");
        if (shown is not null) (await (page with { Prefix = "" }).CallAsync(HttpMethod.Get, $"{shown["url"]}"[1..])).Status.ShouldBe(200);
    }

    [Fact]
    public async Task The_parts_of_a_connected_tool_are_the_same_in_a_replay()
    {
        var page = app.Open();
        var exchange = $"{(await page.SayAsync("call srv_chart confirm")).Event("start")["messageId"]}";
        var tasks = app.Services.GetRequiredService<TaskClient>();
        await Wait.UntilAsync(() => tasks.FindAsync(new FindTasks { Limit = 100 }), all => all.Any(task => task is { AsleepSince: > 0, EndedAt: 0 }));

        await page.PostAsync($"threads/{page.Thread}/questions/{(await page.GetExchangesAsync())[0]!["questions"]![0]!["id"]}", new { answer = "yes" });

        (await page.GetAsync($"/exchanges/{exchange}/stream?format=ai-sdk")).Text.ShouldBe("Fine.");
        app.Model.Describe().ShouldBe(("Sales rose.\n[Picture 1, see below.]\n{\"total\":7}", "image/png"));
    }

    [Fact]
    public async Task A_rule_asks_in_the_chat_before_a_connected_tool_runs()
    {
        var page = app.Open();
        var exchange = $"{(await page.SayAsync("call srv_offer srv_chart")).Event("start")["messageId"]}";

        var question = (await page.GetExchangesAsync())[0]!["questions"]!.AsArray().ShouldHaveSingleItem()!;
        $"{question["text"]}".ShouldBe("Approve srv.chart (a: 1, b: 2)?");
        await page.PostAsync($"threads/{page.Thread}/questions/{question["id"]}", new { answer = "no" });

        (await page.GetAsync($"/exchanges/{exchange}/stream?format=ai-sdk")).Text.ShouldBe("Fine.");
        $"{app.Model.Last.SelectMany(message => message.Contents).OfType<FunctionResultContent>().Last().Result}".ShouldBe("A person has refused this call.");
    }

    [Fact]
    public async Task A_program_gets_the_structured_result_of_a_connected_tool()
    {
        (await app.Services.GetRequiredService<TaskClient>().CallAsync<JsonNode>("srv.chart", new { }))!.ToJsonString().ShouldBe("""{"total":7}""");
    }

    [Fact]
    public async Task Citations_are_in_each_stream_and_in_the_thread()
    {
        var page = app.Open();

        var aiSdk = await page.SayAsync("cite", "m1");
        var agUi = await page.SayAsync("cite", "m2", AgUi);
        var openAI = await page.SayAsync("cite", "m3", ChatPage.OpenAI);
        var body = page.BodyOf("cite");
        body["stream"] = false;
        var whole = await page.PostAsync(ChatPage.OpenAI, body);

        const string Sources = $$"""[{"url":"{{Source}}","title":"Lamps"},{"title":"Handbook"}]""";
        const string Annotations = $$$"""[{"type":"url_citation","url_citation":{"url":"{{{Source}}}","title":"Lamps","start_index":0,"end_index":5}}]""";
        $"{aiSdk.Event("source-url")["url"]} {aiSdk.Event("source-document")["title"]}".ShouldBe($"{Source} Handbook");
        agUi.Event("MESSAGES_SNAPSHOT")["messages"]!.AsArray()[^1]!["metadata"]!["sources"]!.ToJsonString().ShouldBe(Sources);
        openAI.Body.ShouldContain(Annotations);
        whole.Json["choices"]![0]!["message"]!["annotations"]!.ToJsonString().ShouldBe(Annotations);
        (await page.GetExchangesAsync())[0]!["steps"]![0]!["sources"]!.ToJsonString().ShouldBe(Sources);
        (await page.GetAsync("?format=ai-sdk")).Body.ShouldContain("source-url");
    }

    [Theory]
    [InlineData("application/vnd.ms-excel")]
    [InlineData("")]
    [InlineData("image/png")]
    public async Task A_text_is_read_whatever_its_type_is_called_and_is_served_as_a_download(string type)
    {
        var page = app.Open();

        await page.PostAsync(AiSdk, page.BodyWithFile(AiSdk, $"data:{type};base64,{Convert.ToBase64String("<script>a()</script>"u8)}", type));

        app.Model.Last[^1].Text.ShouldEndWith("contains:]\n<script>a()</script>");
        var url = $"{(await page.GetExchangesAsync())[0]!["message"]!["files"]![0]!["url"]}";
        using var served = await (page with { Prefix = "" }).SendAsync(HttpMethod.Get, url[1..]);
        $"{served.Content.Headers.ContentType} {served.Content.Headers.ContentDisposition!.DispositionType}".ShouldBe("application/octet-stream attachment");
    }

    [Theory]
    [InlineData("/chat", AgUi, "tools,context", "")]
    [InlineData("/chat", AiSdk, "data", "")]
    [InlineData("/chat", ChatPage.OpenAI, "tools", "")]
    [InlineData("/aware", AgUi, "tools", """{"context":[{"description":"page","value":"cart"}]}""")]
    [InlineData("/aware", AiSdk, "", """{"data":[{"type":"data-cart","data":1}]}""")]
    public async Task What_a_page_sends_beside_a_message_is_attached_or_reported(string chat, string protocol, string ignored, string attached)
    {
        var page = app.Open(chat);
        var body = page.BodyOf("Hello");
        body["tools"] = JsonNode.Parse("""[{ "name": "scroll" }]""");
        body["context"] = JsonNode.Parse("""[{ "description": "page", "value": "cart" }]""");
        body["state"] = new JsonObject();
        body["messages"]![0]!["parts"]!.AsArray().Add(JsonNode.Parse("""{ "type": "data-cart", "data": 1 }"""));

        using var response = await page.SendAsync(HttpMethod.Post, protocol, body);

        (await ChatResult.ReadAsync(response)).Text.ShouldBe("Fine.");
        (response.Headers.TryGetValues("AgentNet-Ignored", out var names) ? string.Join(',', names) : "").ShouldBe(ignored);
        app.Model.Last[^1].Text.ShouldBe(attached == "" ? "Hello" : $"Hello[The file page-context.json contains:]\n{attached}");
        foreach (var name in ignored.Split(',', StringSplitOptions.RemoveEmptyEntries)) app.Log.Text.ShouldContain($"'{name}' to the chat {chat}");
    }

    [Theory]
    [InlineData("/chat/ai-sdk", """{"id":"t","messages":[{"id":"m","role":"user","parts":[{"type":"text","text":"Hi"}]}]}""")]
    [InlineData("/v1/events", null)]
    [InlineData("/mcp", """{"jsonrpc":"2.0","id":1,"method":"tools/list"}""")]
    public async Task A_stream_is_not_compressed_and_tells_proxies_so(string path, string? body)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, app.Url + path)
        {
            Content = body is null ? null : JsonContent.Create(JsonNode.Parse(body)),
            Headers = { { "Accept", "application/json, text/event-stream" }, { "Accept-Encoding", "gzip, br" } },
        };
        if (path.StartsWith("/chat")) request.Headers.Add("X-User", "ada");

        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        response.Content.Headers.ContentType!.MediaType.ShouldBe("text/event-stream");
        response.Headers.CacheControl!.NoTransform.ShouldBeTrue();
        response.Content.Headers.ContentEncoding.ShouldBe(["identity"]);
    }

    /// <summary>An application that compresses its responses. Its agent has the tools of an MCP server twice: connected, and from the SDK's client.</summary>
    public sealed class Application : NodeFixture
    {
        private ToolServer _server = null!;
        private McpClient _client = null!;
        private IList<McpClientTool> _tools = [];

        internal Model Model { get; } = new();

        internal LogLines Log { get; } = new();

        public override async Task InitializeAsync()
        {
            _server = await ToolServer.StartAsync(() => "Adds.", hasFiles: true);
            _client = await McpClient.CreateAsync(new HttpClientTransport(new HttpClientTransportOptions { Endpoint = _server.Url }));
            _tools = await _client.ListToolsAsync();
            await base.InitializeAsync();
        }

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            await _client.DisposeAsync();
            await _server.DisposeAsync();
        }

        internal ChatPage Open(string prefix = "/chat") => new(Url, prefix, NewKey(), NewKey());

        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(DataFolder, ("Connections:srv:Url", $"{_server.Url}"));
            if (TestProfile.Has(Profile.Tenant)) builder.Configuration["Gateway:UserTenantClaim"] = ClientClaims.TenantType;
            builder.UseProfile();
            ProfileTenant.AddTo(builder.Services);
            builder.Logging.AddProvider(Log);
            builder.Services.AddResponseCompression(compression => compression.MimeTypes = ["*/*"]);
            HeaderSignIn.AddTo(builder.Services);
            var confirm = AIFunctionFactory.Create(() => "Done.", "confirm").ApprovedBy(Addressee.Person);
            builder.AddAgentNet(net => net
                .AddAgent(Model.AsAIAgent(name: "support", tools: [.. _tools, confirm]), "srv.chart", "srv.offer", "srv.add")
                .AddCallRule(call => call is { Tool: "srv.chart", Earlier: [{ Tool: "srv.offer" }] } ? CallVerdict.Ask(Addressee.Person) : CallVerdict.Allow));
            var app = builder.Build();
            app.UseResponseCompression();
            app.MapAgentNet();
            app.MapAgentChat("/chat", "support");
            app.MapAgentChat("/aware", "support", chat => chat.AttachPageContext = true);
            return app;
        }
    }

    /// <summary>Calls tools for "call NAME NAME", and cites for "cite".</summary>
    internal sealed class Model : TestModel
    {
        private readonly ConcurrentStack<List<ChatMessage>> _requests = [];

        public List<ChatMessage> Last => _requests.First();

        /// <summary>Returns the first result in the last request, and the types of its files.</summary>
        public (string Result, string Files) Describe()
        {
            var contents = Last.SelectMany(message => message.Contents).ToList();
            var types = contents.OfType<DataContent>().Select(file => file.MediaType);
            return ($"{contents.OfType<FunctionResultContent>().First().Result}", string.Concat(types));
        }

        protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
            List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await Task.Yield();
            _requests.Push(messages);
            var word = new TextSpanAnnotatedRegion { StartIndex = 0, EndIndex = 5 };
            var page = new CitationAnnotation { Url = new(Source), Title = "Lamps", AnnotatedRegions = [word] };
            var script = new CitationAnnotation { Url = new("javascript:a()"), Title = "Handbook" };
            yield return new ChatResponseUpdate(ChatRole.Assistant, Last[^1].Text.Split(' ') switch
            {
                ["call", .. var names] =>
                    [.. names.Select(name => new FunctionCallContent(name, name, new Dictionary<string, object?> { ["a"] = 1, ["b"] = 2 }))],
                ["cite"] => [new TextContent("") { Annotations = [page] }, new TextContent("Lamps shine."), new AIContent { Annotations = [page, script] }],
                _ => [new TextContent("Fine.")],
            });
        }
    }
}
