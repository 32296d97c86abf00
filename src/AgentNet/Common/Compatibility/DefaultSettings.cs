using System.Diagnostics.CodeAnalysis;

namespace AgentNet.Common.Compatibility;

/// <summary>The values of AgentNet:Defaults. Each has its own <see cref="Change"/>s, and those of the values before it.</summary>
internal static class DefaultSettings
{
    public const string Key = "AgentNet:Defaults";
    public const string EarlierTasksKey = "AgentNet:DefaultsOfEarlierTasks";

    /// <summary>The release whose defaults are those of the options' properties.</summary>
    public const string First = "0.2";

    /// <summary>What release 0.3 did for a program that named no defaults. Release 0.4 gave such a program those of 0.2.</summary>
    public const string Unnamed03 = "0.3-unnamed";

    public const string Newest = "0.5";

    /// <summary>The oldest first.</summary>
    public static string[] All { get; } = [First, Unnamed03, "0.3", "0.4", Newest];

    public static string Advice => $"Use {string.Join(" or ", All)}.";

    public static bool IsKnown([NotNullWhen(true)] string? release) => IndexOf(release) >= 0;

    /// <summary>Whether a release is known, and has the defaults of another.</summary>
    public static bool Includes([NotNullWhen(true)] string? release, string other) => IndexOf(release) >= IndexOf(other);

    /// <summary>Applies the release that a program names in code, unless the configuration names one.</summary>
    public static void UseDefaults(this IHostApplicationBuilder builder, string defaults)
    {
        ArgumentNullException.ThrowIfNull(defaults);
        if (!IsKnown(defaults)) throw new ArgumentException($"The defaults cannot be '{defaults}'. {Advice}", nameof(defaults));

        // A source at the start of the list would reload all others, and lose the values that the program has assigned.
        if (builder.Configuration[Key] is null) builder.Configuration.AddInMemoryCollection([new(Key, defaults)]);
        builder.Services.AddSingleton(new InCode(defaults));
    }

    /// <summary>Returns the settings that the configuration chooses with AgentNet:Defaults.</summary>
    public static IEnumerable<Change.Default> Of(IConfiguration configuration) =>
        Change.All.Where(change => change.IsIn(configuration[Key])).Select(change => change.Setting).OfType<Change.Default>();

    private static int IndexOf(string? release) => Array.IndexOf(All, release);

    /// <summary>The release that the program has named in code.</summary>
    public sealed record InCode(string Release);
}
