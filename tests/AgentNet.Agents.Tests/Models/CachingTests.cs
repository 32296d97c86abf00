using System.Text.Json.Nodes;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Models.Servers;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Conversations;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using AgentNet.Tasks.Costs;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using UglyToad.PdfPig.Content;
using UglyToad.PdfPig.Core;
using UglyToad.PdfPig.Fonts.Standard14Fonts;
using UglyToad.PdfPig.Writer;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>What the servers of providers get, so that they can cache it, and what their counts cost.</summary>
public sealed class CachingTests : IAsyncLifetime
{
    private const string Mark = ""","cache_control":{"type":"ephemeral"}""";

    // A node remembers what its servers refuse.
    private readonly CachingNode _node = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData("gpt", true)]
    [InlineData("kimi", true)]
    [InlineData("claude", true)]
    [InlineData("own", false)]
    [InlineData("team", true)]
    public async Task In_50_turns_each_request_extends_the_one_before_unless_it_had_to_be_shortened(string agent, bool usesLog)
    {
        _node.Settings["AgentNet:CompactConversations"] = $"{usesLog}";
        await _node.InitializeAsync();
        List<string> prompts = [];
        for (var turn = 1; turn <= 50; turn++)
        {
            if (turn == 40) await _node.RestartAsync();
            await TakeTurnAsync(agent, turn, prompts);
        }

        var breaks = prompts.Skip(1).Select((after, index) => (Before: prompts[index], After: after))
            .Where(pair => !pair.After.StartsWith(pair.Before, StringComparison.Ordinal)).ToList();
        foreach (var (before, after) in breaks.Where(pair => pair.After.Length > 0.9 * pair.Before.Length)) after.ShouldStartWith(before);
        (prompts.Count, breaks.Count).ShouldBe((100, 2));
    }

    [Fact]
    public async Task Anthropic_gets_marks_after_the_instructions_and_the_last_two_requests()
    {
        await _node.InitializeAsync();
        _node.Servers["claude"].Answer(Say("claude", "Fine."));
        for (var turn = 1; turn <= 3; turn++) await _node.Tasks.WaitAsync(await _node.SendAsync("claude", "marks", $"Question {turn}"));

        var body = _node.Servers["claude"].LastBody;
        body["system"]!.AsArray().Concat(body["messages"]!.AsArray().SelectMany(message => message!["content"]!.AsArray()))
            .Where(block => block!["cache_control"] is not null).Select(block => $"{block!["text"]}").ShouldBe(["You help.", "Question 2", "Question 3"]);
    }

    [Theory]
    [InlineData("gpt", "prompt_cache_key")]
    [InlineData("claude", "cache_control")]
    public async Task A_server_that_refuses_the_field_is_asked_without_it_from_then_on(string agent, string field)
    {
        await _node.InitializeAsync();
        var server = _node.Servers[agent];
        var refusal = $$$"""{"type":"error","error":{"type":"invalid_request_error","message":"Unknown parameter: {{{field}}}"}}""";
        server.Answer(http => (server.LastBody.ToJsonString().Contains(field) ? ModelServer.Reply(400, refusal) : Say(agent, "Fine."))(http));

        for (var turn = 1; turn <= 2; turn++) (await _node.Tasks.WaitAsync(await _node.SendAsync(agent, "refusing", "Hi"))).Problem.ShouldBeNull();

        server.RequestCount.ShouldBe(3);
    }

    [Theory]
    [InlineData("claude", null, "cache_control", false)]
    [InlineData("claude", "true", "cache_control", true)]
    [InlineData("gpt", null, "prompt_cache_key", true)]
    public async Task With_the_first_defaults_only_marks_that_cost_money_need_the_setting(
        string agent, string? setting, string field, bool isSent)
    {
        _node.Settings["AgentNet:Defaults"] = "0.2";
        _node.Settings[$"Models:{agent}:PromptCaching"] = setting;
        await _node.InitializeAsync();
        _node.Servers[agent].Answer(Say(agent, "Fine."));

        await _node.Tasks.WaitAsync(await _node.SendAsync(agent, "first", "Hi"));

        _node.Servers[agent].LastBody.ToJsonString().Contains(field).ShouldBe(isSent);
    }

    [Theory]
    [InlineData("0.3", null, false)]
    [InlineData("0.3", "true", true)]
    [InlineData("0.4", null, true)]
    public async Task Marks_through_a_gateway_need_the_defaults_or_the_setting(string defaults, string? setting, bool isSent)
    {
        _node.Settings["AgentNet:Defaults"] = defaults;
        _node.Settings["Models:kimi:Name"] = "anthropic/claude-large";
        _node.Settings["Models:kimi:PromptCaching"] = setting;
        await _node.InitializeAsync();

        (await _node.Tasks.WaitAsync(await _node.SendAsync("kimi", "gateway", "Hi"))).Problem.ShouldBeNull();

        _node.Servers["kimi"].LastBody.ToJsonString().Contains("cache_control").ShouldBe(isSent);
    }

    [Fact]
    public async Task Anthropics_own_counts_of_searches_and_thinking_apply()
    {
        _node.Settings["Models:claude:WebSearchPrice"] = "1";
        await _node.InitializeAsync();
        const string counts = """
            "output_tokens":300,"output_tokens_details":{"thinking_tokens":200},"server_tool_use":{"web_search_requests":2,"web_fetch_requests":1}
            """;
        _node.Servers["claude"].Answer(ModelServer.Reply(200, Answers.AnthropicText("Fine.").Replace("\"output_tokens\":300", counts)));

        var id = await _node.SendAsync("claude", "searching", "Hi");
        await _node.Tasks.WaitAsync(id);

        var used = (await _node.Tasks.GetAsync(id)).Usage;
        (used.ReasoningTokens, Math.Round(used.Cost, 4)).ShouldBe((200, 2.0003));
    }

    [Fact]
    public async Task The_setting_turns_the_marks_off()
    {
        _node.Settings["Models:claude:PromptCaching"] = "false";
        await _node.InitializeAsync();
        _node.Servers["claude"].Answer(Say("claude", "Fine."));

        await _node.Tasks.WaitAsync(await _node.SendAsync("claude", "off", "Hi"));

        _node.Servers["claude"].LastBody.ToJsonString().ShouldNotContain("cache_control");
    }

    [Theory]
    [InlineData("https://api.openai.com/v1", true)]
    [InlineData("https://api.mistral.ai/v1", false)]
    public async Task On_chat_completions_only_OpenAI_gets_a_key_and_it_names_no_person(string endpoint, bool hasKey)
    {
        var server = new FakeServer(_ => FakeServer.Events(Answers.Chat("""{"content":"Hi"}""")));
        using var client = new PromptCache(server.CreateClient(endpoint, protocol: "chat-completions"), "support@alice");

        await client.GetStreamingResponseAsync("Hi").ToChatResponseAsync();

        $"{server.Requests.Single()["prompt_cache_key"]}".ShouldMatch(hasKey ? @"^agentnet-\d{1,3}$" : "^$");
    }

    [Fact]
    public async Task The_key_does_not_change_the_protocol()
    {
        var server = new FakeServer(_ => FakeServer.Refuse("Unused.")) { Responses = _ => FakeServer.Events(Answers.Responses(Answers.Message("Hi"))) };
        using var client = new PromptCache(server.CreateClient("https://api.openai.com/v1"), "support@alice");

        (await client.GetStreamingResponseAsync("Hi").ToChatResponseAsync()).Text.ShouldBe("Hi");

        server.Requests.Single()["prompt_cache_key"].ShouldNotBeNull();
    }

    [Theory]
    [InlineData("claude", "\"input_tokens\":100,", "\"input_tokens\":0,\"cache_creation_input_tokens\":100000,", 0.375)]
    [InlineData("gpt", "\"cached_tokens\":0", "\"cached_tokens\":0,\"cache_write_tokens\":100", 0.0006)]
    public async Task Writing_to_the_cache_has_a_price(string agent, string usual, string written, double cost)
    {
        await _node.InitializeAsync();
        var answer = agent == "gpt" ? Answers.Responses(Answers.Message("Fine.")) : Answers.AnthropicText("Fine.");
        _node.Servers[agent].Answer(ModelServer.Reply(200, answer.Replace(usual, written)));

        var id = await _node.SendAsync(agent, "written", "Hi");
        await _node.Tasks.WaitAsync(id);

        (await _node.Tasks.GetAsync(id)).Usage.Cost.ShouldBe(cost, 1e-9);
    }

    [Fact]
    public async Task A_stopped_answer_counts_the_input_that_Anthropic_has_announced()
    {
        var answer = Answers.AnthropicText("Half").Replace("\"input_tokens\":100,", "\"input_tokens\":100000,\"cache_read_input_tokens\":50000,");

        var used = await StopAsync("claude", answer[..answer.IndexOf("event: message_delta")]);

        (used.InputTokens, used.CachedTokens).ShouldBe((150_000, 50_000));
    }

    [Fact]
    public async Task A_stopped_answer_counts_the_pages_and_the_text_of_a_document()
    {
        using var pdf = new PdfDocumentBuilder();
        var font = pdf.AddStandard14Font(Standard14Font.Helvetica);
        for (var page = 0; page < 100; page++) pdf.AddPage(PageSize.A4).AddText(new string('w', 3000), 12, new PdfPoint(50, 700), font);
        var answer = Answers.ResponsesEndingWith("", Answers.Message("Half"));

        var used = await StopAsync("gpt", answer, new DataContent(pdf.Build(), "application/pdf"));

        used.InputTokens.ShouldBeInRange(150_000, 151_000);
    }

    private static Func<HttpContext, Task> Say(string agent, string text) => agent is not ("gpt" or "claude")
        ? ModelServer.Say(text)
        : ModelServer.Reply(200, agent == "gpt" ? Answers.Responses(Answers.Message(text)) : Answers.AnthropicText(text));

    private static Func<HttpContext, Task> Call(string agent, string function, int turn)
    {
        var (id, arguments) = ($"call_{turn}", $$"""{\"order\": {{turn}}}""");
        return ModelServer.Reply(200, agent switch
        {
            "gpt" => Answers.Responses(Answers.Reasoning, Answers.Call(function, arguments.Replace("\\", "")).Replace("call_1", id)),
            "claude" => Answers.Anthropic(
                "tool_use",
                [
                    $$$"""{"type":"tool_use","id":"{{{id}}}","name":"{{{function}}}","input":{}}""",
                    $$"""{"type":"input_json_delta","partial_json":"{{arguments}}"}""",
                ]),
            _ => Answers.Chat(
                $$$"""{"tool_calls":[{"index":0,"id":"{{{id}}}","type":"function","function":{"name":"{{{function}}}","arguments":"{{{arguments}}}"}}]}"""),
        });
    }

    /// <summary>Returns a request in the order in which providers read it, without the marks, which move on.</summary>
    private static string PromptOf(JsonNode body) => string.Concat(
        new[] { body["prompt_cache_key"], body["tools"], body["system"], body["instructions"] }.Concat((body["messages"] ?? body["input"])!.AsArray())
            .Select(part => part?.ToJsonString().Replace(Mark, "")));

    private async Task TakeTurnAsync(string agent, int turn, List<string> prompts)
    {
        var function = turn == 7 ? "refund" : turn % 2 == 0 ? "find" : "describe";
        _node.Servers[agent].Answer(Record(Call(agent, function, turn)), Record(Say(agent, $"Answer {turn}.")));
        var id = await _node.SendAsync(agent, "long", $"Question {turn} {new string('q', 200)}", turn == 3 ? [ConversationNode.Picture()] : []);
        if (function == "refund")
        {
            var inbox = _node.Services.GetRequiredService<InboxClient>();
            await inbox.AnswerAsync((await Wait.UntilAsync(() => inbox.GetAsync(id), questions => questions.Count == 1)).Single().Id, "yes");
        }

        (await _node.Tasks.WaitAsync(id)).Problem.ShouldBeNull();

        Func<HttpContext, Task> Record(Func<HttpContext, Task> answer) => http =>
        {
            prompts.Add(PromptOf(_node.Servers[agent].LastBody));
            return answer(http);
        };
    }

    /// <summary>Stops an answer after its beginning, and returns what is counted.</summary>
    private async Task<CostSums> StopAsync(string agent, string beginning, params AIContent[] files)
    {
        await _node.InitializeAsync();
        _node.Servers[agent].Answer(async http =>
        {
            await ModelServer.Reply(200, beginning)(http);
            await ModelServer.Hang(http);
        });
        var id = await _node.SendAsync(agent, "stopped", "Hi", files);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await foreach (var update in _node.Services.GetRequiredService<ExchangeClient>().FollowAsync(id, limit.Token))
            if (update is ExchangeUpdate.TextAdded) break;

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });

        var today = DateOnly.FromDateTime(DateTime.UtcNow);
        var query = new CostQuery(CostQuery.ByModel, today.AddDays(-1), today.AddDays(1));
        return (await Wait.UntilAsync(() => _node.Services.GetRequiredService<CostStore>().ReadAsync(query), report => report.Total.Requests > 0)).Total;
    }
}
