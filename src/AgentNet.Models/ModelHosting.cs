using System.ClientModel;
using System.ClientModel.Primitives;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using AgentNet.Telemetry;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OpenAI;

namespace AgentNet.Models;

/// <summary>Registers each model of the configuration as a chat client under its name, or applies its settings to the program's own client.</summary>
internal static class ModelHosting
{
    /// <param name="network">Sends the requests; by default over the network.</param>
    public static AgentNetBuilder AddModels(this AgentNetBuilder net, HttpMessageHandler? network = null)
    {
        var models = ReadModels(net.Configuration);
        var wraps = AgentNetOptions.Read(net.Configuration).WrapChatClients;
        for (var index = 0; wraps && index < net.Services.Count; index++)
        {
            var service = net.Services[index];
            var serviceKey = service.ServiceKey ?? ModelOptions.Default;
            if (service.ServiceType == typeof(IChatClient) && serviceKey is string name && models.TryGetValue(name, out var options))
                ModelStepHosting.Wrap(net.Services, index, (client, _, ownsClient) => Configure(client, options, ownsClient));
        }

        // The default model is registered with and without a key, whichever of the two the program has added.
        if (net.Services.Any(service => service.ServiceType == typeof(IChatClient) && !service.IsKeyedService))
            net.Services.TryAddKeyedSingleton(ModelOptions.Default, (services, _) => services.GetRequiredService<IChatClient>());
        foreach (var (name, options) in models.Where(model => net.FindModel(model.Key) is null))
        {
            // Such an entry only gives prices to a client that is not among the services.
            var price = ModelPrices.Read(net.Configuration.GetSection($"{ModelOptions.Section}:{name}"));
            if (options.Endpoint is null && price is { IsSet: true, Name: not "" }) continue;

            if (options.TokenScope == "") net.Services.AddKeyedSingleton(name, CreateClient(name, options, network));
            else net.AddModelWithTokens(name, options, network);
        }

        if (net.FindModel(ModelOptions.Default) is { } key) net.Services.TryAddSingleton(services => services.GetRequiredKeyedService<IChatClient>(key));
        return net;
    }

    /// <summary>Returns the key under which a model is registered. Case does not matter, since names may come from environment variables.</summary>
    public static string? FindModel(this AgentNetBuilder net, string name) => net.Services
        .Where(service => service.ServiceType == typeof(IChatClient))
        .Select(service => service.ServiceKey as string)
        .FirstOrDefault(key => name.Equals(key, StringComparison.OrdinalIgnoreCase));

    public static Dictionary<string, ModelOptions> ReadModels(IConfiguration configuration)
    {
        var models = AgentNetOptions.ReadEach<ModelOptions>(configuration, ModelOptions.Section);
        foreach (var (name, model) in models)
            model.SetsPromptCaching = configuration[$"{ModelOptions.Section}:{name}:{nameof(model.PromptCaching)}"] is not null;
        return models;
    }

    /// <param name="network">Sends the requests; by default over the network.</param>
    /// <param name="tokens">The source of tokens, if the model has a TokenScope.</param>
    public static IChatClient CreateClient(string name, ModelOptions options, HttpMessageHandler? network = null, AuthenticationTokenProvider? tokens = null)
    {
        Validate(name, options);

        // Local servers ask for no key, but the library insists on one.
        var key = Environment.GetEnvironmentVariable(options.ApiKeyVariable)?.Trim() is { Length: > 0 } known ? known : "none";
        network ??= new SocketsHttpHandler { AllowAutoRedirect = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) };
        var http = new HttpClient(new ServerHandler(ServerDialect.Of(options.Endpoint!), network)) { Timeout = Timeout.InfiniteTimeSpan };
        var settings = new OpenAIClientOptions
        {
            Endpoint = options.Endpoint,
            NetworkTimeout = options.Timeout,
            RetryPolicy = new RetryAnswered(),
            Transport = new HttpClientPipelineTransport(http),
        };
#pragma warning disable OPENAI001 // The constructor with a policy is marked as experimental.
        var server = tokens is null
            ? new OpenAIClient(new ApiKeyCredential(key), settings)
            : new OpenAIClient(new BearerTokenPolicy(tokens, options.TokenScope), settings);
#pragma warning restore OPENAI001
        var client = AnswerReader.Over(new OpenAIModel(server, options))
            .AsBuilder().UseOpenTelemetry(sourceName: AgentNetMetrics.Name).Build();
        return new ConfiguredModel(client, options, new ContextWindow(options, tokens is null ? network : null, key));
    }

    private static void Validate(string name, ModelOptions options)
    {
        if (options.Endpoint is not { IsAbsoluteUri: true, Scheme: "http" or "https" } || options.Name == "")
        {
            throw new AgentNetException(
                "invalid-setting", $"A model needs Models:{name}:Endpoint, such as http://localhost:11434/v1, with its scheme, and Models:{name}:Name.");
        }

        if (options.TokenScope != "" && options.Endpoint.Scheme != "https")
            throw new AgentNetException("invalid-setting", $"Models:{name}:Endpoint must begin with https://, since Models:{name}:TokenScope sends a token to it.");
    }

    /// <summary>Azure's TokenCredential derives from a type of System.ClientModel, so this package needs no library of Azure.</summary>
    private static void AddModelWithTokens(this AgentNetBuilder net, string name, ModelOptions options, HttpMessageHandler? network)
    {
        Validate(name, options);
        var credentials = net.Services.Where(service => service.ServiceType.IsAssignableTo(typeof(AuthenticationTokenProvider))).ToList();
        var credential = credentials.FindLast(service => name.Equals(service.ServiceKey as string, StringComparison.OrdinalIgnoreCase))
            ?? credentials.FindLast(service => !service.IsKeyedService)
            ?? throw new AgentNetException(
                "invalid-setting",
                $"Models:{name}:TokenScope needs a credential. In your own program, call "
                + "builder.Services.AddSingleton<TokenCredential>(new DefaultAzureCredential()) before AddAgentNet. Otherwise remove the setting, and use a key.");
        net.Services.AddKeyedSingleton(name, (services, _) =>
        {
            var tokens = (AuthenticationTokenProvider)services.GetRequiredKeyedService(credential.ServiceType, credential.ServiceKey);
            return CreateClient(name, options, network, new CachedTokens(tokens, TimeProvider.System));
        });
    }

    /// <summary>Wraps the program's own client, so that context size and effort apply to it.</summary>
    private static IChatClient Configure(IChatClient client, ModelOptions options, bool ownsClient) =>
        client.GetService<ModelOptions>() is null ? new ConfiguredModel(client, options, new ContextWindow(options), ownsClient) : client;

    /// <summary>
    /// Repeats a request only if the server has answered, since a busy server says when to retry. If there is no answer, each repetition
    /// could take the whole timeout again. Then the task itself is retried, possibly on another node. If the server says when it takes more
    /// requests, the task is postponed until then, and its agent can do others. A final refusal is not repeated, whatever its status.
    /// </summary>
    private sealed class RetryAnswered : ClientRetryPolicy
    {
        protected override async ValueTask<bool> ShouldRetryAsync(PipelineMessage message, Exception? exception)
        {
            if (exception is not null || ModelMeter.IsRepeatedByCoordinator || message.Response is not { IsError: true } response) return false;

            await response.BufferContentAsync(message.CancellationToken);
            return Refusal.OfResponse(response.Status, response) is { Kind: RefusalKind.Temporary, Wait: null } && ShouldRetry(message, exception);
        }
    }
}
