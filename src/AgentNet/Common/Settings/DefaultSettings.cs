namespace AgentNet;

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
        }),
    ];

    /// <summary>Returns the settings that the configuration chooses with AgentNet:Defaults, those of the newest release first.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Of(IConfiguration configuration)
    {
        var release = configuration[Key] ?? First;
        var index = Array.FindIndex(Releases, known => known.Release == release);
        return index >= 0
            ? Releases[..(index + 1)].Reverse().SelectMany(known => known.Settings)
            : throw new AgentNetException(
                "invalid-setting",
                $"{SettingPlace.Find(configuration, Key)}'{Key}' cannot be '{release}'. Use {string.Join(" or ", Releases.Select(known => known.Release))}.");
    }
}
