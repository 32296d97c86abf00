using AgentNet.Messages;
using AgentNet.Replication;

namespace AgentNet.Registry;

/// <summary>A part of the registry, replicated to all nodes: agents by id.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentBucket : SortedBucket<AgentBucket, RegisteredAgent>, IBucket
{
    public static readonly AgentBucket Empty = new();

    private const int ClockPlaces = 8;

    // After this time every node has seen that an agent was removed, and its old entry cannot return.
    private static readonly TimeSpan TimeToSpread = TimeSpan.FromDays(1);

    public static string KeyPrefix => "agents";

    /// <summary>Writes an agent's entry on behalf of its node.</summary>
    public AgentBucket With(RegisteredAgent agent, DateTimeOffset now)
    {
        // The revision contains the time, so that the entry of an agent that has moved here wins over the one from its last node, which may
        // not have arrived yet.
        var last = Entries.GetValueOrDefault(agent.Id) ?? new RegisteredAgent();
        var written = agent.Clone();
        written.Revision = Math.Max(last.Revision + 1, now.ToUnixTimeMilliseconds());

        // Entries of earlier versions have no creation time. The time of their last change is the closest known.
        var isKnown = last.Id != "" && last.Status != AgentStatus.Removed;
        written.CreatedAt = !isKnown ? now.ToUnixTimeMilliseconds() : last.CreatedAt > 0 ? last.CreatedAt : last.Revision;
        return With(WithClock(written, last.Clock.Append(new NodeVersion { Node = PlaceOf(agent.Node), Version = written.Revision })));
    }

    /// <param name="members">No longer needed: the size of a clock has a limit.</param>
    public AgentBucket With(RegisteredAgent agent, IReadOnlySet<string> members, DateTimeOffset now) => With(agent, now);

    public RegisteredAgents ToMessage() => new() { Agents = { Entries.Values } };

    public static AgentBucket FromMessage(RegisteredAgents message) => Empty.Of(message.Agents);

    protected override string IdOf(RegisteredAgent agent) => agent.Id;

    protected override long TimeOf(RegisteredAgent agent) => agent.Revision;

    public override bool IsForgotten(RegisteredAgent agent, long newest) =>
        agent.Status == AgentStatus.Removed && agent.Revision < newest - TimeToSpread.TotalMilliseconds;

    // The entry with the higher revision wins, also when an agent was on both sides of a partition. So every node chooses the same one,
    // in whatever order entries arrive.
    protected override RegisteredAgent Merge(RegisteredAgent ours, RegisteredAgent theirs)
    {
        var isTheirs = (theirs.Revision, string.CompareOrdinal(theirs.Node, ours.Node)).CompareTo((ours.Revision, 0)) > 0;
        return WithClock(isTheirs ? theirs : ours, ours.Clock.Concat(theirs.Clock));
    }

    /// <summary>
    /// Returns the place of a node in vector clocks. Nodes share a few places, because the places of removed nodes could never be deleted: the
    /// replicator merges each write with the entry before, and they would return. Sharing is safe, since revisions only grow.
    /// </summary>
    private static string PlaceOf(string node) => $"{node.Sum(character => character) % ClockPlaces}";

    /// <summary>Merges clocks, and keeps the place of the writing node. Earlier versions need it to see that the entry is new.</summary>
    private static RegisteredAgent WithClock(RegisteredAgent agent, IEnumerable<NodeVersion> clock)
    {
        var places = VectorClock.Merge(clock, []).Where(version => version.Node.Length == 1 || version.Node == agent.Node).ToList();
        if (places.SequenceEqual(agent.Clock)) return agent;

        var changed = agent.Clone();
        changed.Clock.Clear();
        changed.Clock.Add(places);
        return changed;
    }
}
