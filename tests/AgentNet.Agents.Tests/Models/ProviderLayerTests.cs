using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Models;
using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>Each protocol against each kind of caller.</summary>
public sealed class ProviderLayerTests(ProviderLayerTests.Node node) : IClassFixture<ProviderLayerTests.Node>
{
    private const string Half = "The refund is";
    private const string Whole = "The refund is not possible.";

    private static readonly string[] Callers = ["agent", "method", "stream"];

    private static readonly Dictionary<string, string> Paths = new()
    {
        ["chat-completions"] = "chat/completions", ["responses"] = "responses", ["anthropic"] = "messages", ["gemini"] = "models/{action}",
    };

    public static TheoryData<string, string> All { get; } = Table(Paths.Keys);

    public static TheoryData<string, string> Claude { get; } = Table(["anthropic"]);

    public static TheoryData<string, string> Gemini { get; } = Table(["gemini"]);

    [Theory]
    [MemberData(nameof(All))]
    public async Task An_answer_that_breaks_off_is_requested_again(string protocol, string caller)
    {
        node.Servers[protocol].Answer(Reply(protocol, Half, ending: ""), Reply(protocol, Whole));

        (await node.AskAsync(protocol, caller)).Result.ShouldBe(Whole);
    }

    [Theory]
    [MemberData(nameof(All))]
    public async Task An_answer_with_an_error_in_its_stream_is_requested_again(string protocol, string caller)
    {
        var error = protocol switch
        {
            "anthropic" => Answers.Event("error", "error", """{"type":"overloaded_error","message":"Busy."}"""),
            "responses" => Answers.Event("error", "code", "\"server_error\""),
            _ => """data: {"error":{"code":503,"message":"Busy.","status":"UNAVAILABLE"}}""" + "\n\n",
        };
        node.Servers[protocol].Answer(Reply(protocol, Half, ending: error), Reply(protocol, Whole));

        (await node.AskAsync(protocol, caller)).Result.ShouldBe(Whole);
    }

    [Theory]
    [MemberData(nameof(Gemini))]
    public async Task An_answer_that_Gemini_gives_up_is_requested_again(string protocol, string caller)
    {
        node.Servers[protocol].Answer(Reply(protocol, Half, reason: "OTHER"), Reply(protocol, Half, reason: "MALFORMED_RESPONSE"), Reply(protocol, Whole));

        (await node.AskAsync(protocol, caller)).Result.ShouldBe(Whole);
    }

    [Theory]
    [MemberData(nameof(All))]
    public async Task The_usage_is_counted_once(string protocol, string caller)
    {
        node.Servers[protocol].Answer(Reply(protocol, Whole));

        (await node.AskAsync(protocol, caller)).Usage.InputTokens.ShouldBe(100);
    }

    [Theory]
    [MemberData(nameof(Claude))]
    public async Task The_instructions_and_the_question_are_marked_for_an_hour(string protocol, string caller)
    {
        node.Servers[protocol].Answer(Reply(protocol, Whole));

        await node.AskAsync(protocol, caller);

        var sent = node.Servers[protocol].LastBody;
        foreach (var marked in (JsonNode[])[sent["system"]![0]!, sent["messages"]![0]!["content"]![0]!]) $"{marked["cache_control"]!["ttl"]}".ShouldBe("1h");
    }

    [Theory]
    [InlineData("anthropic", "low", "adaptive", "adaptive thinking is not supported on this model", "\"budget_tokens\":1024")]
    [InlineData("anthropic", "none", "disabled", "'thinking.type.disabled' is not supported for this model.", "\"messages\"")]
    [InlineData("gemini", "low", "thinkingLevel", "Thinking level is not supported for this model.", "\"thinkingBudget\":1024")]
    [InlineData("gemini", "none", "\"thinkingBudget\":0", "Budget 0 is invalid. This model only works in thinking mode.", "\"contents\"")]
    public async Task A_refused_form_of_the_effort_is_replaced_and_not_sent_again(string protocol, string effort, string refused, string message, string accepted)
    {
        await using var server = new ModelServer(Paths[protocol]);
        server.Answer(http => http.Features.Get<JsonNode>()!.ToJsonString().Contains(refused)
            ? ModelServer.Reply(400, $$$"""{"type":"error","error":{"code":400,"type":"invalid_request_error","message":"{{{message}}}"}}""")(http)
            : Reply(protocol, Whole)(http));
        using var model = ModelHosting.CreateClient(
            "test", new ModelOptions { Protocol = protocol, Endpoint = new Uri(server.Url), Name = "small", ApiKeyVariable = "NO_KEY", ReasoningEffort = effort });

        (await model.GetStreamingResponseAsync("Hello").ToChatResponseAsync()).Text.ShouldBe(Whole);
        var first = server.RequestCount;
        (await model.GetResponseAsync("Hello")).Text.ShouldBe(Whole);

        server.RequestCount.ShouldBe(first + 1);
        server.LastBody.ToJsonString().ShouldContain(accepted);
        server.LastBody.ToJsonString().ShouldNotContain("effort");
    }

