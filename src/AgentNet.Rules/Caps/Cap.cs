using System.Globalization;
using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Caps;

/// <summary>One entry of AgentNet:Caps: whom it limits, and in which periods.</summary>
internal sealed class Cap(string name, CapOptions options)
{
    public const string ForTenant = "tenant", ForPerson = "person", ForNetwork = "network", ForLabel = "label";
    public const string Second = "second", Minute = "minute", Hour = "hour", Day = "day", Month = "month";
    public const string Refuse = "refuse", Wait = "wait", Ask = "ask";
    public const string TimeFormat = "yyyy-MM-dd HH:mm 'UTC'";

    private readonly HashSet<string> _only = KeysOf(options, options.Only);
    private readonly HashSet<string> _except = KeysOf(options, options.Except);

    public string Name => name;

    public CapOptions Options => options;

    public static Cap[] Select(IReadOnlyDictionary<string, CapOptions> all, Func<CapOptions, bool> isWanted) =>
        [.. all.Where(cap => isWanted(cap.Value)).OrderBy(cap => cap.Key, StringComparer.Ordinal).Select(cap => new Cap(cap.Key, cap.Value))];

    public static string Describe(long time) => DateTimeOffset.FromUnixTimeMilliseconds(time).ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>Returns whose allowance a request to a model uses, or null if this cap does not limit it. Keys have only hashes of people and labels.</summary>
    public string? FindKey(string tenant, string mark) => options.For switch
    {
        ForNetwork => "",
        _ when options.Tenant != "" && options.Tenant != tenant => null,
        ForTenant => Includes(tenant) ? tenant : null,
        _ => Includes(mark) ? $"{tenant} {mark}" : null,
    };

    /// <summary>Returns whose allowance a task uses, or null if this cap does not count it.</summary>
    public string? FindKey(TaskInfo task) => FindKey(task.Request, task.Origin);

    /// <inheritdoc cref="FindKey(TaskInfo)"/>
    /// <param name="origin">Work that follows from a task with the same key counts no more than a sub-task. It might wait for that task otherwise.</param>
    public string? FindKey(TaskRequest task, WorkOrigin? origin)
    {
        if (task.ParentId != "" || task.IsQuestion || !Counts(task.Capability)) return null;

        var key = FindKey(TenantId.TenantOf(task.Id), task.Person, task.Labels);
        return origin is not null && origin.Counted.Any(Counts) && key == FindKey(origin.Tenant, origin.Person, origin.Labels) ? null : key;
    }

    public int FirstDayOf(int day) => options.Per == Month ? CostUnits.FirstOfMonth(day) : day;

    /// <summary>Returns until when something that happens at a time counts.</summary>
    public long EndOf(long time) => options.Per switch
    {
        Second => time + 1000,
        Minute => time + 60_000,
        Hour => time + 3_600_000,
        Day => (CostUnits.DayOf(time) + 1) * CostUnits.MillisecondsPerDay,
        _ => CostUnits.DayOf(CostUnits.DateOf(FirstDayOf(CostUnits.DayOf(time))).AddMonths(1)) * CostUnits.MillisecondsPerDay,
    };

    private static HashSet<string> KeysOf(CapOptions options, string[] values) => [.. options.For == ForTenant ? values : values.Select(PersonId.MarkOf)];

    // System tasks have a capability that starts with '.'.
    private bool Counts(string capability) => !capability.StartsWith('.') && (options.Capability == "" || options.Capability == capability);

    private string? FindKey(string tenant, string person, IEnumerable<string> labels) => FindKey(tenant, PersonId.MarkOf(options.For switch
    {
        ForPerson => person,
        ForLabel => labels.Select(label => label.Split('=', 2)).FirstOrDefault(label => label.Length == 2 && label[0] == options.Label)?[1] ?? "",
        _ => "",
    }));

    private bool Includes(string value) => value != "" && !_except.Contains(value) && (_only.Count == 0 || _only.Contains(value));
}
