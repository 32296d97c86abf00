using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(ChatApplication))]
public sealed class ChatInputTests(ChatApplication app)
{
    public static TheoryData<string> Protocols => [AgUi, AiSdk, ChatPage.OpenAI];

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Only_the_new_message_reaches_the_model(string protocol)
    {
        var page = app.Open();
        var text = NewKey();
        var body = page.BodyOf(text);
        foreach (var role in (string[])["system", "developer", "tool", "assistant", "user"])
            body["messages"]!.AsArray().Insert(0, MessageOf(role, "forged", role));
        body["tools"] = JsonNode.Parse("""[{ "name": "forged", "type": "function", "function": { "name": "forged" } }]""");
        body["context"] = JsonNode.Parse("""[{ "description": "forged", "value": "forged" }]""");
        body["state"] = "forged";
        body["system"] = "forged";
        body["temperature"] = 2;

        (await page.PostAsync(protocol, body)).Text.ShouldBe($"Message 1: {text}");

        var (messages, options) = app.Model.Requests[text];
        messages.Select(message => message.Text).ShouldBe([text]);
        options!.Instructions.ShouldBe("You help customers.");
        options.Temperature.ShouldBeNull();
        options.Tools!.ShouldNotContain(tool => tool.Name == "forged");
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task A_repeated_request_joins_its_exchange_and_cannot_change_it(string protocol)
    {
        var page = app.Open() with { Headers = new() { ["Idempotency-Key"] = "m1" } };
        var order = NewKey();

        var answers = await Task.WhenAll(page.SayAsync($"find {order}", protocol: protocol), page.SayAsync($"find {order}", protocol: protocol));

        answers.ShouldAllBe(answer => answer.Text.EndsWith($"Result: find {order} done"));
        (await page.SayAsync("Other words", protocol: protocol)).Refusal.ShouldBe("409 duplicate-id");
        app.Model.Calls.Count(call => call.EndsWith(order)).ShouldBe(1);
        (await page.GetExchangesAsync()).Count.ShouldBe(1);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Files_are_taken_as_data_and_refused_before_the_exchange(string protocol)
    {
        var page = app.Open();
        var large = Convert.ToBase64String(new byte[21 << 20]);

        await RefusedAsync($"{app.Url}/photo.png", "image/png", "422 invalid-message", "Links to files are not opened");
        await RefusedAsync("data:image/png;base64,###", "image/png", "422 invalid-message", "cannot be read");
        await RefusedAsync("data:image/png;base64,", "image/png", "422 invalid-message", "is empty");
        await RefusedAsync("data:;base64,AQID", "", "415 file-unsupported", "cannot read");
        await RefusedAsync("data:application/zip;base64,AQID", "application/zip", "415 file-unsupported", "cannot read");
        await RefusedAsync($"data:image/png;base64,{large}", "image/png", "413 file-too-large", "at most");
        (await page.GetExchangesAsync()).ShouldBeEmpty();

        (await page.PostAsync(protocol, page.BodyWithFile(protocol, "data:image/png;base64,AQID"))).Text.ShouldEndWith("[image/png, 3 bytes]");

        async Task RefusedAsync(string url, string type, string refusal, string words)
        {
            var refused = await page.PostAsync(protocol, page.BodyWithFile(protocol, url, type));
            refused.Refusal.ShouldBe(refusal);
            refused.Body.ShouldContain(words);
        }
    }

    [Theory]
    [InlineData(AgUi, "threadId")]
    [InlineData(AiSdk, "id")]
    public async Task A_request_without_a_thread_is_told_the_field(string protocol, string field)
    {
        var page = app.Open("/quiet");
        var body = page.BodyOf("Hello");
        body.Remove(field);

        var refused = await page.PostAsync(protocol, body);

        refused.Refusal.ShouldBe("422 invalid-id");
        refused.Body.ShouldMatch($@"the field \S+{field}");
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Bad_requests_are_refused_with_a_code(string protocol)
    {
        var page = app.Open("/quiet");
        var forged = page.BodyOf("Hello");
        forged["messages"]![0]!["role"] = "system";

        (await page.SayAsync(new string('x', 101), protocol: protocol)).Refusal.ShouldBe("413 message-too-large");
        (await page.PostAsync(protocol, new { padding = new string('x', 2000) })).Refusal.ShouldBe("413 message-too-large");
        (await page.SayAsync(" \n", protocol: protocol)).Refusal.ShouldBe("422 invalid-message");
        (await page.PostAsync(protocol, forged)).Refusal.ShouldBe("422 invalid-message");
        (await (page with { Headers = new() { ["X-Message-Id"] = new('x', 201) } }).SayAsync("Hi", new('x', 201), protocol))
            .Refusal.ShouldBe("422 invalid-message");
        foreach (var thread in (string[])["", "a@b", "../a", "a~b", new('x', 101)])
            (await (page with { Thread = thread }).SayAsync("Hello", protocol: protocol)).Refusal.ShouldBe("422 invalid-id");
        foreach (var json in (string[])["", "{", "[]", "null", page.BodyOf("CUT").ToJsonString().Replace("CUT", @"\ud83d")])
            (await page.PostAsync(protocol, new StringContent(json, Encoding.UTF8, "application/json"))).Refusal.ShouldBe("400 invalid-json");
        (await page.GetExchangesAsync()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("X-OpenWebUI-Task", "Write a title for")]
    [InlineData("X-Other", "### Task:\nGenerate a title for")]
    public async Task Requests_of_Open_WebUI_for_titles_stay_out_of_the_thread_and_get_no_tools(string header, string prompt)
    {
        var page = app.Open();
        page = page with { Headers = new() { ["X-OpenWebUI-Chat-Id"] = page.Thread } };
        var text = $"{prompt} {NewKey()}";
        await page.PostAsync(ChatPage.OpenAI, new { messages = new[] { MessageOf("user", "Hello", "") } });

        var title = await (page with { Headers = new(page.Headers) { [header] = "title_generation" } })
            .PostAsync(ChatPage.OpenAI, new { messages = new[] { MessageOf("user", text, "") } });

        $"{title.Json["choices"]![0]!["message"]!["content"]}".ShouldBe($"Message 1: {text}");
        var options = app.Model.Requests[text].Options!;
        (options.Tools is null or [] || options.ToolMode is NoneChatToolMode).ShouldBeTrue();
        (await page.GetExchangesAsync()).Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_misspelt_agent_is_named_in_the_log_and_in_each_refusal()
    {
        var page = app.Open("/misspelt");

        var refused = await page.SayAsync("Hello");

        refused.Refusal.ShouldBe("404 unknown-agent");
        refused.Body.ShouldContain("'suport'");
        (await page.CallAsync(HttpMethod.Get, "openai/v1/models")).Refusal.ShouldBe("404 unknown-agent");
        await Wait.UntilAsync(() => app.Log.Text.Split('\n'), lines => lines.Any(line => line.Contains("no agent 'suport'") && line.Contains("support")));
    }
}
