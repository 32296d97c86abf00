using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Caps;

/// <summary>
/// The caps on tokens and money. They store nothing of their own: a new coordinator adds up the stored costs, the unstored ones and the running
/// reservations. So a cap also counts what was used before it was set.
/// </summary>
internal sealed class SpendingCaps(IReadOnlyDictionary<string, CapOptions> options)
{
    private const int MaxNamedOfCap = 20;

    private readonly Cap[] _caps = Cap.Select(options, cap => cap.LimitsModels);
    private readonly Dictionary<(Cap Cap, string Key, int FirstDay), Allowance> _allowances = [];

    // With what the log has said last about each.
    private readonly Dictionary<Allowance, (int Extensions, bool IsReached)?> _nearlyUsed = [];
    private int _lastDay;

    public bool IsEmpty => _caps.Length == 0;

    /// <param name="read">Returns the sums of all people, or else of all tenants, from a day on.</param>
    public void Load(CostLedger ledger, Func<bool, int, IEnumerable<StoredUse>> read, long now)
    {
        _allowances.Clear();
        _nearlyUsed.Clear();
        var today = CostUnits.DayOf(now);
        foreach (var cap in _caps)
            foreach (var use in read(cap.Options.For == Cap.ForPerson, cap.FirstDayOf(today)))
                Add(Find(cap, use.Tenant, use.Person, use.Mark, today), use.Tokens, use.Nanos, isRunning: false);
        foreach (var change in ledger.Unstored.All) Count(change.Use, change.TakesBack ? -1 : 1, isRunning: false);
        foreach (var use in ledger.Running) Count(use, 1, isRunning: true);
    }

    public void Count(ModelUse use, int sign, bool isRunning)
    {
        var usage = use.Step.Usage;
        var tokens = CostUnits.Limit(usage.InputTokens) + CostUnits.Limit(usage.OutputTokens);
        foreach (var cap in _caps)
            Add(Find(cap, use.Tenant, use.IsForgotten ? "" : use.Person, use.Mark, use.Day), sign * tokens, sign * CostUnits.ToNanos(usage.Cost), isRunning);
    }

    public bool Limits(TaskRequest task) =>
        !IsEmpty && Array.Exists(_caps, cap => cap.FindKey(TenantId.TenantOf(task.Id), PersonId.MarkOf(task.Person)) is not null);

    /// <summary>Returns the allowances from which a request of a task is taken now.</summary>
    public Allowance[] FindAll(TaskRequest task, long now)
    {
        if (IsEmpty) return [];

        var today = CostUnits.DayOf(now);
        if (today != _lastDay) RemovePast(now);
        _lastDay = today;
        return [.. _caps.Select(cap => Find(cap, TenantId.TenantOf(task.Id), task.Person, PersonId.MarkOf(task.Person), today)).OfType<Allowance>()];
    }

    public void SetReached(Allowance allowance)
    {
        allowance.IsReached = true;
        _nearlyUsed.TryAdd(allowance, null);
    }

    public void Forget(string tenant, string person)
    {
        foreach (var allowance in _allowances.Values.Where(allowance => allowance.Person == person && allowance.Tenant == tenant)) allowance.Person = "";
    }

    /// <summary>Returns the fullest allowances of each cap, from 80 % on.</summary>
    public IEnumerable<CapUse> Summarize(long now) => FindNearlyUsed(now).GroupBy(allowance => allowance.Cap)
        .SelectMany(cap => cap.OrderByDescending(allowance => allowance.Share).Take(MaxNamedOfCap)).Select(allowance => allowance.Describe());

    /// <summary>Returns the allowances that have passed 80 % or were reached since the last call.</summary>
    public List<CapUse> TakeWarnings(long now)
    {
        var changed = FindNearlyUsed(now).Where(allowance => _nearlyUsed[allowance] is not { } logged
            || logged.Extensions != allowance.Extensions || (allowance.IsReached && !logged.IsReached)).ToList();
        foreach (var allowance in changed) _nearlyUsed[allowance] = (allowance.Extensions, allowance.IsReached);
        return changed.ConvertAll(allowance => allowance.Describe());
    }

    private IEnumerable<Allowance> FindNearlyUsed(long now) => _nearlyUsed.Keys.Where(allowance => allowance.EndsAt > now && allowance.IsNearlyUsed);

    private void Add(Allowance? allowance, long tokens, long nanos, bool isRunning)
    {
        allowance?.Add(tokens, nanos, isRunning);
        if (allowance is { IsNearlyUsed: true }) _nearlyUsed.TryAdd(allowance, null);
    }

    private Allowance? Find(Cap cap, string tenant, string person, string mark, int day)
    {
        if (cap.FindKey(tenant, mark) is not { } key) return null;

        var firstDay = cap.FirstDayOf(day);
        if (!_allowances.TryGetValue((cap, key, firstDay), out var allowance)) _allowances[(cap, key, firstDay)] = allowance = new(cap, key, firstDay, tenant);
        if (person != "" && cap.Options.For == Cap.ForPerson) allowance.Person = person;
        return allowance;
    }

    /// <summary>Keeps a period for another day, in case the clock is set back.</summary>
    private void RemovePast(long now)
    {
        foreach (var (key, allowance) in _allowances.Where(entry => entry.Value.EndsAt < now - CostUnits.MillisecondsPerDay).ToList())
        {
            _allowances.Remove(key);
            _nearlyUsed.Remove(allowance);
        }
    }
}
