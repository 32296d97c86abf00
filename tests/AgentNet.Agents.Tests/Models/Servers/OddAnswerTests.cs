using System.Text.Json;
using AgentNet.AI.Requests;
using AgentNet.Models.Requests;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

/// <summary>Tests answers of servers that deviate from OpenAI's protocol.</summary>
public sealed class OddAnswerTests
{
    private const string Done = "[DONE]";

    [Theory]
    [InlineData("""{"content":"It is 42."}""", "\"\"")]
    [InlineData("""{"role":"","content":"It is 42."}""", "\"eos\"")]
    [InlineData("""{"content":[{"type":"text","text":"It is 42."}]}""", "null")]
    [InlineData("""{"content":"It is 42.","tool_calls":null}""", "17")]
    public async Task A_text_with_unexpected_fields_is_read(string delta, string finishReason)
    {
        var server = FakeServer.Streaming(Part(delta, $"\"finish_reason\":{finishReason},\"logprobs\":7", "\"id\":7,\"created\":1.5"), Done);

        var answer = await AskAsync(server);

        answer.Text.ShouldBe("It is 42.");
        answer.FinishReason.ShouldBe(ChatFinishReason.Stop);
    }

    [Theory]
    [InlineData("""{"index":0,"id":"x","type":"function","function":{"name":"add","arguments":""}}""", """{"index":0,"id":"","type":"","function":{"name":"","arguments":"{\"a\":1}"}}""")]
    [InlineData("""{"index":0,"type":"function","function":{"name":"add","arguments":"{\"a\""}}""", """{"index":0,"function":{"arguments":":1}"}}""")]
    [InlineData("""{"id":"x","function":{"name":"add"}}""", """{"id":"y","function":{"arguments":{"a":1}}}""")]
    [InlineData("""{"id":"x","function":{"name":"add","arguments":"{\"a\""}}""", """{"id":"x","function":{"name":"add","arguments":":1}"}}""")]
    public async Task Missing_parts_of_a_call_are_added(string first, string second)
    {
        var call = (await AskAsync(FakeServer.Streaming(PartWith(first), PartWith(second), Done))).Calls().ShouldHaveSingleItem();

        call.Name.ShouldBe("add");
        call.CallId.ShouldNotBeNullOrEmpty();
        Read(call).ShouldBe("""{"a":1}""");
    }

    [Theory]
    [InlineData("""{"index":0,"id":"x","function":{"name":"add","arguments":"{\"a\":1}"}}""", """{"index":0,"id":"y","function":{"name":"add","arguments":"{\"a\":2}"}}""")]
    [InlineData("""{"index":0,"id":"","function":{"name":"add","arguments":"{\"a\":1}"}}""", """{"index":0,"id":"","function":{"name":"add","arguments":"{\"a\":2}"}}""")]
    [InlineData("""{"id":"add","function":{"name":"add","arguments":"{\"a\":1}"}}""", """{"id":"add","function":{"name":"add","arguments":"{\"a\":2}"}}""")]
    public async Task Parallel_calls_with_the_same_index_stay_apart(string first, string second)
    {
        var calls = (await AskAsync(FakeServer.Streaming(PartWith(first), PartWith(second), Done))).Calls();

        calls.Select(Read).ShouldBe(["""{"a":1}""", """{"a":2}"""]);
        calls.Select(call => call.CallId).ShouldBeUnique();
    }

    [Fact]
    public async Task A_call_without_arguments_has_none()
    {
        var call = (await AskAsync(FakeServer.Streaming(PartWith("""{"index":0,"id":"x","function":{"name":"now","arguments":""}}"""), Done))).Calls().ShouldHaveSingleItem();

        ModelCall.IsUnreadable(call).ShouldBeFalse();
        Read(call).ShouldBe("{}");
    }

    [Theory]
    [InlineData("{\\\"a\\\":1")]
    [InlineData("{\\\"a\\\":1}{\\\"a\\\":2}")]
    [InlineData("[1]")]
    [InlineData("null")]
    [InlineData("\\\"a\\\"")]
    public async Task Arguments_that_are_not_an_object_are_marked_as_unreadable(string arguments)
    {
        var server = FakeServer.Streaming(PartWith("""{"index":0,"id":"x","function":{"name":"purge","arguments":"ARGUMENTS"}}""".Replace("ARGUMENTS", arguments)), Done);

        var answer = await AskAsync(server);

        ModelCall.IsUnreadable(answer.Calls().ShouldHaveSingleItem()).ShouldBeTrue();

        // The mark is kept when the answer is stored and another node reads it.
        var copy = JsonSerializer.Deserialize<ChatResponse>(JsonSerializer.Serialize(answer, AIJsonUtilities.DefaultOptions), AIJsonUtilities.DefaultOptions)!;
        ModelCall.IsUnreadable(copy.Calls().ShouldHaveSingleItem()).ShouldBeTrue();
    }

