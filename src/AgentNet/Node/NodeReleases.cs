using System.Collections.Concurrent;
using System.Reflection;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Storage;

namespace AgentNet.Node;

/// <summary>
/// Finds the release of AkkaAgentNet that each node runs. Earlier releases would misread a new cluster role and drop a new message, so a node puts its
/// release into the name of an actor: all releases answer the search for an actor.
/// </summary>
internal sealed class NodeReleases([OfNode] ActorSystem system)
{
    private const string Prefix = "agentnet-release-";
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<UniqueAddress, Task<string?>> _answers = new();

    /// <summary>The release of this build, such as 0.3.31300000.</summary>
    public static string Own { get; } =
        typeof(NodeReleases).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    public static void Announce(ActorSystem system) => system.ActorOf(Props.Empty, Prefix + Own);

    /// <summary>Returns the releases by the ids of their nodes. Each node is asked once, and a late answer is kept for the next call.</summary>
    public async Task<Dictionary<string, string?>> FindAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var state = Cluster.Get(system).State;
        foreach (var gone in _answers.Keys.Except(state.Members.Select(member => member.UniqueAddress))) _answers.TryRemove(gone, out _);

        var asked = new List<Task>();
        foreach (var member in state.Members.Except(state.Unreachable).Where(member => member.Status != MemberStatus.Joining))
        {
            if (!_answers.TryGetValue(member.UniqueAddress, out var known) || (known.IsCompletedSuccessfully && known.Result is null))
                asked.Add(_answers[member.UniqueAddress] = AskAsync(member));
        }

        await Task.WhenAll(asked).WaitAsync(timeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _answers.Where(answer => answer.Value.IsCompletedSuccessfully).ToDictionary(answer => NodeId.Of(answer.Key), answer => answer.Value.Result);
    }

    private async Task<string?> AskAsync(Member member)
    {
        if (member.UniqueAddress.Equals(Cluster.Get(system).SelfUniqueAddress)) return Own;

        try
        {
            var found = await system.ActorSelection($"{member.Address}/user/{Prefix}*").Ask<ActorIdentity>(new Identify(null), AskTimeout);

            // Each release without such an actor has a format of its own.
            return found.Subject?.Path.Name[Prefix.Length..]
                ?? Formats.All.FirstOrDefault(format => format.Number == NodeId.FormatOf(member))?.Releases.FirstOrDefault()?.Name
                ?? DefaultSettings.First;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
