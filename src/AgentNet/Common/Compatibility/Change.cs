using System.Reflection;
using System.Runtime.CompilerServices;

namespace AgentNet.Common.Compatibility;

/// <summary>
/// One difference between the defaults of a release and those before it. Each release lists its own in a file beside this one.
/// Code asks the options whether they have a change, and never compares releases. CONTRIBUTING.md tells how to add one.
/// </summary>
/// <param name="release">The first defaults that have it.</param>
/// <param name="page">Where the manual explains it, below the folder docs.</param>
internal sealed partial class Change(string release, string page, [CallerMemberName] string name = "")
{
    public static IReadOnlyList<Change> All => field ??=
    [
        .. from member in typeof(Change).GetFields(BindingFlags.Public | BindingFlags.Static)
           orderby member.MetadataToken
           select (Change)member.GetValue(null)!,
    ];

    public string Name => name;

    public string Release => release;

    public string Page => page;

    /// <summary>The situation in which the defaults differ.</summary>
    public required string When { get; init; }

    public required string Before { get; init; }

    public required string After { get; init; }

    /// <summary>The setting that also makes this change by itself, if there is one. Code then reads that setting.</summary>
    public Default? Setting { get; init; }

    /// <summary>Whether a task keeps the side that it began with, since the other one could change its replay.</summary>
    public bool StaysWithTask { get; init; }

    /// <summary>What can happen to a program without it, for `agentnet doctor`. Null unless it is a safeguard.</summary>
    public string? Risk { get; init; }

    public bool IsIn(string? defaults) => DefaultSettings.Includes(defaults, release);

    /// <summary>The default of a setting, with and without the change.</summary>
    public sealed record Default(string Key, string After = "true", string? Before = "false");
}
