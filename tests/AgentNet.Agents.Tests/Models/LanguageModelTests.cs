using AgentNet.Agents;
using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Translation;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class LanguageModelTests
{
    [Fact]
    public async Task Any_endpoint_with_the_protocol_of_OpenAI_works()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var server = builder.Build();
        server.Urls.Add("http://127.0.0.1:0");
        server.MapPost("/v1/chat/completions", (ChatRequest request) =>
        {
            var message = new { role = "assistant", content = $"{request.Model} heard: {request.Messages[1].Content}" };
            return Results.Json(new { id = "1", model = request.Model, choices = new[] { new { index = 0, finish_reason = "stop", message } } });
        });
        await server.StartAsync();
        using var agents = new TestAgents(settings: [("Models:default:Endpoint", $"{server.Urls.Single()}/v1"), ("Models:default:Name", "small")]);

        var translation = await agents.Get<TranslatorAgent>().Translate(new TranslationRequest("Guten Tag", "English"), CancellationToken.None);

        translation.Text.ShouldBe("small heard: Guten Tag");
    }

    [Fact]
    public void Environment_variables_may_name_a_model_in_capitals()
    {
        using var agents = new TestAgents(settings: [("MODELS:DEFAULT:ENDPOINT", "http://localhost:11434/v1"), ("MODELS:DEFAULT:NAME", "small")]);

        agents.Capabilities.ShouldContain("translate");
        agents.Get<TranslatorAgent>();
    }

    [Fact]
    public void The_default_model_may_be_one_that_the_program_has_added_by_its_key()
    {
        var services = new ServiceCollection().AddKeyedSingleton<IChatClient>("default", new TextModel((_, text) => text));
        new AgentNetBuilder(services, new ConfigurationBuilder().Build(), new AgentCatalog()).AddReadyAgents();
        using var provider = services.BuildServiceProvider();

        provider.GetRequiredService<LanguageModel>();
    }

    [Fact]
    public void An_endpoint_without_the_name_of_a_model_is_refused() =>
        Should.Throw<AgentNetException>(() => new TestAgents(settings: ("Models:default:Endpoint", "http://localhost:11434/v1")))
            .Message.ShouldContain("Models:default:Name");

    private sealed record ChatRequest(string Model, ChatLine[] Messages);

    private sealed record ChatLine(string Role, string Content);
}
