using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>
/// Keeps one person from using up a limit that all share: the open tasks of the network or of a tenant, and the conversations that answer at a time.
/// See docs/deploy/overload.md.
/// </summary>
internal sealed class PersonShares(TaskOptions options, TaskLimits limits)
{
    // One waiting approval in a team is three tasks, so a tenth of a small limit would allow hardly any work.
    private const int SmallestShare = 10;

    private readonly Dictionary<(string Tenant, string Person), HashSet<OpenTask>> _inMemory = [];

    // Tasks in the store count only against the limit of a tenant, which also bounds these tables. A task is removed by its number, since the
    // events of a forgotten person no longer name them.
    private readonly Dictionary<long, string> _storedSleepers = [];
    private readonly Dictionary<string, int> _storedByOwner = [];

    /// <summary>The tenant and the mark of the person of each sleeping task that counts, by the task's number.</summary>
    public IDictionary<long, string> StoredSleepers => _storedSleepers;

    private bool IsOff => options.SharePerPerson >= 1;

    public void CountOpen(OpenTask task, int change)
    {
        if (!Counts(task)) return;

        var key = (task.Tenant, task.Info.Owner);
        if (change > 0) (_inMemory.GetValueOrDefault(key) ?? (_inMemory[key] = [])).Add(task);
        else if (_inMemory.TryGetValue(key, out var tasks) && tasks.Remove(task) && tasks.Count == 0) _inMemory.Remove(key);
    }

    public void CountStored(OpenTask task, int change)
    {
        if (change < 0) RemoveStored(task.Info.Number);
        else if (Counts(task) && limits.MaxOpenOf(task.Tenant) is not null) AddStored(task.Info.Number, KeyOf(task.Tenant, task.Info.Owner));
    }

    public void AddStored(long number, string owner)
    {
        if (_storedSleepers.TryAdd(number, owner)) _storedByOwner[owner] = _storedByOwner.GetValueOrDefault(owner) + 1;
    }

    /// <summary>Rejects the requests of a person beyond their share. Sub-tasks and questions belong to accepted work, and always pass.</summary>
    public Problem? CheckOpen(IEnumerable<TaskRequest> added)
    {
        if (IsOff) return null;

        foreach (var ((tenant, person), count) in added.Where(IsRequestOfPerson).CountBy(request => (TenantId.TenantOf(request.Id), request.Person)))
        {
            var inMemory = _inMemory.GetValueOrDefault((tenant, person))?.Count ?? 0;
            if (Check(inMemory, count, options.MaxOpen) is { } ofNetwork) return ofNetwork;
            if (limits.MaxOpenOf(tenant) is { } max && Check(inMemory + _storedByOwner.GetValueOrDefault(KeyOf(tenant, person)), count, max) is { } ofTenant)
                return ofTenant;
        }

        return null;
    }

    /// <summary>Rejects a message that would wait for a slot, if its person has their share of slots already. Paused answers have none.</summary>
    public Problem? CheckSlots(OpenTask message, long slots)
    {
        if (IsOff || !IsRequestOfPerson(message.Request) || !_inMemory.TryGetValue((message.Tenant, message.Request.Person), out var tasks)) return null;

        // A conversation answers one message at a time.
        var active = tasks.Where(task => task is { IsConversation: true, Parent: null, Info.PausedSince: 0 }).Select(task => task.Request.Agent).ToHashSet();
        return active.Count < ShareOf(slots) || active.Contains(message.Request.Agent)
            ? null
            : new Problem(Problem.RateLimited, "The service is busy, and you have your share of running answers. Try again when one has finished.");
    }

    private static bool IsRequestOfPerson(TaskRequest request) =>
        request is { Person: not "", ParentId: "", IsQuestion: false } && !request.Capability.StartsWith('.');

    private static string KeyOf(string tenant, string person) => $"{tenant} {PersonId.MarkOf(person)}";

    // The person can neither see nor end the events of their questions.
    private bool Counts(OpenTask task) => !IsOff && task.Info.Owner != "" && !QuestionEvents.Is(task.Request);

    private long ShareOf(long limit) => Math.Max((long)Math.Round(limit * options.SharePerPerson), Math.Clamp(limit / 2, 1, SmallestShare));

    private Problem? Check(int open, int added, long limit)
    {
        var share = ShareOf(limit);
        if (open + added <= share) return null;

        var advice = added > share ? "Send fewer at once." : "Try again when an earlier request has finished, or stop one that waits.";
        return new Problem(Problem.RateLimited, $"You have {open} open tasks, and your share is {share}. Nothing was accepted. {advice}");
    }

    private void RemoveStored(long number)
    {
        if (_storedSleepers.Remove(number, out var owner) && --_storedByOwner[owner] == 0) _storedByOwner.Remove(owner);
    }
}
