using Microsoft.Extensions.Hosting;

namespace Support;

/// <summary>Chooses the defaults for the hosts of all tests, stories and benchmarks.</summary>
internal static class TestDefaults
{
    /// <summary>The release that new programs name.</summary>
    public const string Newest = "0.5";

    public const string Oldest = "0.2";

    /// <summary>The newest release, except under the profile "oldest".</summary>
    public static string Release { get; } =
        Environment.GetEnvironmentVariable("AGENTNET_PROFILE")?.Split(',').Contains("oldest") == true ? Oldest : Newest;

    /// <summary>How often the rules judge a call again after its last yes.</summary>
    public static int Rechecks => Release == Newest ? 1 : 0;

    /// <summary>The setting that gives a host the oldest defaults, under any profile.</summary>
    public static (string Key, string Value) OldestSetting => ("AgentNet:Defaults", Oldest);

    /// <summary>Settings for a test whose host must have only the defaults that the test names.</summary>
    public static (string Key, string Value)[] None => [("AgentNet:Defaults", null!), ("Gateway:AllowWithoutKeys", null!)];

    /// <summary>Tests do not run in the environment Development, and most of their clients have no keys.</summary>
    public static (string Key, string Value)[] Settings => [("AgentNet:Defaults", Release), ("Gateway:AllowWithoutKeys", "true")];

    /// <summary>Adds the <see cref="Settings"/> that the host does not have yet. Call it before AddAgentNet.</summary>
    public static T UseTestDefaults<T>(this T builder)
        where T : IHostApplicationBuilder
    {
        foreach (var (key, value) in Settings) builder.Configuration[key] ??= value;
        return builder;
    }
}
