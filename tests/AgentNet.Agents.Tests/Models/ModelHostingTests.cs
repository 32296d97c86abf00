using AgentNet.Agents;
using AgentNet.Models;
using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using Azure.Core;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class ModelHostingTests
{
    private const string Azure = "Endpoint=https://contoso.openai.azure.com/openai/v1/";
    private const string Scope = "TokenScope=https://ai.azure.com/.default";

    private readonly FakeServer _server =
        new(_ => throw new NotSupportedException()) { Responses = _ => FakeServer.Events(Answers.Responses(Answers.Message("Fine."))) };

    [Theory]
    [InlineData(60, 1)]
    [InlineData(1, 2)]
    public async Task A_token_of_Entra_ID_replaces_the_key_until_it_nearly_expires(int validMinutes, int lastToken)
    {
        using var services = Build(new ServiceCollection().AddSingleton<TokenCredential>(new FakeCredential(validMinutes)), Azure, "Name=large", Scope);

        for (var time = 0; time < 2; time++) await new Conversation().ContinueAsync(services.GetRequiredService<IChatClient>());

        _server.Authorizations.ShouldBe(["Bearer https://ai.azure.com/.default-1", $"Bearer https://ai.azure.com/.default-{lastToken}"]);
    }

    [Theory]
    [InlineData(Azure, "needs a credential")]
    [InlineData("Endpoint=http://localhost:11434/v1", "must begin with https")]
    public void A_scope_without_a_credential_or_without_TLS_stops_the_start(string endpoint, string reason) =>
        Should.Throw<AgentNetException>(() => Build(new ServiceCollection(), endpoint, "Name=large", Scope)).Message.ShouldContain(reason);

    [Theory]
    [InlineData(null)]
    [InlineData("default")]
    public void Settings_apply_to_the_programs_own_client_with_and_without_a_key(string? key)
    {
        using var services = Build(new ServiceCollection().AddKeyedSingleton<IChatClient>(key, (_, _) => new TextModel((_, text) => text)), "InputPrice=3");

        services.GetRequiredService<IChatClient>().GetService<ModelOptions>()!.InputPrice.ShouldBe(3);
        services.GetRequiredKeyedService<IChatClient>("default").ShouldBeSameAs(services.GetRequiredService<IChatClient>());
    }

    [Fact]
    public void Configured_models_are_services_without_any_configured_agent()
    {
        var collection = new ServiceCollection();
        var configuration = new ConfigurationBuilder().AddCommandLine([$"Models:default:{Azure}", "Models:default:Name=large"]).Build();

        new AgentNetBuilder(collection, configuration, new AgentCatalog()).AddConfiguredModels();

        using var services = collection.BuildServiceProvider();
        services.GetRequiredService<IChatClient>().GetService<ModelOptions>()!.Name.ShouldBe("large");
        services.GetRequiredKeyedService<IChatClient>("default").ShouldBeSameAs(services.GetRequiredService<IChatClient>());
    }

    private ServiceProvider Build(IServiceCollection services, params string[] settings)
    {
        var configuration = new ConfigurationBuilder().AddCommandLine([.. settings.Select(setting => $"Models:default:{setting}")]).Build();

        // Ready agents and configured agents both add the models.
        new AgentNetBuilder(services, configuration, new AgentCatalog()).AddModels(_server).AddModels(_server);
        return services.BuildServiceProvider();
    }

    private sealed class FakeCredential(int validMinutes) : TokenCredential
    {
        private int _issued;

        public override AccessToken GetToken(TokenRequestContext request, CancellationToken cancellationToken) =>
            new($"{request.Scopes.Single()}-{++_issued}", TimeProvider.System.GetUtcNow().AddMinutes(validMinutes));

        public override ValueTask<AccessToken> GetTokenAsync(TokenRequestContext request, CancellationToken cancellationToken) =>
            new(GetToken(request, cancellationToken));
    }
}
