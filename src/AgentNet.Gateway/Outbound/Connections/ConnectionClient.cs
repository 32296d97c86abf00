using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using AgentNet.Gateway.Outbound.Connections;
using AgentNet.State;
using AgentNet.Tasks.People;
using AgentNet.Workers;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Connections;

/// <summary>
/// Manages connections to MCP servers and A2A agents. The approved tools of a server are capabilities of one or more agents in the
/// registry. All nodes know the connections and what was approved.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ConnectionClient(IConfiguration configuration, SharedState state, WorkerClient workers, AgentRegistry registry, PrivateNetworkGuard guard)
{
    internal const string StateKey = SystemNames.ConnectionsKey;
    private const int MaxConcurrency = 8;

    // The limits for workers, with some room for the other fields.
    private const int MaxCapabilities = 100;
    private const int MaxBytes = 1_000_000;

    private readonly Dictionary<string, ConnectionOptions> _settings = AgentNetOptions.ReadEach<ConnectionOptions>(configuration, ConnectionOptions.Section);

    internal ConnectionClient(
        IConfiguration configuration, SharedState state, WorkerClient workers, AgentRegistry registry, PrivateNetworkGuard guard, AccessTokenFinder tokens)
        : this(configuration, state, workers, registry, guard) => Tokens = tokens;

    internal AccessTokenFinder Tokens { get; } = null!;

    /// <summary>The connections in the settings of this node. An account that only functions use has no server, and is left out.</summary>
    internal IEnumerable<(string Name, Uri? Url)> Configured =>
        _settings.Where(setting => setting.Value is not { As: ConnectionIdentity.Person, Url: null }).Select(setting => (setting.Key, setting.Value.Url));

    public static string AgentOf(string connection) => $"{connection}-1";

    /// <summary>Returns the connections that this node can open, now and after each change.</summary>
    internal async IAsyncEnumerable<IReadOnlyCollection<(string Name, Uri? Url)>> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var own = Configured.ToList();
        yield return own;
        await foreach (var entry in state.WatchAsync(StateKey, cancellationToken))
        {
            var shared = (entry?.Names ?? []).Except(_settings.Keys).Select(name => (name, entry!.Get<Connection>(name)?.Url));
            yield return [.. own, .. shared.Where(one => one.Url is not null)];
        }
    }

    /// <summary>Returns the known connections by name, with their addresses as far as this node knows them.</summary>
    public async Task<IReadOnlyDictionary<string, Uri?>> GetAsync(CancellationToken cancellationToken = default)
    {
        var shared = await state.FindAsync(StateKey, StateConsistency.Local, cancellationToken);
        return _settings.Keys.Union(shared?.Names ?? []).Order(StringComparer.Ordinal)
            .ToDictionary(name => name, name => _settings.GetValueOrDefault(name)?.Url ?? shared?.Get<Connection>(name)?.Url);
    }

    /// <summary>Returns the tools that a server offers now. A tool is used only after it was approved.</summary>
    /// <param name="approved">The tools to approve, each with the fingerprint that was shown; null to approve nothing.</param>
    public async Task<IReadOnlyList<ConnectedTool>> ConnectAsync(
        string name, Uri? url = null, IReadOnlyDictionary<string, string>? approved = null, CancellationToken cancellationToken = default)
    {
        var known = await FindAsync(name, cancellationToken);
        var connection = approved is null ? known : new Connection(url ?? known?.Url, approved);
        await using var server = await OpenAsync(name, url ?? known?.Url, cancellationToken);
        var tools = await ListToolsAsync(name, server, cancellationToken);

        // This fails if an agent has the name. Tools that have changed are no longer offered.
        if (connection is not null && (url is null || url == connection.Url)) await OfferAsync(name, connection, server.Kind, tools, cancellationToken);
        if (approved is not null) await SaveAsync(name, connection!, cancellationToken);
        return [.. tools.Select(tool => ConnectedTool.Of(tool, connection))];
    }

    public async Task RemoveAsync(string name, CancellationToken cancellationToken = default)
    {
        if (_settings.ContainsKey(name)) throw new AgentNetException("invalid-request", $"'{name}' comes from {ConnectionOptions.Section}:{name} in the settings of this node. Remove it there.");
        if (await FindAsync(name, cancellationToken) is null) throw new AgentNetException("unknown-connection", $"There is no connection '{name}'. See `agentnet connect`.");

        await state.DeleteFieldAsync(StateKey, name, cancellationToken: cancellationToken);
        foreach (var agent in GetAgents(name)) await workers.LeaveAsync(agent, cancellationToken);
    }

    internal static async Task<IReadOnlyList<Tool>> ListToolsAsync(string name, IToolServer server, CancellationToken cancellationToken)
    {
        try
        {
            return await server.ListToolsAsync(cancellationToken);
        }
        catch (Exception failure) when (KeyRefusals.Describe(failure, name) is { } message)
        {
            throw new AgentNetException("connection-failed", message, failure);
        }
    }

    /// <summary>Returns the ids of the agents that offer the tools of a connection.</summary>
    internal List<string> GetAgents(string name) => [.. registry.View.GetPool(name).Where(agent => agent.IsWorker).Select(agent => agent.Id)];

    internal async Task<IToolServer> OpenAsync(string name, CancellationToken cancellationToken) =>
        await OpenAsync(name, (await FindAsync(name, cancellationToken))?.Url, cancellationToken);

    /// <summary>
    /// Registers the approved tools of a server, and returns the ids of the agents that offer them. For a server from the settings, all tools that it has at first contact are approved.
    /// </summary>
    internal async Task<IReadOnlyList<string>> OfferAsync(string name, AgentKind kind, IReadOnlyList<Tool> tools, CancellationToken cancellationToken)
    {
        var connection = await FindAsync(name, cancellationToken);
        if (connection is null)
        {
            connection = new Connection(null, tools.ToDictionary(tool => tool.Name, tool => ConnectedTool.Of(tool, null).Fingerprint));
            await SaveAsync(name, connection, cancellationToken);
        }

        return await OfferAsync(name, connection, kind, tools, cancellationToken);
    }

    private async Task<IReadOnlyList<string>> OfferAsync(string name, Connection connection, AgentKind kind, IReadOnlyList<Tool> tools, CancellationToken cancellationToken)
    {
        var names = ConnectedTool.NameCapabilities(tools, name);
        var isUntrusted = _settings.GetValueOrDefault(name)?.Untrusted == true;
        var offered = tools.Where(tool => ConnectedTool.Of(tool, connection).IsApproved)
            .Select(tool => new Capability(ConnectedTool.ToCapability(tool, names[tool.Name])) { IsUntrusted = isUntrusted })
            .Where(capability => registry.View.Offering(capability.Name).All(agent => agent.Name == name));
        var agents = new List<string>();
        foreach (var capabilities in Split(offered))
        {
            var agent = $"{name}-{agents.Count + 1}";
            var descriptor = new AgentDescriptor { Type = "connection", Version = "1.0.0", Tags = { "connected" }, MaxConcurrency = MaxConcurrency, Capabilities = { capabilities } };

            // Earlier versions list every connection as a tool, so only others need their kind.
            if (kind != AgentKind.Tool) descriptor.Kind = kind;
            await workers.IntroduceAsync(agent, descriptor, cancellationToken);
            agents.Add(agent);
        }

        foreach (var agent in GetAgents(name).Except(agents)) await workers.LeaveAsync(agent, cancellationToken);
        return agents;
    }

    /// <summary>Distributes the capabilities over several agents, if there are more than one agent may offer.</summary>
    private static IEnumerable<List<Capability>> Split(IEnumerable<Capability> capabilities)
    {
        var (part, bytes) = (new List<Capability>(), 0);
        foreach (var capability in capabilities.Where(one => one.CalculateSize() <= MaxBytes))
        {
            if (part.Count == MaxCapabilities || bytes + capability.CalculateSize() > MaxBytes)
            {
                yield return part;
                (part, bytes) = ([], 0);
            }

            part.Add(capability);
            bytes += capability.CalculateSize();
        }

        if (part.Count > 0) yield return part;
    }

    private async Task<Connection?> FindAsync(string name, CancellationToken cancellationToken) =>
        await state.FindAsync(StateKey, StateConsistency.Local, cancellationToken) is { } all ? all.Get<Connection>(name) : null;

    private Task SaveAsync(string name, Connection connection, CancellationToken cancellationToken) =>
        state.SetFieldAsync(StateKey, name, connection, durable: true, cancellationToken: cancellationToken);

    private async Task<IToolServer> OpenAsync(string name, Uri? url, CancellationToken cancellationToken)
    {
        var settings = _settings.GetValueOrDefault(name);
        var isTrusted = settings?.Url is not null;
        if (settings is { As: ConnectionIdentity.Person })
        {
            return isTrusted ? new PersonalServer(name, settings, Tokens) : throw new AgentNetException(
                "invalid-request", $"'{name}' gets the tokens of users, so only {ConnectionOptions.Section}:{name}:Url can name its server.");
        }

        try
        {
            if (settings is { Command: { } command }) return await McpConnection.StartAsync(command, settings.Arguments, cancellationToken);

            var address = settings?.Url ?? url ?? throw new AgentNetException("invalid-request", "Say where the server is: agentnet connect https://example.com/mcp");
            if (!isTrusted) await guard.CheckAsync(address, cancellationToken);
            var http = new HttpClient(new KeyRefusals(isTrusted ? new SocketsHttpHandler() : guard.CreateHandler())) { Timeout = Timeout.InfiniteTimeSpan };
            if (settings?.Key is { } key) http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
            return await A2AConnection.TryOpenAsync(address, http, cancellationToken) ?? (IToolServer)await McpConnection.OpenAsync(address, http, cancellationToken);
        }
        catch (Exception failure) when (failure is not (AgentNetException or OperationCanceledException))
        {
            var message = KeyRefusals.Describe(failure, name) ?? $"'{name}' answers neither as an MCP server nor as an A2A agent: {failure.Message}";
            throw new AgentNetException("connection-failed", message, failure);
        }
    }
}

/// <summary>A connection as shared state stores it.</summary>
/// <param name="Url">The address of the server; null if only settings name it.</param>
/// <param name="Approved">The approved tools, each with the fingerprint that it had then.</param>
internal sealed record Connection(Uri? Url, IReadOnlyDictionary<string, string> Approved);
