using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>
/// Keeps a node whose store is a copy from joining the network of the original. A copy has the same id and rows, but not the locks of running nodes.
/// Nodes that have lost the database hold no lock either, and may be joined: the new node may bring the password that they lack.
/// </summary>
internal sealed class CopyProbe(Database database, StoreLock storeLock)
{
    public static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Why the nodes of the last call must not be joined, or null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Returns the nodes that may be joined. While no node uses this one's store, those that do not answer are left out.</summary>
    public async Task<List<Address>> FindJoinableAsync(ActorSystem system, List<Address> nodes)
    {
        if (nodes is [] || database.Replicas is not null || await storeLock.IsInUseAsync()) return nodes;

        var answers = await Task.WhenAll(nodes.Select(async node => (Node: node, HasLock: await HasLockAsync(system, node))));
        if (answers.FirstOrDefault(answer => answer.HasLock == true).Node is not { } user)
            return [.. answers.Where(answer => answer.HasLock == false).Select(answer => answer.Node)];

        // That node may just have taken its lock, or be about to stop. So it must have the lock both before and after a second look.
        if (await storeLock.IsInUseAsync()) return nodes;
        if (await HasLockAsync(system, user) == true)
        {
            Refusal = $"The node at {user.Host}:{user.Port} uses another store than this one, which may be a copy of it. Set AgentNet:Database, or on one "
                + "machine AgentNet:DataFolder, to that of the cluster. To continue on a copy, stop all other nodes first. (store-mismatch)";
        }

        return [];
    }

    /// <summary>Returns null for a node that is dead or has not joined. Releases before 0.5 have no witness.</summary>
    private static async Task<bool?> HasLockAsync(ActorSystem system, Address node)
    {
        var witness = system.ActorSelection($"{node}/user/{StoreWitness.Name}");
        if (await witness.AskOrNullAsync<ActorIdentity>(new Identify(null), AskTimeout, CancellationToken.None) is not { } identity) return null;

        return identity.Subject is null
            ? false
            : (await identity.Subject.AskOrNullAsync<StoreLockFound>(new FindStoreLock(), AskTimeout, CancellationToken.None))?.IsHeld;
    }
}
