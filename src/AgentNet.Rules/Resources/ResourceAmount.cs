using System.Globalization;

namespace AgentNet.Resources;

/// <summary>An amount of a countable resource of a node, such as "gpu=1", "cpu=0.5" or "memory=4Gi".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ResourceAmount(string Name, decimal Amount)
{
    internal const string Advice = "Write it like gpu=1, cpu=0.5 or memory=4Gi. Only cpu can be a fraction.";

    private const string Cpu = "cpu";
    private const int MaxNameLength = 50;
    private const decimal SmallestPart = 0.001m;
    private const decimal MaxAmount = 1_000_000_000_000_000;

    private static readonly (string Suffix, decimal Size)[] Units = [("Ti", 1L << 40), ("Gi", 1L << 30), ("Mi", 1L << 20), ("Ki", 1L << 10)];

    public static bool TryParse(string text, out ResourceAmount resource)
    {
        resource = default;
        if (text.Split('=') is not [var name, var value]) return false;

        // Settings files ignore dashes in names, so resources have none.
        name = name.Trim().ToLowerInvariant();
        if (name.Length is 0 or > MaxNameLength || !name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_')) return false;

        var (suffix, size) = Array.Find(Units, unit => value.EndsWith(unit.Suffix, StringComparison.Ordinal));
        if (suffix is not null) value = value[..^suffix.Length];
        if (!decimal.TryParse(value, NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingWhite | NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var number)) return false;
        if (number is <= 0 or > MaxAmount || number * (suffix is null ? 1 : size) is var amount && (amount > MaxAmount || amount % (name == Cpu ? SmallestPart : 1) != 0)) return false;

        resource = new ResourceAmount(name, amount);
        return true;
    }

    /// <summary>Reads an amount from the settings, where it can also be 0. Returns null if it is not valid.</summary>
    internal static ResourceAmount? ReadSetting(KeyValuePair<string, string> setting)
    {
        var isZero = setting.Value?.Trim() == "0";
        if (!TryParse($"{setting.Key}={(isZero ? "1" : setting.Value)}", out var resource)) return null;

        return isZero ? resource with { Amount = 0 } : resource;
    }

    /// <summary>Reads the needs of a task. They were checked when it was submitted.</summary>
    internal static IReadOnlyList<ResourceAmount> ReadAll(IReadOnlyCollection<string> needs)
    {
        if (needs.Count == 0) return [];

        var amounts = new List<ResourceAmount>();
        foreach (var need in needs)
            if (TryParse(need, out var amount)) amounts.Add(amount);
        return amounts;
    }

    /// <summary>Returns the largest amount of each resource.</summary>
    internal static IReadOnlyList<ResourceAmount> Largest(IEnumerable<ResourceAmount> needs) =>
        [.. needs.GroupBy(need => need.Name).Select(same => same.MaxBy(need => need.Amount)).OrderBy(need => need.Name, StringComparer.Ordinal)];

    /// <summary>Whether a node with these resources has enough for a task that runs there alone.</summary>
    internal static bool Cover(IReadOnlyList<ResourceAmount> node, IReadOnlyList<ResourceAmount> needs) => needs.All(need => Find(node, need.Name) >= need.Amount);

    /// <summary>Returns how much a node has of a resource.</summary>
    internal static decimal Find(IReadOnlyList<ResourceAmount> node, string name) => node.FirstOrDefault(resource => resource.Name == name).Amount;

    /// <summary>Formats an amount without its name: "4Gi". Only amounts from 1Mi have a unit.</summary>
    public static string Format(decimal amount)
    {
        var (suffix, size) = Array.Find(Units[..3], unit => amount >= unit.Size && amount % unit.Size == 0);
        return suffix is null ? amount.ToString("0.###", CultureInfo.InvariantCulture) : $"{amount / size:0}{suffix}";
    }

    public override string ToString() => $"{Name}={Format(Amount)}";
}
