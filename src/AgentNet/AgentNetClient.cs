using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.Groups;
using AgentNet.Messaging;
using AgentNet.Signals;
using AgentNet.State;
using AgentNet.Tasks;

namespace AgentNet;

/// <summary>Lets a program without a host of its own use a cluster. It joins by the address of any node, and leaves when this is disposed.</summary>
public sealed class AgentNetClient : IAsyncDisposable
{
    private readonly IHost _host;

    private AgentNetClient(IHost host) => _host = host;

    public TaskClient Tasks => _host.Services.GetRequiredService<TaskClient>();

    public MessageClient Messages => _host.Services.GetRequiredService<MessageClient>();

    public GroupClient Groups => _host.Services.GetRequiredService<GroupClient>();

    public AgentClient Agents => _host.Services.GetRequiredService<AgentClient>();

    public SignalClient Signals => _host.Services.GetRequiredService<SignalClient>();

    public SharedState State => _host.Services.GetRequiredService<SharedState>();

    /// <summary>Joins a cluster. Returns once this program is a member and its own agents accept tasks.</summary>
    /// <param name="address">The address of any node, such as http://localhost:8080.</param>
    /// <param name="configure">Adds this program's agents.</param>
    /// <param name="key">One of the node's API keys, if it has any.</param>
    [OverloadResolutionPriority(1)] // Keeps JoinAsync(address, null) unambiguous.
    public static Task<AgentNetClient> JoinAsync(
        string address, Action<AgentNetBuilder>? configure = null, string? key = null, CancellationToken cancellationToken = default) =>
        StartAsync(address, key, builder => builder.AddAgentNet(configure), cancellationToken);

    /// <summary>Joins a cluster. Returns once this program is a member and its own agents accept tasks.</summary>
    /// <param name="address">The address of any node, such as http://localhost:8080.</param>
    /// <param name="defaults">The release whose defaults this program uses, as in AddAgentNet. New programs write "0.5".</param>
    /// <param name="configure">Adds this program's agents.</param>
    /// <param name="key">One of the node's API keys, if it has any.</param>
    public static Task<AgentNetClient> JoinAsync(
        string address, string defaults, Action<AgentNetBuilder>? configure = null, string? key = null,
        CancellationToken cancellationToken = default) =>
        StartAsync(address, key, builder => builder.AddAgentNet(defaults, configure), cancellationToken);

    private static async Task<AgentNetClient> StartAsync(
        string address, string? key, Action<IHostApplicationBuilder> addNode, CancellationToken cancellationToken)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddEnvironmentVariables().AddInMemoryCollection(new Dictionary<string, string?>
        {
            [$"{AgentNetOptions.Section}:{nameof(AgentNetOptions.Join)}"] = address,
            [$"{AgentNetOptions.Section}:{nameof(AgentNetOptions.JoinKey)}"] = key,
        });
        addNode(builder);
        var host = builder.Build();
        try
        {
            await host.StartAsync(cancellationToken);
            await host.WaitUntilReadyAsync(cancellationToken);
            return new AgentNetClient(host);
        }
        catch
        {
            // A host that has not started cannot be stopped.
            host.Dispose();
            throw;
        }
    }

    /// <summary>Has an agent do a task and returns the result. Throws an exception with the reason if the task does not complete.</summary>
    public Task<TResult?> CallAsync<TResult>(string capability, object? input = null, CancellationToken cancellationToken = default) =>
        Tasks.CallAsync<TResult>(capability, input, options: null, cancellationToken);

    /// <summary>Leaves the cluster. Tasks that this program's agents do not finish within 20 s go to other nodes of the same program.</summary>
    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
