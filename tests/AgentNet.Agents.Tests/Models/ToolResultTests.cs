using System.ClientModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using AgentNet.Tasks;
using Anthropic;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenAI;
using OpenAI.Responses;

#pragma warning disable OPENAI001

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>What the real clients of providers send of a tool's result, and what becomes of their citations and refusals of files.</summary>
public sealed class ToolResultTests(ToolResultTests.ClientsNode node) : IClassFixture<ToolResultTests.ClientsNode>
{
    private const string Source = "https://example.com/lamps";

    private static readonly byte[] Jpeg = [0xFF, 0xD8, 0xFF, .. new byte[3000]];
    private static readonly byte[] Pdf = "%PDF-1.7 offer"u8.ToArray();

    [Theory]
    [InlineData("claude", "tool_result")]
    [InlineData("responses", "function_call_output")]
    [InlineData("completions", "image_url")]
    public async Task All_parts_arrive_and_stay_the_same_in_a_replay_and_in_the_next_turn(string agent, string around)
    {
        var server = node.Servers[agent];
        server.Answer(Call(agent, "look"), Call(agent, "confirm"), Say(agent));
        var support = node.Services.GetRequiredKeyedService<AIAgent>(agent);
        var session = await support.CreateSessionAsync();

        var answer = support.RunAsync("Look.", session);
        var inbox = node.Services.GetRequiredService<InboxClient>();
        var question = (await Wait.UntilAsync(() => inbox.GetAsync(), open => open.Any())).Single();
        var first = InputOf(server);
        await node.UntilAsleepAsync(agent);
        await inbox.AnswerAsync(question.Id, "yes");
        await answer;
        var replayed = InputOf(server);
        await support.RunAsync("Thanks.", session);

        var carrier = first.Single(item => item.Contains(Convert.ToBase64String(Jpeg)));
        carrier.ShouldContain($"\"type\":\"{around}\"");
        carrier.ShouldContain("image/jpeg");
        carrier.ShouldContain(Convert.ToBase64String(Pdf));
        first.ShouldContain(item => item.Contains("First") && item.Contains("a;b") && !item.Contains("$type"));
        replayed.Take(first.Count).ShouldBe(first);
        InputOf(server).Take(replayed.Count).ShouldBe(replayed);
    }

    [Theory]
    [InlineData("""{"$type":"text","text":"One"}""", "One")]
    [InlineData("""[{"type":"text","text":"One"},{"type":"resource","resource":{"uri":"a:b","text":"Two"}}]""", "One\n[The resource a:b contains:]\nTwo")]
    [InlineData("""[{"type":"resource","resource":{"uri":"a:b","blob":"JVBERg=="}}]""", "[A file of the type application/pdf]")]
    [InlineData("""{"content":[{"type":"image","mimeType":"png","data":"/9j/"}],"isError":true}""", "[A file of the type image/jpeg]\n{\"isError\":true}")]
    [InlineData("""[{"uri":"data:image/png;base64,AQID"}]""", "[A file of the type image/png]")]
    [InlineData("""[{"type":"text","text":"Only text"}]""", null)]
    [InlineData("""[{"type":"image","mimeType":"image/png","data":"###"}]""", null)]
    [InlineData("""{"$type":"text","text":"One","author":"Ada"}""", null)]
    [InlineData("""{"$type":"data","uri":"broken"}""", null)]
    [InlineData("""{"$type":"uri","uri":"https://example.com/a.png","mediaType":"image/png"}""", null)]
    [InlineData("""[{"uri":"https://example.com/a.png"}]""", null)]
    [InlineData("[]", null)]
    public void Parts_are_read_in_each_form_and_other_values_stay_as_they_are(string json, string? text) =>
        (ToolResult.PartsOf(JsonElement.Parse(json)) is { } parts ? ToolResult.TextOf(parts) : null).ShouldBe(text);

    [Fact]
    public void A_picture_does_not_count_as_text()
    {
        var result = JsonSerializer.SerializeToElement(new[] { new { type = "image", mimeType = "image/png", data = new byte[400_000] } });

        TokenEstimate.Of(new ChatMessage(ChatRole.Tool, [new FunctionResultContent("1", result)])).ShouldBeLessThan(2000);
    }

    [Theory]
    [InlineData("claude")]
    [InlineData("responses")]
    [InlineData("configured")]
    public async Task Citations_come_back_and_are_stored(string agent)
    {
        const string Cited = $$"""
            "url":"{{Source}}","title":"Lamps","start_index":0,"end_index":4
            """;
        node.Servers[agent].Answer(ModelServer.Reply(200, agent switch
        {
            "claude" => Answers.Anthropic("end_turn", [
                """{"type":"text","text":""}""",
                $$$"""{"type":"citations_delta","citation":{"type":"web_search_result_location","cited_text":"a","encrypted_index":"b",{{{Cited}}}}}""",
                """{"type":"text_delta","text":"Fine."}"""]),
            "responses" => Answers.Responses(Answers.Message("Fine.").Replace("\"annotations\":[", $$"""
                "annotations":[{"type":"url_citation",{{Cited}}}
                """)),
            _ => Answers.Chat("""{"content":"Fine."}""", $$$"""{"annotations":[{"type":"url_citation","url_citation":{{{{Cited}}}}}]}"""),
        }));
        var exchanges = node.Services.GetRequiredService<ExchangeClient>();

        var answer = await node.Services.GetRequiredKeyedService<AIAgent>(agent).RunAsync("Lamps?");
        foreach (var text in (string[])["Lamps?", "More?"])
        {
            var sent = await exchanges.SendAsync(await exchanges.CreateRequestAsync(agent, "cited", [new(ChatRole.User, text)], null, default), default);
            (await node.Services.GetRequiredService<TaskClient>().WaitAsync(sent.Id)).Problem.ShouldBeNull();
        }

        var stored = (await node.Services.GetRequiredService<TranscriptClient>().GetAsync($"{agent}@cited"))[0].Answer;
        foreach (var message in (ChatMessage[])[answer.Messages.Single(), stored.Single()])
            $"{message.Text} {Citations.Of(message).Single().Url}".ShouldBe($"Fine. {Source}");
        node.Servers[agent].LastBody.ToJsonString().ShouldNotContain("\"text\":\"\"");
    }