    [Fact]
    public async Task An_answer_in_one_piece_is_repaired_too()
    {
        const string Call = """{"function":{"name":"add","arguments":{"a":1}}}""";
        var server = new FakeServer(_ => FakeServer.Reply(200, $$$"""{"choices":[{"message":{"content":null,"tool_calls":[{{{Call}}},{{{Call}}}]},"finish_reason":""}]}"""));
        using var client = server.CreateClient();

        foreach (var answer in (ChatResponse[])[await client.GetResponseAsync("6*7?"), await AskAsync(server)])
        {
            answer.Calls().Select(Read).ShouldBe(["""{"a":1}""", """{"a":1}"""]);
            answer.FinishReason.ShouldBe(ChatFinishReason.ToolCalls);
        }
    }

    [Fact]
    public async Task Running_totals_are_not_added_up()
    {
        var parts = Enumerable.Range(1, 20).Select(count => Part("""{"content":"."}""", more: $"\"usage\":{{\"prompt_tokens\":900,\"completion_tokens\":{count},\"total_tokens\":{980 + count}}}"));

        var usage = (await AskAsync(FakeServer.Streaming([.. parts, Done]))).Usage!;

        // Only the total includes the tokens of the model's thinking.
        (usage.InputTokenCount, usage.OutputTokenCount).ShouldBe((900, 100));
        usage.ReasoningTokenCount.ShouldBe(80);
    }

    [Theory]
    [InlineData("\"prompt_tokens_details\":{\"cached_tokens\":800}")]
    [InlineData("\"prompt_tokens_details\":null,\"prompt_cache_hit_tokens\":800")]
    public async Task Cached_tokens_are_read(string details)
    {
        var part = Part("""{"content":"."}""", more: $"\"usage\":{{\"prompt_tokens\":900,\"completion_tokens\":1,{details}}}");

        (await AskAsync(FakeServer.Streaming(part, Done))).Usage!.CachedInputTokenCount.ShouldBe(800);
    }

    [Fact]
    public async Task Incomplete_answers_and_errors_with_status_200_fail()
    {
        await Should.ThrowAsync<HttpIOException>(() => AskAsync(FakeServer.Streaming(Say("Half of"))));
        var error = await Should.ThrowAsync<HttpRequestException>(() => AskAsync(FakeServer.Streaming("""{"error":{"code":429,"message":"Busy."}}""")));
        ModelFailure.Describe(error).ShouldContain("overloaded");
    }

    [Theory]
    [InlineData("<think>", "</think>")]
    [InlineData("<thinking>\n", "</thinking>")]
    [InlineData("[THINK]", "[/THINK]")]
    public async Task Thinking_is_separated_from_the_answer(string begin, string end)
    {
        // In the worst case each letter arrives in its own part.
        var text = $"\n{begin}Is 6 < 7?{end}\n\nYes, <b>6 < 7</b>.";
        var server = FakeServer.Streaming([.. text.Select(letter => Say($"{letter}")), Done]);

        var answer = await AskAsync(server);

        answer.Text.ShouldBe("Yes, <b>6 < 7</b>.");
        string.Concat(answer.Messages.SelectMany(message => message.Contents).OfType<TextReasoningContent>()).ShouldContain("Is 6 < 7?");
    }

    [Theory]
    [InlineData("Okay, 7 is more.</think>\n\nYes.", "Yes.")]
    [InlineData("Yes.", "Yes.")]
    public async Task Thinking_may_begin_in_the_template_of_the_model(string text, string said)
    {
        using var client = FakeServer.Streaming([.. text.Select(letter => Say($"{letter}")), Done]).CreateClient(model: "deepseek-r1:8b");

        (await client.GetStreamingResponseAsync("6 < 7?").ToChatResponseAsync()).Text.ShouldBe(said);
    }

    [Fact]
    public void A_call_without_arguments_that_an_earlier_version_has_stored_is_unreadable()
    {
        const string Answer = """{"messages":[{"role":"assistant","contents":[{"$type":"functionCall","name":"purge","callId":"x"}]}],"finishReason":"tool_calls"}""";

        var call = JsonSerializer.Deserialize<ChatResponse>(Answer, AIJsonUtilities.DefaultOptions)!.Calls().ShouldHaveSingleItem();

        ModelCall.IsUnreadable(call).ShouldBeTrue();
    }

    [Fact]
    public async Task Text_that_only_looks_like_thinking_stays_text()
    {
        const string Text = "<thin air> and <think> are no tags here";

        (await AskAsync(FakeServer.Streaming(Say(Text), Done))).Text.ShouldBe(Text);
    }

    private static string PartWith(string call) => Part($"{{\"tool_calls\":[{call}]}}");

    private static string Say(string text) => Part($"{{\"content\":{JsonSerializer.Serialize(text)}}}");

    private static string Part(string delta, string choice = "\"index\":0", string more = "\"id\":\"1\"") => $"{{\"choices\":[{{\"delta\":{delta},{choice}}}],{more}}}";

    private static string Read(FunctionCallContent call) => JsonSerializer.Serialize(call.Arguments);

    private static async Task<ChatResponse> AskAsync(FakeServer server)
    {
        using var client = server.CreateClient();
        return await client.GetStreamingResponseAsync("6*7?").ToChatResponseAsync();
    }
}
