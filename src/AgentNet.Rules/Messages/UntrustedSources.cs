using System.Text;

namespace AgentNet.Messages;

/// <summary>A set is shared by many messages, and never changes. Null stands for the empty one.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class UntrustedSources
{
    /// <summary>Stands for all sources beyond <see cref="MaxCount"/>.</summary>
    private const string Others = "others";

    private const int MaxCount = 8;
    private const int MaxNameLength = 100;

    /// <exception cref="ArgumentException">A name is empty.</exception>
    internal static UntrustedSources? Of(IEnumerable<string> names) => Add(known: null, names.Select(name => string.IsNullOrWhiteSpace(name)
        ? throw new ArgumentException("An untrusted source has no name. Give it one that approvers understand, such as \"mail\".", nameof(names))
        : string.Concat(name.Trim().EnumerateRunes().Where(rune => !Rune.IsControl(rune)).Take(MaxNameLength))));

    /// <summary>Returns <paramref name="known"/> itself if it would not change.</summary>
    internal static UntrustedSources? Union(UntrustedSources? known, UntrustedSources? added) =>
        known is null || added is null ? known ?? added : Add(known, added.Names);

    /// <summary>Returns the sources that <paramref name="known"/> lacks.</summary>
    internal static UntrustedSources? Except(UntrustedSources? sources, UntrustedSources? known) =>
        known is null || sources is null ? sources : Add(known: null, sources.Names.Except(known.Names));

    internal string Describe() => string.Join(", ", Names);

    private static UntrustedSources? Add(UntrustedSources? known, IEnumerable<string> added)
    {
        var names = new SortedSet<string>(known?.Names ?? [], StringComparer.Ordinal);
        foreach (var name in added.Where(name => !names.Contains(name))) names.Add(names.Count(one => one != Others) < MaxCount ? name : Others);
        return names.Count == (known?.Names.Count ?? 0) ? known : new UntrustedSources { Names = { names } };
    }
}
