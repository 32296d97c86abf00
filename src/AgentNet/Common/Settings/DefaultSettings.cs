using System.Diagnostics.CodeAnalysis;

namespace AgentNet.Common.Settings;

/// <summary>
/// The values of AgentNet:Defaults. A better default that would change what a released program does is listed here, and applies only to programs that
/// name its release.
/// </summary>
internal static class DefaultSettings
{
    public const string Key = $"{AgentNetOptions.Section}:{nameof(AgentNetOptions.Defaults)}";

    /// <summary>The release whose defaults are those of the options' properties.</summary>
    public const string First = "0.2";

    /// <summary>The oldest first. Each release also has the defaults of those before it.</summary>
    private static readonly (string Release, Dictionary<string, string> Settings)[] Releases =
    [
        (First, []),
        ("0.3", new()
        {
            ["AgentNet:CompactConversations"] = "true",
            ["AgentNet:Tasks:ChangedCalls"] = "hold",
            ["AgentNet:Tasks:HoldChangedValues"] = "true",
            ["AgentNet:Tasks:HoldChangedReplays"] = "true",
            ["AgentNet:Tasks:KeepLimitsAfterCalls"] = "true",
            ["AgentNet:Tasks:WithdrawLostQuestions"] = "true",
            ["AgentNet:Tasks:HoldRetryAfterCleanup"] = "true",
            ["AgentNet:Tasks:SleepOnQuestions"] = "true",
            ["AgentNet:Tasks:SleepOnCalls"] = "true",
            ["AgentNet:Tasks:PassOrigin"] = "true",
            ["AgentNet:Tasks:RefuseUnderOverload"] = "true",
            ["AgentNet:Tasks:WaitForModels"] = "true",
            ["Gateway:ReplaceByHistory"] = "true",
        }),
        ("0.4", new()
        {
            ["AgentNet:Tasks:SharePerPerson"] = "0.1",
            ["Gateway:AllowWithoutKeys"] = "false",
        }),
    ];

    public static string Newest => Releases[^1].Release;

    private static string Advice => $"Use {string.Join(" or ", Releases.Select(known => known.Release))}.";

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

    /// <summary>Returns the settings of all releases that the configuration does not set by themselves.</summary>
    public static IEnumerable<string> FindUnset(IConfiguration configuration) =>
        Releases.SelectMany(known => known.Settings.Keys).Distinct().Where(key => configuration[key] is null);

    /// <summary>Returns the settings that the configuration chooses with AgentNet:Defaults, those of the newest release first.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Of(IConfiguration configuration)
    {
        var release = configuration[Key] ?? First;
        var index = IndexOf(release);
        return index >= 0
            ? Releases[..(index + 1)].Reverse().SelectMany(known => known.Settings)
            : throw new AgentNetException(
                "invalid-setting",
                $"{SettingPlace.Find(configuration, Key)}'{Key}' cannot be '{release}'. {Advice}");
    }

    private static int IndexOf(string? release) => Array.FindIndex(Releases, known => known.Release == release);

    /// <summary>The release that the program has named in code.</summary>
    public sealed record InCode(string Release);
}
