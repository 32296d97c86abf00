using AgentNet.Agents;
using AgentNet.Resources;
using AgentNet.Tenants;
using AgentNet.Versions;

namespace AgentNet.Tasks;

/// <summary>Tasks that wait for an agent. Tenants take turns. Of each tenant, the most urgent task comes first, and sometimes the one that has waited longest.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WaitingTasks
{
    // Otherwise a steady stream of urgent tasks would stop all others.
    private const double ShareOfLongestWaiting = 0.1;

    /// <summary>The order in which tasks get agents: by priority, and then by the time of submission.</summary>
    internal static readonly Comparer<OpenTask> ByUrgency = Comparer<OpenTask>.Create(
        (task, other) => (-task.Priority, task.Rank, task.Info.Number).CompareTo((-other.Priority, other.Rank, other.Info.Number)));

    private readonly Dictionary<LineKey, WaitingLine> _poolLines = [];
    private readonly Dictionary<LineKey, WaitingLine> _conversationLines = [];

    // The first task of each conversation that only waits for a limit, once more. So a free place finds its task without reading all conversations.
    private readonly Dictionary<LineKey, WaitingLine> _readyLines = [];
    private readonly Dictionary<string, FairShares> _sharesByPool = [];
    private readonly TaskLimits _limits;
    private readonly NodeResources _resources;
    private readonly Func<long> _uptime;
    private long _turns;

    internal WaitingTasks(TaskLimits limits, NodeResources resources, Func<long> uptime) => (_limits, _resources, _uptime) = (limits, resources, uptime);

    public int Count { get; private set; }

    /// <summary>The tasks that are for no conversation, in groups with the same requirements and tenant.</summary>
    internal IEnumerable<TenantTasks> ForPools => _poolLines.Values.SelectMany(line => line.Tenants);

    internal IEnumerable<WaitingLine> LinesWithNeeds => _poolLines.Where(line => line.Key.Needs != "").Select(line => line.Value);

    public void Add(OpenTask task)
    {
        task.VersionOfLine = task.KeptBy;
        var (lines, key) = LineOf(task, task.VersionOfLine);
        if (!lines.TryGetValue(key, out var line)) lines.Add(key, line = new(_limits, keepsOrder: task.IsConversation));
        if (line.Add(task, _uptime())) Count++;
    }

    public void Remove(OpenTask task)
    {
        if (task.IsConversation) SetReady(task, false);
        var (lines, key) = LineOf(task, task.VersionOfLine);
        if (!lines.TryGetValue(key, out var line) || !line.Remove(task)) return;

        Count--;
        if (line.IsEmpty) lines.Remove(key);
        if (Count == 0) _sharesByPool.Clear();
    }

    /// <summary>Notes whether the next task of a conversation only waits for a limit.</summary>
    internal void SetReady(OpenTask task, bool isReady)
    {
        if (!isReady && _readyLines.Count == 0) return;

        var key = ReadyLineOf(task);
        if (isReady) (_readyLines.GetValueOrDefault(key) ?? (_readyLines[key] = new(_limits, keepsOrder: false))).Add(task, _uptime());
        else if (_readyLines.TryGetValue(key, out var line) && line.Remove(task) && line.IsEmpty) _readyLines.Remove(key);
    }

    /// <summary>Whether a new task would wait for longer than this behind others of its tenant. Earlier messages of its conversation do not count.</summary>
    internal bool WouldWaitLonger(OpenTask task, int pending, TimeSpan time)
    {
        var (lines, key) = task.IsConversation ? (_readyLines, ReadyLineOf(task)) : LineOf(task, keptBy: null);
        return lines.GetValueOrDefault(key)?.Find(task.Tenant)?.WouldWaitLonger(task, pending, (long)time.TotalMilliseconds, _uptime()) == true;
    }

    /// <summary>Tries to start the conversations that only wait for a limit.</summary>
    internal void ServeReady(Func<OpenTask, bool> tryAssign)
    {
        if (_readyLines.Count > 0) Serve(_readyLines.Values, pool: "@", tryAssign);
    }

    /// <summary>Whether tasks with the same requirements already wait for an agent. They come first, unless they only wait for the limits of their tenants.</summary>
    public bool HasLineFor(OpenTask task)
    {
        var (lines, key) = LineOf(task, task.KeptBy);
        return lines.TryGetValue(key, out var line) && line.FindNext() is not null;
    }

    /// <summary>Tries to assign the waiting tasks, in order.</summary>
    public void Serve(Func<OpenTask, bool> tryAssign)
    {
        if (Count > 0) Serve(AllLines, pool: "", tryAssign);
    }

    /// <summary>Tries to assign the tasks that have waited for a limit or resource, which has room again.</summary>
    public void ServeFreed(Func<OpenTask, bool> tryAssign)
    {
        if (Count == 0) return;

        foreach (var hasRoom in (Func<OpenTask, bool>?[])[_limits.TakeFreed(), _resources.TakeFreed()])
            if (hasRoom is not null) Serve(AllLines.Where(line => line.FindNext() is { } next && hasRoom(next.MostUrgent)), pool: "", tryAssign);
    }

    /// <summary>Tries to assign the tasks that an agent with free capacity could do.</summary>
    public void ServePool(string pool, Func<OpenTask, bool> isForAgent, Func<OpenTask, bool> tryAssign)
    {
        if (_poolLines.Count > 0) Serve(_poolLines.Values.Where(line => line.FindNext() is { } next && isForAgent(next.MostUrgent)), pool, tryAssign);
    }

    /// <summary>Tries to start the next turn of a conversation.</summary>
    public void ServeConversation(string agentId, Func<OpenTask, bool> tryAssign)
    {
        if (_conversationLines.TryGetValue(new LineKey(agentId), out var line)) Serve([line], pool: "", tryAssign);
    }

    /// <param name="pool">The agents for which the lines compete. What a tenant has had of others does not count.</param>
    private void Serve(IEnumerable<WaitingLine> lines, string pool, Func<OpenTask, bool> tryAssign)
    {
        // Multiples of the golden ratio are spread evenly and never periodic, so this is not always the turn of the same tenant or agent.
        var isForLongestWaiting = (0.5 + (_turns / 1.618033988749895)) % 1 < ShareOfLongestWaiting;
        if (!_sharesByPool.TryGetValue(pool, out var shares)) _sharesByPool.Add(pool, shares = new(_limits));
        var next = new PriorityQueue<WaitingLine, (double Share, int Priority, long Rank, long Number)>();
        foreach (var line in lines) Enqueue(line);
        while (next.TryDequeue(out var line, out _))
        {
            if (line.FindNext() is not { } tenant) continue;

            var task = NextOf(tenant);
            if (!tryAssign(task)) continue;

            _turns++;
            Remove(task);
            line.EndTurn(tenant);
            if (next.Count > 0) shares.Count(tenant.Tenant);
            Enqueue(line);
        }

        OpenTask NextOf(TenantTasks tenant) => isForLongestWaiting ? tenant.LongestWaiting : tenant.MostUrgent;

        void Enqueue(WaitingLine line)
        {
            if (line.FindNext() is not { } tenant) return;

            var task = NextOf(tenant);
            next.Enqueue(line, (shares.Of(tenant.Tenant), isForLongestWaiting ? 0 : -task.Priority, task.Rank, task.Info.Number));
        }
    }

    private IEnumerable<WaitingLine> AllLines => _poolLines.Values.Concat(_conversationLines.Values);

    private static LineKey ReadyLineOf(OpenTask task) => new(AgentId.PoolOf(task.Request.Agent), task.Request.Capability);

    private (Dictionary<LineKey, WaitingLine> Lines, LineKey Key) LineOf(OpenTask task, ProgramVersion? keptBy)
    {
        var request = task.Request;

        // All turns of a conversation wait in one line, since it takes one at a time.
        if (task.IsConversation) return (_conversationLines, new LineKey(request.Agent));

        return (_poolLines, new LineKey(
            task.Worker is { } worker ? $"{request.Agent} {worker}" : request.Agent,
            request.Capability,
            request.Tags.Count == 0 ? "" : string.Join(',', request.Tags.Order(StringComparer.Ordinal)),
            request.VersionRange,
            task.IsSuspect ? task.Info.Crashes : 0,
            task.Info.DeclinedBy.Count == 0 ? "" : task.Id,
            task.Needs.Count == 0 ? "" : KeyOfNeeds(task),
            keptBy,
            request.Region));
    }

    // Sub-tasks can use what their ancestors have reserved, so they may start while others wait for the same resource.
    // A tenant with a quota has lines of its own, so that it blocks no others.
    private string KeyOfNeeds(OpenTask task) =>
        $"{string.Join(',', task.Needs)} {(task.HasAncestorWithNeeds ? task.Request.ParentId : "")} "
        + (_limits.Quotas.Limits(task) ? task.Tenant : "");

    private readonly record struct LineKey(
        string Agent, string Capability = "", string Tags = "", string VersionRange = "", long Crashes = 0, string Declined = "", string Needs = "",
        ProgramVersion? KeptBy = null, string Region = "");
}
