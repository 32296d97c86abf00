using AgentNet.ReadyAgents.Tests.Models.Servers;
using Anthropic;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>A model of the settings with chat completions, whose fallback is Anthropic's own client.</summary>
public sealed class FallbackTests : IAsyncLifetime
{
    private readonly ModelServer _claude = new("messages");
    private readonly ModelNode _node;

    public FallbackTests() => _node = new ModelNode
    {
        Configure = builder =>
        {
            var anthropic = new AnthropicClient { BaseUrl = _claude.Url[..^"/v1".Length], ApiKey = ModelNode.Key, MaxRetries = 0 };
            builder.Services.AddKeyedSingleton("claude", anthropic.AsIChatClient("large", defaultMaxOutputTokens: 16_000));
            builder.Configuration["Models:claude:OutputPrice"] = "20";
            builder.Configuration["Models:claude:PromptCaching"] = "true";
            builder.Configuration["Models:default:Fallback"] = "claude";
        },
    };

    public Task InitializeAsync() => _node.InitializeAsync();

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await _claude.DisposeAsync();
    }

    [Theory]
    [InlineData(429)]
    [InlineData(503)]
    public async Task Another_provider_continues_after_a_call_and_answers_until_the_Retry_After_is_over(int status)
    {
        var call = """{"tool_calls":[{"id":"functions.look-up:0","function":{"name":"look-up","arguments":"{\"input\":\"Dune\"}"}}]}""";
        _node.Model.Answer(ModelServer.Reply(200, Answers.Chat("""{"reasoning_content":"Hm."}""", call)), ModelServer.Refuse(status, retryAfter: 300));
        _claude.Answer(ModelServer.Reply(200, Answers.AnthropicText("Fine.")));

        (await _node.AskAsync("Dune?", "writer@ada")).ShouldBe("Fine.");

        $"{_claude.LastBody["model"]}".ShouldBe("large");
        _claude.LastBody["messages"]!.ToJsonString().ShouldSatisfyAllConditions(
            messages => messages.ShouldContain("\"tool_use_id\":\"call_"),
            messages => messages.ShouldContain("cache_control"),
            messages => messages.ShouldNotContain("functions."),
            messages => messages.ShouldNotContain("thinking"));
        (await _node.AskAsync("And now?")).ShouldBe("Fine.");
        (_node.Model.RequestCount, _claude.RequestCount, _node.Lookups).ShouldBe((2, 2, 1));
    }
}