    [Fact]
    public async Task A_picture_beyond_the_limit_of_the_provider_is_refused_with_that_limit()
    {
        const string Message = "messages.0.content.1.image.source.base64: image exceeds 5 MB maximum: 6011836 bytes > 5242880 bytes";
        node.Servers["claude"].Answer(ModelServer.Reply(400, $$$"""{"type":"error","error":{"type":"invalid_request_error","message":"{{{Message}}}"}}"""));
        var exchanges = node.Services.GetRequiredService<ExchangeClient>();
        ChatMessage photo = new(ChatRole.User, [new DataContent(Jpeg, "image/png")]);

        var sent = await exchanges.SendAsync(await exchanges.CreateRequestAsync("claude", "large", [photo], null, default), default);

        Problem? problem = null;
        await foreach (var update in exchanges.FollowAsync(sent.Id, default)) problem = (update as ExchangeUpdate.Ended)?.Problem;
        $"{problem?.Code}: {problem?.Message}".ShouldBe("file-too-large: A file is too large for the language model. Send one of at most 3.7 MB.");
        node.Servers["claude"].LastBody.ToJsonString().ShouldContain("image/jpeg");
    }

    /// <summary>Leaves out the marks for caching, which move on with each request.</summary>
    private static List<string> InputOf(ModelServer server) => [.. (server.LastBody["messages"] ?? server.LastBody["input"])!.AsArray().Select(item =>
    {
        foreach (var block in (item!["content"] as JsonArray ?? []).OfType<JsonObject>()) block.Remove("cache_control");
        return item.ToJsonString(new JsonSerializerOptions { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
    })];

    private static Func<Microsoft.AspNetCore.Http.HttpContext, Task> Call(string agent, string name) => agent switch
    {
        "claude" => ModelServer.Reply(200, Answers.Anthropic("tool_use", [$$$"""{"type":"tool_use","id":"{{{name}}}","name":"{{{name}}}","input":{}}"""])),
        "responses" => ModelServer.Reply(200, Answers.Responses(Answers.Call(name).Replace("call_1", name))),
        _ => ModelServer.Reply(200, Answers.Chat(
            $$$"""{"tool_calls":[{"index":0,"id":"{{{name}}}","type":"function","function":{"name":"{{{name}}}","arguments":"{}"}}]}""")),
    };

    private static Func<Microsoft.AspNetCore.Http.HttpContext, Task> Say(string agent) => agent switch
    {
        "claude" => ModelServer.Reply(200, Answers.AnthropicText("Fine.")),
        "responses" => ModelServer.Reply(200, Answers.Responses(Answers.Message("Fine."))),
        _ => ModelServer.Say("Fine."),
    };

    /// <summary>A node with an agent for each client that a program may create, and one for a model of the configuration.</summary>
    public sealed class ClientsNode : NodeFixture
    {
        internal Dictionary<string, ModelServer> Servers { get; } = new()
        {
            ["claude"] = new("messages"), ["responses"] = new("responses"), ["completions"] = new(), ["configured"] = new(),
        };

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            foreach (var server in Servers.Values) await server.DisposeAsync();
        }

        internal Task UntilAsleepAsync(string agent) => Wait.UntilAsync(
            () => Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = 100 }),
            tasks => tasks.Any(task => task.Request.Capability == agent && task is { AsleepSince: > 0, EndedAt: 0 }));

        protected override IHost Build()
        {
            var builder = TestHost.CreateBuilder(DataFolder);
            builder.Configuration["Models:default:Endpoint"] = Servers["configured"].Url;
            builder.Configuration["Models:default:Name"] = "small";
            builder.Configuration["Agents:configured:Instructions"] = "Help.";
            builder.UseProfile();
            var anthropic = new AnthropicClient { BaseUrl = Servers["claude"].Url[..^"/v1".Length], ApiKey = ModelNode.Key, MaxRetries = 0 };
            var responses = OpenAI("responses").GetResponsesClient().AsIChatClient("large").AsBuilder()
                .ConfigureOptions(options => options.RawRepresentationFactory = _ => new CreateResponseOptions { StoredOutputEnabled = false }).Build();
            builder.AddAgentNet(net => net
                .AddConfiguredAgents()
                .AddAgent(Create("claude", anthropic.AsIChatClient("large", defaultMaxOutputTokens: 16_000)))
                .AddAgent(Create("responses", responses))
                .AddAgent(Create("completions", OpenAI("completions").GetChatClient("large").AsIChatClient())));
            return builder.Build();
        }

        private static ChatClientAgent Create(string name, IChatClient client) => client.AsAIAgent(name: name, tools:
        [
            AIFunctionFactory.Create(
                AIContent[] () =>
                [
                    new TextContent("First"), new DataContent(Jpeg, "image/png"), new DataContent(Pdf, "application/pdf"),
                    new DataContent("a;b"u8.ToArray(), "text/csv"),
                ],
                "look"),
            new ApprovalRequiredAIFunction(AIFunctionFactory.Create(() => "Line \"one\"", "confirm")),
        ]);

        private OpenAIClient OpenAI(string server) =>
            new(new ApiKeyCredential(ModelNode.Key), new OpenAIClientOptions { Endpoint = new Uri(Servers[server].Url) });
    }
}