    [Fact]
    public async Task A_monthly_cap_is_no_rate_limit()
    {
        node.Servers["anthropic"].Answer(ModelServer.Reply(
            429, """{"type":"error","error":{"type":"rate_limit_error","message":"Limit.","details":{"error_code":"enforced_spend_limit_reached"}}}"""));

        (await node.AskAsync("anthropic", "agent")).Result!.ShouldContain("no credit left");
    }

    private static TheoryData<string, string> Table(IEnumerable<string> protocols)
    {
        var table = new TheoryData<string, string>();
        foreach (var protocol in protocols)
            foreach (var caller in Callers) table.Add(protocol, caller);
        return table;
    }

    /// <param name="ending">What the stream has instead of its proper ending. An answer in one piece is cut in the middle then.</param>
    private static Func<HttpContext, Task> Reply(string protocol, string text, string? ending = null, string reason = "STOP") => async http =>
    {
        const string Usage = """ "usage":{"prompt_tokens":100,"completion_tokens":3,"total_tokens":103} """;
        var gemini = $$$"""
            {"candidates":[{"content":{"role":"model","parts":[{"text":"{{{text}}}"}]}{{{(ending is null ? $",\"finishReason\":\"{reason}\"" : "")}}}}],"usageMetadata":{"promptTokenCount":100}}
            """;
        if ((bool?)http.Features.Get<JsonNode>()!["stream"] != true && !http.Request.Path.Value!.Contains("stream"))
        {
            var json = protocol switch
            {
                "gemini" => gemini,
                "responses" => Answers.Response("completed", [Answers.Message(text)]),
                _ => $$"""{"choices":[{"index":0,"message":{"role":"assistant","content":"{{text}}"},"finish_reason":"stop"}],{{Usage}}}""",
            };
            http.Response.ContentType = "application/json";
            await http.Response.WriteAsync(ending is null ? json : json[..^9]);
            return;
        }

        var (events, end) = protocol switch
        {
            "gemini" => ($"data: {gemini}\n\n", ""),
            "anthropic" => Split(Answers.AnthropicText(text), "event: content_block_stop"),
            "responses" => Split(Answers.Responses(Answers.Message(text)), "event: response.completed"),
            _ => ($$$"""data: {"choices":[{"index":0,"delta":{"content":"{{{text}}}"}}]}""" + "\n\n",
                $$"""data: {"choices":[{"index":0,"delta":{},"finish_reason":"stop"}],{{Usage}}}""" + "\n\ndata: [DONE]\n\n"),
        };
        await ModelServer.Reply(200, events + (ending ?? end))(http);

        static (string, string) Split(string all, string last) => all.Split(last) is [var before, var after] ? (before, last + after) : throw new FormatException(all);
    };

    /// <summary>Has a configured model for each protocol, with an added agent, a method that runs an agent, and one that reads a stream.</summary>
    public sealed class Node : NodeFixture
    {
        internal Dictionary<string, ModelServer> Servers { get; } = Paths.ToDictionary(path => path.Key, path => new ModelServer(path.Value));

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            foreach (var server in Servers.Values) await server.DisposeAsync();
        }

        internal async Task<(string? Result, Usage Usage)> AskAsync(string protocol, string caller)
        {
            var tasks = Services.GetRequiredService<TaskClient>();
            var request = new TaskRequest { Id = $"{Guid.NewGuid()}", Capability = $"{protocol}-{caller}", Input = Payload.FromObject("Refund?") };
            await tasks.SubmitAsync(request);
            await tasks.WaitAsync(request.Id).WaitAsync(TimeSpan.FromMinutes(1));
            var task = await tasks.GetAsync(request.Id);
            return (task.Problem?.Message ?? await tasks.ReadAsync<string>(task.Result), task.Usage);
        }

        protected override IHost Build()
        {
            var builder = TestHost.CreateBuilder(DataFolder, ("AgentNet:Defaults", TestDefaults.Newest), ("AgentNet:Tasks:RetryDelay", "00:00:00.05"));
            foreach (var (name, server) in Servers)
            {
                string[] settings = [$"Protocol={name}", $"Endpoint={server.Url}", "Name=small", "ApiKeyVariable=NO_KEY", "PromptCacheLifetime=1h", "ContextTokens=8000"];
                builder.Configuration.AddCommandLine([.. settings.Select(setting => $"Models:{name}:{setting}")]);
            }

            builder.UseProfile();
            builder.AddAgentNet(net =>
            {
                net.AddConfiguredModels();
                foreach (var name in Servers.Keys)
                {
                    net.AddAgent($"{name}-agent", services => Create(services, name))
                        .AddAgent($"{name}-method", $"{name}-method", async (string question, TaskContext context) =>
                            (await Create(context.Services, name).RunAsync(question)).Text)
                        .AddAgent($"{name}-stream", $"{name}-stream", async (string question, TaskContext context) =>
                            (await Create(context.Services, name).RunStreamingAsync(question).ToAgentResponseAsync()).Text);
                }
            });
            return builder.Build();
        }

        private static AIAgent Create(IServiceProvider services, string model) =>
            services.GetRequiredKeyedService<IChatClient>(model).AsAIAgent("You help.", tools: [AIFunctionFactory.Create(() => "Paid.", "refund")]);
    }
}
