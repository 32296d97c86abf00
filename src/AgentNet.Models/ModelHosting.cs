using System.ClientModel;
using System.ClientModel.Primitives;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.AI.Traces;
using AgentNet.Common;
using AgentNet.Models.Clients;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using OpenAI;

namespace AgentNet.Models;

/// <summary>Registers each model of the configuration as a chat client under its name, or applies its settings to the program's own client.</summary>
internal static class ModelHosting
{
    // Local servers ask for no key, but the libraries insist on one.
    public const string NoKey = "none";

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
                Registrations.Wrap<IChatClient>(net.Services, index, (_, client, _, ownsClient) => Configure(client, options, ownsClient));
        }

        // The default model is registered with and without a key, whichever of the two the program has added.
        if (net.Services.Any(service => service.ServiceType == typeof(IChatClient) && !service.IsKeyedService))
            net.Services.TryAddKeyedSingleton(ModelOptions.Default, (services, _) => services.GetRequiredService<IChatClient>());
        foreach (var (name, options) in models) net.WarnOfUnusedExtras(name, options);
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
        {
            var entry = configuration.GetSection($"{ModelOptions.Section}:{name}");
            model.SetsPromptCaching = entry[nameof(model.PromptCaching)] is not null;
            if (!model.CachesForAnHour && model.PromptCacheLifetime != TimeSpan.FromMinutes(5))
                throw new AgentNetException("invalid-setting", $"'{entry.Path}:PromptCacheLifetime' must be 5m or 1h, which are the lifetimes that Anthropic offers.");
            if (entry[nameof(model.Headers)] is { Length: > 0 })
            {
                throw new AgentNetException(
                    "invalid-setting", $"'{entry.Path}:Headers' cannot have a value of its own. Set each header, such as {entry.Path}:Headers:X-Title.");
            }
        }

        return models;
    }

    /// <param name="network">Sends the requests; by default over the network.</param>
    /// <param name="tokens">The source of tokens, if the model has a TokenScope.</param>
    public static IChatClient CreateClient(string name, ModelOptions options, HttpMessageHandler? network = null, AuthenticationTokenProvider? tokens = null)
    {
        Validate(name, options);

        var fields = new ExtraFields(name, options);
        var key = ReadKey(options) ?? NoKey;
        var protocol = ProviderProtocol.Of(name, options);
        network = ExtraHeaders.AddTo(network ?? CreateNetwork(), options);
        var client = protocol?.CreateClient(options, key, fields.AddTo(new IdleTimeout(options.Timeout, network)))
            ?? CreateOpenAIClient(options, key, fields.AddTo(new ServerHandler(ServerDialect.Of(options.Endpoint!), network)), tokens);
        var window = new ContextWindow(options, tokens is null && protocol is null ? network : null, key);
        var traced = new TracedChatClient(StreamEnd.Over(client)) { IsAlwaysMeasured = true };
        return new ConfiguredModel(traced, options, window) { OutputTokens = fields.OutputTokens };
    }

    /// <summary>A redirect would take the headers, and the keys among them, to another server.</summary>
    public static HttpMessageHandler CreateNetwork() =>
        new SocketsHttpHandler { AllowAutoRedirect = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) };

    /// <summary>Returns null if the variable is empty.</summary>
    public static string? ReadKey(ModelOptions options) =>
        Environment.GetEnvironmentVariable(options.ApiKeyVariable)?.Trim() is { Length: > 0 } key ? key : null;

    /// <summary>Returns the name of the key's variable for a message, unless the key itself seems to stand in its place.</summary>
    public static string ShowKeyVariable(ModelOptions options) =>
        ReadKey(options) is null && options.ApiKeyVariable is { Length: >= 20 } text && text.Any(char.IsAsciiDigit) && text.Any(char.IsAsciiLetterLower)
            ? "the variable (ApiKeyVariable takes its name, not the key)"
            : options.ApiKeyVariable;

    public static void Validate(string name, ModelOptions options)
    {
        if (options.Endpoint is not { IsAbsoluteUri: true, Scheme: "http" or "https" } || options.Name == "")
        {
            throw new AgentNetException(
                "invalid-setting",
                options is { HasProviderProtocol: true, Name: "" }
                    ? $"A model needs Models:{name}:Name, such as {(options.Protocol == ModelOptions.Gemini ? "gemini-3.7-flash" : "claude-sonnet-4-6")}."
                    : $"A model needs Models:{name}:Endpoint, such as http://localhost:11434/v1, with its scheme, and Models:{name}:Name.");
        }

        if (options.TokenScope != "" && options.HasProviderProtocol)
            throw new AgentNetException("invalid-setting", $"Models:{name}:TokenScope works only with OpenAI's protocols. Remove it, and use a key.");
        if (options.TokenScope != "" && options.Endpoint.Scheme != "https")
            throw new AgentNetException("invalid-setting", $"Models:{name}:Endpoint must begin with https://, since its TokenScope sends a token there.");
        if (options.HasProviderProtocol && !ExtraHeaders.CanSend(ReadKey(options) ?? ""))
            throw new AgentNetException("invalid-setting", $"The key in {options.ApiKeyVariable} must be one line of ASCII characters. Copy it again.");

        ExtraHeaders.Validate(name, options);
        _ = new ExtraFields(name, options);
    }

    private static IChatClient CreateOpenAIClient(ModelOptions options, string key, HttpMessageHandler network, AuthenticationTokenProvider? tokens)
    {
        var settings = new OpenAIClientOptions
        {
            Endpoint = options.Endpoint,
            NetworkTimeout = options.Timeout,
            RetryPolicy = new RetryAnswered(),
            Transport = new HttpClientPipelineTransport(new HttpClient(network) { Timeout = Timeout.InfiniteTimeSpan }),
        };
#pragma warning disable OPENAI001 // The constructor with a policy is marked as experimental.
        var server = tokens is null
            ? new OpenAIClient(new ApiKeyCredential(key), settings)
            : new OpenAIClient(new BearerTokenPolicy(tokens, options.TokenScope), settings);
#pragma warning restore OPENAI001
        return AnswerReader.Over(PacedTokens.OnRequest(new OpenAIModel(server, options), TokenPace.OfProcess, TimeProvider.System));
    }

    /// <summary>Only a warning, since a test replaces a model of the settings by its own client.</summary>
    private static void WarnOfUnusedExtras(this AgentNetBuilder net, string name, ModelOptions options)
    {
        // A later call would take the client that this one adds for the program's own.
        if (options is { ExtraFields.Count: 0, Headers.Count: 0 }) return;
        if (net.Services.Any(service => service.ServiceType == typeof(ModelOptions) && name.Equals(service.ServiceKey))) return;

        net.Services.AddKeyedSingleton(name, options);
        if (net.FindModel(name) is null) return;

        net.Services.AddStartCheck(services => services.GetRequiredService<ILogger<ConfiguredModel>>().LogWarning(
            "ExtraFields and Headers of Models:{Name} have no effect, since the program adds its own client. Set them on that client, or remove it.", name));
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
