using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Zones;

/// <summary>The locations of all nodes, which decide where a task may run and where it prefers to.</summary>
internal sealed class NodeLocations
{
    // A distance is a number of running tasks. So work stays near while there is little of it, and a burst still uses all zones.
    private const int DistanceOfZones = 4;
    private const int DistanceOfRegions = 16;

    private IReadOnlyDictionary<string, Location> _nodes = new Dictionary<string, Location>();

    public SortedSet<string> Regions { get; private set; } = [];

    /// <summary>Whether no other agent could take the place of this one. It then hands a task over to a node in the task's region.</summary>
    public static bool HandsOver(OpenTask task, RegisteredAgent agent) => task.IsConversation || task.Request.Agent == agent.Id || agent.PoolSize == 1;

    public void SeeNodes(IReadOnlyDictionary<string, Location> nodes)
    {
        _nodes = nodes;
        Regions = new(nodes.Values.Select(node => node.Region).Where(region => region != ""), StringComparer.Ordinal);
    }

    public bool MayRunOn(OpenTask task, string node) => !task.IsBound || Of(node).Region == task.Request.Region;

    public bool MayTake(OpenTask task, RegisteredAgent agent) =>
        !task.IsBound || (agent.IsWorker ? agent.Region == task.Request.Region : MayRunOn(task, agent.Node) || (HandsOver(task, agent) && HasNodeFor(task)));

    public bool HasNodeFor(OpenTask task) => !task.IsBound || Regions.Contains(task.Request.Region);

    public int DistanceOf(RegisteredAgent agent, Location origin)
    {
        var location = Of(agent.ResourceNode);
        return (agent.IsWorker ? agent.Region : location.Region) != origin.Region ? DistanceOfRegions : location.Zone != origin.Zone ? DistanceOfZones : 0;
    }

    private Location Of(string node) => _nodes.GetValueOrDefault(node, Location.Unknown);
}
