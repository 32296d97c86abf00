using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>
/// Keeps a node from joining nodes whose release is too old, so that their network continues undisturbed. Only stores below
/// <see cref="Formats.Oldest"/> can have such nodes. A node shows its format only to members, so this asks which actors it has.
/// </summary>
internal sealed class ReleaseProbe(Database database)
{
    // Every release has the first actor. Releases since 0.2c also have the second one, and start it earlier.
    private const string CommonActor = "pool-keeper";
    private const string NewerActor = "relay-chooser";

    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Why the nodes of the last call must not be joined, or null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Returns the nodes that may be joined: those that have shown a supported release, and none if one is too old.</summary>
    public async Task<List<Address>> FindJoinableAsync(ActorSystem system, List<Address> nodes)
    {
        if (database.Format >= Formats.Oldest) return nodes;

        var answers = await Task.WhenAll(nodes.Select(async node => (Node: node, IsSupported: await IsSupportedAsync(system, node))));
        Refusal = answers.FirstOrDefault(answer => answer.IsSupported == false).Node is { } old
            ? Releases.ExplainTooOld($"The node at {old.Host}:{old.Port}")
            : null;
        return Refusal is null ? [.. answers.Where(answer => answer.IsSupported == true).Select(answer => answer.Node)] : [];
    }

    /// <summary>Returns null for a node that is dead, or is still starting.</summary>
    private static async Task<bool?> IsSupportedAsync(ActorSystem system, Address node)
    {
        try
        {
            return await HasAsync(CommonActor) ? await HasAsync(NewerActor) : null;
        }
        catch (AskTimeoutException)
        {
            return null;
        }

        async Task<bool> HasAsync(string actor) =>
            (await system.ActorSelection($"{node}/user/{actor}").Ask<ActorIdentity>(new Identify(null), AskTimeout)).Subject is not null;
    }
}
