using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Replication;
using AgentNet.Resources;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>Stores the descriptors of agents, which describe their capabilities in detail. The registry contains only the hashes, so that it stays small.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DescriptorStore(Database database)
{
    private readonly ConcurrentDictionary<string, AgentDescriptor> _known = [];
    private readonly ConcurrentDictionary<(string Hash, string Capability, bool IsInput), PayloadSchema> _schemas = [];
    private readonly ConcurrentDictionary<(string Hash, string Capability), IReadOnlyList<ResourceAmount>> _needs = [];

    /// <summary>Stores a descriptor. Called before the agent is registered, so that no node finds a hash without its content.</summary>
    public async Task SaveAsync(AgentDescriptor descriptor, CancellationToken cancellationToken = default)
    {
        var hash = descriptor.ComputeHash();
        if (_known.ContainsKey(hash)) return;

        await WriteAsync(hash, descriptor, cancellationToken);
    }

    /// <summary>Makes a descriptor known to this process only.</summary>
    internal void Keep(AgentDescriptor descriptor) => _known[descriptor.ComputeHash()] = descriptor;

    public ValueTask<PayloadSchema> GetInputSchemaAsync(RegisteredAgent agent, string capability, CancellationToken cancellationToken = default) =>
        GetSchemaAsync(agent, capability, isInput: true, cancellationToken);

    public ValueTask<PayloadSchema> GetOutputSchemaAsync(RegisteredAgent agent, string capability, CancellationToken cancellationToken = default) =>
        GetSchemaAsync(agent, capability, isInput: false, cancellationToken);

    /// <summary>Returns the resources that each task for a capability needs.</summary>
    internal async ValueTask<IReadOnlyList<ResourceAmount>> GetNeedsAsync(RegisteredAgent agent, string capability, CancellationToken cancellationToken)
    {
        var key = (agent.DescriptorHash, capability);
        if (_needs.TryGetValue(key, out var known)) return known;

        var offered = (await GetAsync(agent, cancellationToken)).Capabilities.FirstOrDefault(one => one.Name == capability);
        return _needs.GetOrAdd(key, ResourceAmount.ReadAll(offered?.Needs ?? []));
    }

    public async ValueTask<AgentDescriptor> GetAsync(RegisteredAgent agent, CancellationToken cancellationToken = default)
    {
        var hash = agent.DescriptorHash;
        if (_known.TryGetValue(hash, out var known)) return known;

        var content = await database.ReadAsync(db =>
            db.GetTable<DescriptorRow>().Where(row => row.Hash == hash).Select(row => row.Content).FirstOrDefaultAsync(cancellationToken));
        return content is null
            ? new AgentDescriptor { Name = agent.Name, Version = agent.Version }
            : _known.GetOrAdd(hash, AgentDescriptor.Parser.ParseFrom(content));
    }

    /// <summary>
    /// Stores a part of the registry, so that it survives when all nodes stop. Workers are left out, since they register again by themselves,
    /// except for those that may be away, and hosted ones that are paused.
    /// </summary>
    internal Task SaveAgentsAsync(BucketKey<AgentBucket> key, AgentBucket bucket) => WriteAsync(key.Id, new RegisteredAgents
    {
        Agents = { bucket.Entries.Values.Where(agent => agent is { IsWorker: false } or { AwayFor: > 0 } or { Host: not "", Status: AgentStatus.Inactive }) },
    });

    internal async Task<IReadOnlyList<(BucketKey<AgentBucket> Key, AgentBucket Bucket)>> LoadAgentsAsync()
    {
        var ids = BucketKey<AgentBucket>.All.Select(key => key.Id).ToList();
        var rows = await database.ReadAsync(db => db.GetTable<DescriptorRow>().Where(row => row.Hash.In(ids)).ToListAsync());
        return rows.ConvertAll(row => (BucketKey<AgentBucket>.All[ids.IndexOf(row.Hash)], AgentBucket.FromMessage(RegisteredAgents.Parser.ParseFrom(row.Content))));
    }

    private Task WriteAsync(string hash, IMessage content, CancellationToken cancellationToken = default) => database.WriteAsync(
        [$"INSERT INTO descriptors(hash, content) VALUES ({hash}, {content.ToByteArray()}) ON CONFLICT (hash) DO UPDATE SET content = excluded.content"],
        cancellationToken);

    private async ValueTask<PayloadSchema> GetSchemaAsync(RegisteredAgent agent, string capability, bool isInput, CancellationToken cancellationToken)
    {
        var key = (agent.DescriptorHash, capability, isInput);
        if (_schemas.TryGetValue(key, out var known)) return known;

        var offered = (await GetAsync(agent, cancellationToken)).Capabilities.FirstOrDefault(one => one.Name == capability);
        return _schemas.GetOrAdd(key, new PayloadSchema((isInput ? offered?.InputSchema : offered?.OutputSchema) ?? "", isTrusted: true));
    }
}
