using System.Globalization;

namespace AgentNet.Common.Settings;

/// <summary>
/// The settings after which data is deleted. Release 0.2a read them with TimeSpan.Parse, for which "30" is 30 days and "72:00:00" is 72 days.
/// </summary>
internal static class RetentionSettings
{
    private static readonly string[] Keys = ["AgentNet:Tasks:Retention", "AgentNet:ForgetConversationsAfter"];

    /// <summary>Reads a number without a unit as days, if the key is one of these settings.</summary>
    public static bool TryReadDays(string key, string value, out TimeSpan duration)
    {
        duration = default;
        return Keys.Contains(key, StringComparer.OrdinalIgnoreCase)
            && int.TryParse(value, CultureInfo.InvariantCulture, out _)
            && TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out duration);
    }

    /// <summary>Returns a warning for each value that may not mean what its author has meant.</summary>
    public static IEnumerable<string> FindWarnings(IConfiguration configuration)
    {
        foreach (var key in Keys)
        {
            if (configuration[key] is not { } value || !TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var earlier)) continue;

            if (!Duration.TryParse(value, out var duration))
            {
                yield return $"'{key}' is '{value}', without a unit, and is read as days. Write {earlier.Days}d.";
            }
            else if (duration < earlier)
            {
                yield return $"'{key}' is '{value}', so data is deleted after {(int)duration.TotalHours} hours. "
                    + $"Release 0.2a read this as {earlier.Days} days. Write {earlier.Days}d to keep data for so long, or {(int)duration.TotalHours}h.";
            }
        }
    }
}
