using AgentNet.Models;
using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

[Trait("Suite", "Smoke")]
public sealed class ProviderSettingsTests
{
    [Fact]
    public async Task Agents_of_the_settings_reach_Claude_and_Gemini_without_code()
    {
        await using var claude = new ModelServer("messages");
        await using var gemini = new ModelServer("models/small:streamGenerateContent");
        claude.Answer(ModelServer.Reply(200, Answers.AnthropicText("From Claude.")));
        gemini.Answer(ModelServer.Reply(
            200, """data: {"candidates":[{"content":{"role":"model","parts":[{"text":"From Gemini."}]},"finishReason":"STOP"}]}""" + "\n\n"));
        var node = new ModelNode
        {
            Configure = builder =>
            {
                foreach (var (name, server) in new[] { ("anthropic", claude), ("gemini", gemini) })
                {
                    builder.Configuration.AddCommandLine(
                    [
                        $"Models:{name}:Protocol={name}", $"Models:{name}:Endpoint={server.Url}", $"Models:{name}:Name=small",
                        $"Models:{name}:ApiKeyVariable=AGENTNET_TEST_KEY", $"Models:{name}:ExtraFields:metadata:team=7", $"Agents:{name}:Model={name}",
                    ]);
                }

                builder.Configuration["Models:own:Headers:X-Team"] = "t0ps3cret";
                builder.Services.AddKeyedSingleton<IChatClient>("own", new TextModel((_, text) => text));
            },
        };
        await node.InitializeAsync();
        try
        {
            (await node.AskAsync("Hello", "anthropic@ada")).ShouldBe("From Claude.");
            (await node.AskAsync("Hello", "gemini@ada")).ShouldBe("From Gemini.");

            $"{claude.LastBody["max_tokens"]} {claude.LastBody["metadata"]!.ToJsonString()}".ShouldBe("""16000 {"team":7}""");
            node.Log.Text.Split('\n').Where(line => line.Contains("Headers of")).ShouldHaveSingleItem().ShouldContain("Models:own have no effect");
            node.Log.Text.ShouldNotContain("t0ps3cret");
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(null, 5000)]
    [InlineData(9000, 5000)]
    [InlineData(300, 300)]
    public async Task An_extra_field_never_raises_the_limit_of_a_budget(int? granted, int sent)
    {
        var server = FakeServer.Streaming("""{"choices":[{"index":0,"delta":{"content":"Fine."},"finish_reason":"stop"}]}""");
        var model = new ModelOptions { Endpoint = new Uri("http://127.0.0.1:1/v1"), Name = "small", ExtraFields = { ["max_completion_tokens"] = "5000" } };

        await ModelHosting.CreateClient("test", model, server).GetStreamingResponseAsync("Hello", new() { MaxOutputTokens = granted }).ToChatResponseAsync();

        server.Requests.Single().Where(field => field.Key.StartsWith("max_")).Select(field => (int)field.Value!).ShouldBe([sent]);
    }

    [Theory]
    [InlineData("anthropic", "api.anthropic.com")]
    [InlineData("gemini", "generativelanguage.googleapis.com")]
    public void The_address_of_a_provider_is_known(string protocol, string host) => new ModelOptions { Protocol = protocol }.Endpoint!.Host.ShouldBe(host);
}
