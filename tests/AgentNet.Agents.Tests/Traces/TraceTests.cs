using System.Diagnostics;
using AgentNet.AI.Traces;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Traces;

public sealed class TraceTests(TraceNode node) : IClassFixture<TraceNode>
{
    [Theory]
    [InlineData("settings", "deepseek")]
    [InlineData("service", "ollama")]
    [InlineData("plain", "ollama")]
    [InlineData("below", "ollama")]
    [InlineData("above", "ollama")]
    [InlineData("above-settings", "openai")]
    [InlineData("unheard", "ollama")]
    [InlineData("agent", "ollama")]
    [InlineData("unheard-agent", "ollama")]
    [InlineData("team", "ollama")]
    public async Task Each_run_request_and_call_has_one_span_with_its_conversation_and_person(string agent, string provider)
    {
        node.Server.Answer(ModelServer.Call("look", new { text = "swordfish" }), ModelServer.Say("Done."));

        var spans = await node.TraceAsync(agent, "look swordfish", $"{agent}@t1");

        Read(spans, "gen_ai.operation.name").ShouldBe(["invoke_agent", "chat", "execute_tool", "chat"]);
        spans.Skip(1).ShouldAllBe(span => span.ParentSpanId == spans[0].SpanId);
        Read(spans, "gen_ai.conversation.id").ShouldAllBe(id => id.StartsWith($"{agent}@") && id.EndsWith(TestProfile.Name("t1")));
        Read(spans, "user.id").ShouldAllBe(id => id.EndsWith("ada"));
        spans[1].GetTagItem("gen_ai.provider.name").ShouldBe(provider);
        spans[1].GetTagItem("gen_ai.agent.name").ShouldBe("helper");
        Describe(spans).ShouldNotContain("swordfish");
    }

    [Fact]
    public async Task An_agent_in_a_method_has_spans_for_its_requests_and_calls() =>
        (await node.TraceAsync("method", "look swordfish")).Select(span => span.DisplayName).ShouldBe(["chat large", "execute_tool look", "chat large"]);

    [Theory]
    [InlineData("plain")]
    [InlineData("team")]
    public async Task A_call_that_fails_is_marked_without_its_message(string agent)
    {
        var spans = await node.TraceAsync(agent, "break swordfish");

        spans.Single(span => span.Status == ActivityStatusCode.Error).DisplayName.ShouldBe("execute_tool break");
        Describe(spans).ShouldNotContain("swordfish");
    }

    [Fact]
    public async Task An_agent_that_sleeps_for_a_person_has_not_failed() =>
        (await node.TraceAsync("plain", "ask")).Select(span => $"{span.DisplayName}: {span.Status}")
            .ShouldBe(["invoke_agent plain: Unset", "chat large: Unset", "execute_tool ask: Unset"]);

    [Fact]
    public async Task A_refusal_is_marked_without_the_message_of_the_server()
    {
        node.Server.Answer(ModelServer.Refuse(401));

        var spans = await node.TraceAsync("settings", "look swordfish");

        spans.Select(span => $"{span.DisplayName}: {span.Status} {span.StatusDescription}")
            .ShouldBe(["invoke_agent settings: Error ", "chat deepseek-chat: Error HTTP 401 refused"]);
        Describe(spans).ShouldNotContain("No good");
    }

    [Fact]
    public async Task Content_is_recorded_on_request_until_a_sealed_value_is_opened()
    {
        var configuration = node.Services.GetRequiredService<IConfiguration>();
        configuration["OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT"] = "true";
        try
        {
            var spans = await node.TraceAsync("pay", "4111-1111");

            spans.Count.ShouldBe(6);
            spans.Take(3).ShouldAllBe(span => Describe(new[] { span }).Contains("look before"));
            Describe(spans).ShouldNotContain("4111-1111");
        }
        finally
        {
            configuration["OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT"] = "false";
        }
    }

    [Theory]
    [InlineData("openai", "https://api.deepseek.com/v1", "any", "deepseek")]
    [InlineData("openai", "https://openrouter.ai/api/v1", "claude-sonnet-4-6", "openrouter")]
    [InlineData("anthropic", "https://api.deepseek.com/anthropic", "any", "deepseek")]
    [InlineData("openai", "http://proxy:4000/v1", "claude-sonnet-4-6", "anthropic")]
    [InlineData("openai", "http://proxy:4000/v1", "gpt-5.6", "openai")]
    [InlineData("openai", "http://gpu-1:11434/v1", "deepseek-r1:8b", "gpu-1")]
    [InlineData("openai", "http://gpu-1:11434/v1", "gpt-oss:20b", "gpu-1")]
    public void The_provider_is_the_one_that_serves_the_model(string client, string server, string model, string provider) =>
        ProviderNames.Of(new ChatClientMetadata(client, new Uri(server), model)).ShouldBe(provider);

    private static IEnumerable<string> Read(IEnumerable<Activity> spans, string tag) => spans.Select(span => $"{span.GetTagItem(tag)}");

    private static string Describe(IEnumerable<Activity> spans) =>
        string.Join('\n', spans.SelectMany(span => span.TagObjects.Select(tag => $"{tag.Value}").Append(span.StatusDescription)));
}
