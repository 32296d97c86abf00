using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

public sealed class AttachedFieldsTests
{
    private const string Call = """{"tool_calls":[{"index":0,"id":"abcdefghi","type":"function","function":{"name":"calculate","arguments":"{}"}}]}""";

    [Theory]
    [InlineData("reasoning_content", "\"Is 6 < 7? \\n\"", """{"reasoning_content":"Is 6 "}""", """{"reasoning_content":"< 7? \n"}""", """{"reasoning_content":null}""")]
    [InlineData("reasoning_content", "\"\"", """{"reasoning_content":""}""")]
    [InlineData("reasoning", "\"Hm.\"", """{"reasoning":"Hm."}""")]
    [InlineData("reasoning_opaque", "\"c2ln\"", """{"reasoning_opaque":"c2ln"}""")]
    [InlineData("content", "\"<think>Hm.</think>\\n\"", """{"content":"<think>Hm."}""", """{"content":"</think>\n"}""")]
    [InlineData(
        "content",
        """[{"type":"thinking","thinking":[{"type":"text","text":"Hm."}]}]""",
        """{"content":[{"type":"thinking","thinking":[{"type":"text","text":"Hm."}]}]}""")]
    [InlineData(
        "reasoning_details",
        """[{"type":"reasoning.text","text":"Let me see.","signature":"c2ln","index":0},{"type":"reasoning.encrypted","data":"ZW5j","index":0}]""",
        """{"reasoning_details":[{"type":"reasoning.text","text":"Let","signature":"","index":0}]}""",
        """{"reasoning_details":[{"type":"reasoning.text","text":" me see.","index":0}]}""",
        """{"reasoning_details":[{"type":"reasoning.text","signature":"c2ln","index":0}]}""",
        """{"reasoning_details":[{"type":"reasoning.encrypted","data":"ZW5j","index":0}]}""")]
    [InlineData(
        "thinking_blocks",
        """[{"type":"thinking","thinking":"One.","signature":"YQ"},{"type":"thinking","thinking":"Two.","signature":"Yg"}]""",
        """{"thinking_blocks":[{"type":"thinking","thinking":"One."}]}""",
        """{"thinking_blocks":[{"type":"thinking","thinking":"","signature":"YQ"}]}""",
        """{"thinking_blocks":[{"type":"thinking","thinking":"Two.","signature":"Yg"}]}""")]
    public async Task What_a_server_attaches_to_a_call_goes_back_under_the_same_name(string field, string expected, params string[] deltas)
    {
        var server = new FakeServer(_ => FakeServer.Events(Answers.Chat([.. deltas, Call])));
        var conversation = new Conversation();

        await conversation.ContinueAsync(server.CreateClient());
        await conversation.ContinueAsync(server.CreateClient());

        var sent = server.Requests[1]["messages"]![1]!.AsObject();
        Conversation.ShouldBeJson(sent[field], expected);
        sent.Select(one => one.Key).Except(["role", "content", "tool_calls", field]).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Gemini_gets_its_signature_back_with_the_call_that_had_it(bool isStreamed)
    {
        const string Signature = """{"google":{"thought_signature":"c2ln"}}""";
        const string Function = """{"name":"calculate","arguments":"{}"}""";
        const string Calls = $$"""{"tool_calls":[{"id":"a","function":{{Function}},"extra_content":{{Signature}}},{"id":"b","function":{{Function}}}]}""";
        var server = new FakeServer(_ => FakeServer.Reply(200, $$"""{"choices":[{"message":{{Calls}}}]}"""));
        using var client = server.CreateClient(ServerFamily.All["Gemini"].Endpoint);
        var conversation = new Conversation();

        await conversation.ContinueAsync(client, isStreamed);
        await conversation.ContinueAsync(client, isStreamed);

        var sent = server.Requests[1]["messages"]![1]!["tool_calls"]!;
        Conversation.ShouldBeJson(sent[0]!["extra_content"], Signature);
        sent[1]!["extra_content"].ShouldBeNull();
    }

    [Fact]
    public async Task Another_model_does_not_get_the_attachments()
    {
        var server = new FakeServer(_ => FakeServer.Events(Answers.Chat("""{"reasoning_content":"Hm."}""", Call)));
        var conversation = new Conversation();

        await conversation.ContinueAsync(server.CreateClient(model: "small"));
        await conversation.ContinueAsync(server.CreateClient(model: "large"));

        server.Requests[1].ToJsonString().ShouldNotContain("Hm.");
    }

    [Fact]
    public async Task A_server_that_refuses_its_own_thinking_gets_the_request_without_it()
    {
        var server = new FakeServer(request => request["messages"]!.AsArray().Any(message => message!["reasoning_content"] is not null)
            ? FakeServer.Refuse("property 'reasoning_content' is unsupported")
            : FakeServer.Events(Answers.Chat("""{"reasoning_content":"Hm."}""", Call)));
        using var client = server.CreateClient();
        var conversation = new Conversation();
        await conversation.ContinueAsync(client);

        for (var time = 0; time < 3; time++) (await conversation.ContinueAsync(client)).Calls().ShouldHaveSingleItem();

        server.Requests.Count.ShouldBe(5);
    }

    [Theory]
    [InlineData("chat-completions", true)]
    [InlineData("chat-completions", false)]
    [InlineData("responses", true)]
    public async Task Thinking_of_another_account_is_refused_once_and_later_thinking_goes_back(string protocol, bool isStreamed)
    {
        var account = "first-account";
        var server = new FakeServer(Answer) { Responses = Answer };
        var conversation = new Conversation();
        await conversation.ContinueAsync(server.CreateClient(protocol: protocol), isStreamed);
        account = "second-account";

        for (var time = 0; time < 3; time++) await conversation.ContinueAsync(server.CreateClient(protocol: protocol), isStreamed);

        server.Requests.Count.ShouldBe(5);
        server.Requests[^1].ToJsonString().ShouldContain(account);

        HttpResponseMessage Answer(JsonObject request)
        {
            var message = $$"""{"reasoning_opaque":"{{account}}",{{Call[1..]}}""";
            return request.ToJsonString().Contains("first-account") ? FakeServer.Refuse("The encrypted content could not be verified.")
                : protocol == "responses" ? FakeServer.Events(Answers.Responses(Answers.Reasoning.Replace("gAAA", account), Answers.Call("calculate")))
                : FakeServer.Reply(200, $$"""{"choices":[{"message":{{message}}}]}""");
        }
    }

    [Fact]
    public async Task Answers_of_earlier_versions_get_the_thinking_that_a_server_requires()
    {
        var server = new FakeServer(request => ThinkingOf(request).Contains("")
            ? FakeServer.Refuse("The `reasoning_content` in the thinking mode must be passed back to the API.")
            : FakeServer.Events(Answers.Chat("""{"content":"It is 42."}""")));
        var conversation = new Conversation();
        conversation.Messages.AddRange([
            new(ChatRole.Assistant, "Exactly?"),
            new(ChatRole.User, "Yes."),
            new(ChatRole.Assistant, [new TextReasoningContent("Hm."), new FunctionCallContent("1", "calculate", new Dictionary<string, object?>())]),
            new(ChatRole.Tool, [new FunctionResultContent("1", "42")]),
        ]);

        await conversation.ContinueAsync(server.CreateClient());

        ThinkingOf(server.Requests[^1]).ShouldBe([" ", "Hm."]);

        static IEnumerable<string> ThinkingOf(JsonObject request) =>
            request["messages"]!.AsArray().Where(message => $"{message!["role"]}" == "assistant").Select(message => $"{message!["reasoning_content"]}");
    }
}
