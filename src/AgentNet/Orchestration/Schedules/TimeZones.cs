using System.Globalization;
using System.Text.RegularExpressions;
using AgentNet.Common;
using TimeZoneConverter;

namespace AgentNet.Orchestration.Schedules;

/// <summary>Finds time zones by their names in the IANA database or in Windows, on every system.</summary>
internal static partial class TimeZones
{
    public const string Utc = "UTC";

    // Shorter names of different places are too similar, such as Dali and Dili.
    private const int MinLengthToCorrect = 5;

    /// <summary>Finds a time zone; UTC if the name is empty.</summary>
    public static TimeZoneInfo Find(string name)
    {
        if (name is "" or Utc) return TimeZoneInfo.Utc;
        if (TZConvert.TryGetTimeZoneInfo(name, out var zone)) return zone;

        throw new AgentNetException("invalid-schedule", IsKnown(name)
            ? $"This machine has no data of the time zone '{name}'. Install the package tzdata; small container images lack it."
            : $"There is no time zone '{name}'{Suggest(name)} Name a large city that has your time, like Europe/Berlin.");
    }

    /// <summary>Returns why a zone that exists is most likely not the one that is meant, or null.</summary>
    public static string? FindAmbiguity(string name) => name.ToUpperInvariant() switch
    {
        "EST" => "The zone EST has no summer time. Write America/New_York for Eastern Time, or Etc/GMT+5 for UTC-5 all year.",
        "MST" => "The zone MST has no summer time. Write America/Denver for Mountain Time, or America/Phoenix for UTC-7 all year.",
        "LOCALTIME" => "The zone localtime is another one on each node. Name a large city that has your time, like Europe/Berlin.",
        _ => null,
    };

    public static string? FindWarning(string name) =>
        name.StartsWith("Etc/", StringComparison.Ordinal) && HoursOf(name["Etc/".Length..]) is not (null or 0) and var hours
            ? $"{name} is UTC{-hours:+0;-0}: these names have the opposite sign."
            : null;

    /// <summary>Converts a time for people. It stays in UTC if this machine lacks the time zone.</summary>
    public static DateTimeOffset Convert(long milliseconds, string name)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
        return TZConvert.TryGetTimeZoneInfo(name, out var zone) ? TimeZoneInfo.ConvertTime(time, zone) : time;
    }

    /// <summary>Returns the name in the IANA database, which people and all systems understand.</summary>
    public static string NameOf(string name) =>
        TZConvert.KnownIanaTimeZoneNames.FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? (TZConvert.TryWindowsToIana(name, out var converted) ? converted : name is "" ? Utc : name);

    private static bool IsKnown(string name) => TZConvert.KnownIanaTimeZoneNames.Contains(name, StringComparer.OrdinalIgnoreCase) || TZConvert.TryWindowsToIana(name, out _);

    /// <summary>People often write an offset, or only the city. A name that is merely similar, such as Beirut for Beijing, has another time.</summary>
    private static string Suggest(string name)
    {
        if (HoursOf(name) is { } hours && $"Etc/GMT{-hours:+0;-0}" is var fixedZone && IsKnown(fixedZone))
            return $". For this offset all year, write {fixedZone}: these names have the opposite sign.";

        var typed = name.Replace(' ', '_').Split('/');
        var inRegion = TZConvert.KnownIanaTimeZoneNames.Select(known => known.Split('/'))
            .Where(known => known is [not "Etc", _, ..] && (typed.Length == 1 || NearestName.IsNear(typed[0], known[0]))).ToList();
        var found = inRegion.FindAll(known => known[^1].Equals(typed[^1], StringComparison.OrdinalIgnoreCase));
        if (found.Count == 0 && typed[^1].Length >= MinLengthToCorrect) found = inRegion.FindAll(known => NearestName.IsNear(typed[^1], known[^1]));
        var names = found.Select(known => $"'{string.Join('/', known)}'").Order(StringComparer.Ordinal);
        return found.Count == 0 ? "." : $"; did you mean {string.Join(" or ", names)}?";
    }

    /// <summary>Reads an offset of whole hours, such as UTC+1 or -05:00.</summary>
    private static int? HoursOf(string name) =>
        Offset().Match(name) is { Success: true } offset ? int.Parse(offset.Groups["hours"].Value, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"^(UTC|GMT)? ?(?<hours>[+-][0-9][0-9]?)(:?00)?\z", RegexOptions.IgnoreCase)]
    private static partial Regex Offset();
}
