using System.Collections.Concurrent;
using System.Globalization;
using AgentNet.AI.Inspection;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Finds the models that may answer a request, by the settings Fallback, Region and TokensPerMinute in the section "Models".</summary>
internal sealed class ModelRoutes
{
    // As often as a model that is down is probed.
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, long> _refusedAt = [];
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.OrdinalIgnoreCase);
    private readonly ModelPrices _prices;
    private readonly AgentNetOptions _options;

    /// <param name="clients">The registrations of IChatClient.</param>
    public ModelRoutes(IConfiguration configuration, ModelPrices prices, AgentNetOptions options, IReadOnlyList<ServiceDescriptor> clients)
    {
        (_prices, _options) = (prices, options);
        foreach (var section in configuration.GetSection(ModelPrices.Section).GetChildren())
        {
            try
            {
                Add(section);
            }
            catch (AgentNetException wrong) when (!options.Has(Change.WrongFallbackStopsStart))
            {
                // A program for 0.2 may have settings of its own with these names.
                Ignored.Add(wrong.Message);
            }
        }

        void Add(IConfigurationSection section)
        {
            var (tokens, fallback) = (ReadTokens(section), section["Fallback"] ?? "");
            var isInUse = options.WrapChatClients && Find(section.Key) is not null;
            if (!isInUse && (tokens > 0 || fallback != "")) Unused.Add(section.Key);
            _entries[section.Key] = new Entry(tokens, section["Region"] ?? "", isInUse && fallback != "" ? Check(section, fallback, Find(fallback)) : null);
        }

        ServiceDescriptor? Find(string name) =>
            clients.LastOrDefault(client => name.Equals((client.ServiceKey ?? ModelPrices.Default) as string, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>The entries with a fallback or a quota that apply to no client of this program.</summary>
    public List<string> Unused { get; } = [];

    /// <summary>The mistakes in entries whose fallback and quota are ignored.</summary>
    public List<string> Ignored { get; } = [];

    /// <summary>Returns the model that was asked, and then its fallback. Null if the request waits for no model.</summary>
    /// <param name="entry">Null if the client has none, or the request names another model.</param>
    public List<ModelCandidate>? Find(TaskContext context, IChatClient client, ModelPrice? entry, ChatOptions? options, bool mayFallBack)
    {
        var settings = SettingsOf(entry);
        if (!_options.Tasks.WaitForModels && settings is { TokensPerMinute: 0, Fallback: null }) return null;

        List<ModelCandidate> candidates = [new(RouteOf(client, entry, options?.ModelId), entry, Fallback: null)];
        if (!mayFallBack || settings.Fallback is not { } service || FallbackClient.IsTiedToServer(options)) return candidates;

        var other = _prices.FindByKey(service.ServiceKey);
        if (context.Request.Region != "" && context.Request.Region != SettingsOf(other).Region) return candidates;

        var fallback = context.Services.GetRequiredKeyedService<IChatClient>(service.ServiceKey);
        if (_refusedAt.TryGetValue(candidates[0].Route.Key, out var refusedAt) && context.Clock.GetElapsedTime(refusedAt) < AskAgainAfter) candidates.Clear();
        return [.. candidates, new(RouteOf(fallback, other, modelId: null), other, new FallbackClient(fallback))];
    }

    /// <summary>Sends this node's next requests straight to the fallback, since the model has no credit or is retired.</summary>
    public void PassOver(ModelRoute model, TimeProvider clock) => _refusedAt[model.Key] = clock.GetTimestamp();

    private static long ReadTokens(IConfigurationSection entry) => entry["TokensPerMinute"] is not { Length: > 0 } text ? 0
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var tokens) && tokens > 0 ? tokens
        : throw new AgentNetException("invalid-setting", $"'{entry.Path}:TokensPerMinute' cannot be '{text}'. Write a whole number above 0, such as 200000.");

    private ServiceDescriptor Check(IConfigurationSection entry, string name, ServiceDescriptor? fallback)
    {
        var remedy = name.Equals(entry.Key, StringComparison.OrdinalIgnoreCase) ? "Name another model."
            : fallback is null ? $"Add Models:{name}, or an IChatClient with this service key before AddAgentNet."
            : fallback.Lifetime != ServiceLifetime.Singleton ? "Add its IChatClient as a singleton."
            : _prices.FindByKey(entry.Key)!.IsSet && _prices.FindByKey(name) is not { IsSet: true }
                ? $"Budgets and costs need its prices too: set Models:{name}:InputPrice and Models:{name}:OutputPrice, to 0 if it is free."
            : null;
        return remedy is null ? fallback! : throw new AgentNetException("invalid-setting", $"'{entry.Path}:Fallback' cannot be '{name}'. {remedy}");
    }

    private Entry SettingsOf(ModelPrice? entry) => (entry is null ? null : _entries.GetValueOrDefault(entry.Key)) ?? Entry.None;

    /// <summary>Two programs may call different models "default", and two entries may reach one model with different accounts.</summary>
    private ModelRoute RouteOf(IChatClient client, ModelPrice? entry, string? modelId)
    {
        var metadata = client.GetService<ChatClientMetadata>();
        var model = modelId ?? metadata?.DefaultModelId;
        var server = metadata?.ProviderUri is { IsAbsoluteUri: true } address ? address.Authority : _options.Service;
        return new ModelRoute
        {
            Key = $"{entry?.Key.ToLowerInvariant()} {server} {model}",
            Name = entry?.Key ?? model ?? ModelPrices.Default,
            TokensPerMinute = SettingsOf(entry).TokensPerMinute,
            HasFreeCacheReads = _options.Has(Change.CacheReadsAreFree) && Provider.Of(metadata)?.HasFreeCacheReads == true,
        };
    }

    private sealed record Entry(long TokensPerMinute, string Region, ServiceDescriptor? Fallback)
    {
        public static Entry None { get; } = new(0, "", null);
    }
}

/// <param name="Fallback">Null for the model that was asked.</param>
internal sealed record ModelCandidate(ModelRoute Route, ModelPrice? Entry, IChatClient? Fallback);
