using AgentNet.Messages;
using AgentNet.Pools;

namespace AgentNet.Workers;

/// <summary>Decides how many instances of each hosted worker run, and on which nodes. It knows only what the nodes report.</summary>
internal sealed class InstancePlacement
{
    // A program that fails this often in a row on one node is tried on another one.
    private const int MaxFailures = 3;

    private readonly Dictionary<string, HostReport> _hosts = [];
    private readonly Dictionary<string, InstanceOrder> _orders = [];

    /// <summary>Whether the number of waiting tasks matters: some worker may get more instances.</summary>
    public bool CanGrow => _hosts.Values.Any(host => host.Workers.Any(worker => worker.MinInstances < worker.MaxInstances));

    public void See(HostReport report)
    {
        _hosts[report.Node] = report;
        if (_orders.TryGetValue(report.Node, out var order) && (order.Number <= report.LastOrder || report.Leaving)) _orders.Remove(report.Node);
    }

    /// <summary>Forgets nodes that are no longer members, with their instances.</summary>
    public void Keep(IReadOnlySet<string> members)
    {
        foreach (var node in _hosts.Keys.Where(node => !members.Contains(node)).ToList())
        {
            _hosts.Remove(node);
            _orders.Remove(node);
        }
    }

    /// <summary>Returns the orders for each node that it has not carried out. New ones follow when there are none, so that no instance is counted twice.</summary>
    /// <param name="countWaiting">Counts the tasks that wait for these agents.</param>
    public IReadOnlyDictionary<string, InstanceOrder> Decide(Func<IEnumerable<string>, long> countWaiting)
    {
        if (_orders.Count > 0) return _orders;

        foreach (var name in _hosts.Values.SelectMany(host => host.Workers).Select(worker => worker.Name).Distinct().ToList()) Decide(name, countWaiting);
        return _orders;
    }

    private void Decide(string name, Func<IEnumerable<string>, long> countWaiting)
    {
        var places = _hosts.Values.Select(host => new Place(host, host.Workers.FirstOrDefault(worker => worker.Name == name)!)).Where(place => place.Worker is not null).ToList();
        var all = places.SelectMany(place => place.Worker.Instances.Select(instance => (Place: place, Instance: instance))).ToList();
        var active = all.FindAll(one => one.Instance.State != InstanceState.Stopping && !one.Place.Host.Leaving);

        // During an update, nodes may have different settings.
        var (min, max) = (places.Max(place => place.Worker.MinInstances), places.Max(place => place.Worker.MaxInstances));
        var instances = active.ConvertAll(one => one.Instance);
        var range = new InstanceRange(min, max);
        var wanted = instances.TrueForAll(one => one.State == InstanceState.Failed || (one.MaxTasks > 0 && one.Tasks >= one.MaxTasks))
            ? range.Next(active.Count, countWaiting(instances.SelectMany(one => one.AgentIds)), idle: 0)
            : range.Next(active.Count, missing: 0, instances.Max(one => one.Idle));

        // Those that are stopping may still have a task, so they count until they have ended.
        for (var added = 0; added < Math.Min(wanted - active.Count, max - all.Count); added++) Start(name, places);
        foreach (var (place, instance) in active.OrderByDescending(one => one.Instance.State == InstanceState.Failed).ThenByDescending(one => one.Instance.Idle).Take(active.Count - wanted))
            OrderFor(place.Host).Stop.Add(instance.Number);

        if (wanted != active.Count || places.TrueForAll(place => place.Host.Leaving || place.Worker.Failures >= MaxFailures)) return;
        if (active.Find(one => one.Instance.State == InstanceState.Failed && one.Place.Worker.Failures >= MaxFailures) is { Instance: { } broken } found) OrderFor(found.Place.Host).Stop.Add(broken.Number);
        else if (active.Count == min && active.Count == all.Count && active.TrueForAll(one => one.Instance.MaxTasks > 0)) Spread(places);
    }

    /// <summary>Stops an instance on a node that has at least two more of them than another one, which may have just returned. The next one starts there.</summary>
    private void Spread(List<Place> places)
    {
        var fullest = places.Where(place => !place.Host.Leaving).MaxBy(place => place.Worker.Instances.Count);
        var emptiest = places.Where(place => !place.Host.Leaving && place.Worker.Failures < MaxFailures).MinBy(place => place.Worker.Instances.Count);
        if (fullest is null || emptiest is null || fullest.Worker.Instances.Count - emptiest.Worker.Instances.Count < 2) return;

        // It gets no new tasks while it finishes those that it has. This costs nothing if it has none, or can have only one.
        if (fullest.Worker.Instances.Where(instance => instance.State == InstanceState.Running && (instance.Tasks == 0 || instance.MaxTasks == 1)).MaxBy(instance => instance.Idle) is { } free)
            OrderFor(fullest.Host).Stop.Add(free.Number);
    }

    /// <summary>Starts an instance on a node where the program works, and which has the fewest of them.</summary>
    private void Start(string name, List<Place> places)
    {
        var best = places.Where(place => !place.Host.Leaving)
            .OrderBy(place => place.Worker.Failures >= MaxFailures)
            .ThenBy(place => place.Worker.Instances.Count + CountOrdered(place.Host, name))
            .ThenBy(place => place.Host.Workers.Sum(worker => worker.Instances.Count) + CountOrdered(place.Host))
            .ThenBy(place => place.Host.NodeName, StringComparer.Ordinal)
            .FirstOrDefault();
        if (best is not null) OrderFor(best.Host).Start.Add(name);
    }

    private int CountOrdered(HostReport host, string? name = null) => _orders.GetValueOrDefault(host.Node)?.Start.Count(ordered => name is null || ordered == name) ?? 0;

    private InstanceOrder OrderFor(HostReport host)
    {
        if (!_orders.TryGetValue(host.Node, out var order)) _orders[host.Node] = order = new InstanceOrder { Number = host.LastOrder + 1 };
        return order;
    }

    private sealed record Place(HostReport Host, HostedWorker Worker);
}
