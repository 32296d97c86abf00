using System.Text.RegularExpressions;

namespace AgentNet.Orchestration.Schedules;

/// <summary>Translates the expressions of AWS EventBridge, Quartz and Go. Cronos accepts many of them, but finds other times.</summary>
internal static partial class CronDialects
{
    private const string Any = "*";
    private const string NoValue = "?";

    private static readonly string[] Weekdays = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    /// <summary>Returns the same times in our form. If that is not possible, returns the expression unchanged, and why.</summary>
    public static (string Times, string? Problem) Translate(string times)
    {
        if (Interval().Match(times) is { Success: true } interval) return ($"every {interval.Groups["length"].Value.Trim()}", null);

        var aws = AwsCron().Match(times);
        return FieldsOf(aws.Success ? aws.Groups["fields"].Value : times) switch
        {
            [var first, ..] when first.Split('=') is ["TZ" or "CRON_TZ", var zone] => (times, $"Remove {first}, and set the zone of the schedule to {zone}."),

            // AWS has no seconds, ends with the year, and has ? for one of the two days. In all other dialects, these are the places of hour and month.
            [var minute, var hour, var day, not NoValue and var month, var weekday, not NoValue and var year]
                when aws.Success || day == NoValue != (weekday == NoValue) => WithoutYear(times, [minute, hour, day, month], weekday, year),
            _ when aws.Success => (times, "An expression of AWS has 6 fields: minute, hour, day, month, weekday and year."),
            [_, _, NoValue, _, _, _] or [_, _, _, _, NoValue, _] => (times, "Only the day or the weekday can be ?."),
            [_, _, _, _, _, var last] when Year().IsMatch(last) => (times, "A schedule cannot name a year."),

            // Quartz has seconds first, and may end with the year.
            [var second, var minute, var hour, var day, var month, var weekday, var year] when day == NoValue || !WeekdayNumber().IsMatch(weekday)
                => WithoutYear(times, [second, minute, hour, day, month], weekday, year),
            [_, _, _, _, _, var weekday, _] => (times, FindAmbiguity(weekday) ?? "Write the names of the weekdays, such as MON-FRI."),
            [_, _, _, NoValue, _, var weekday] => (times, FindAmbiguity(weekday)),
            _ => (times, null),
        };
    }

    /// <summary>Whether an expression in our form limits both the day and the weekday. A crontab then runs on either, and Cronos only if both match.</summary>
    public static bool LimitsBothDays(string times) => FieldsOf(times) is [_, _, .., [not ('*' or '?'), ..], _, [not ('*' or '?'), ..]];

    public static string[] FieldsOf(string times) => times.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static (string Times, string? Problem) WithoutYear(string times, string[] fields, string weekday, string year) =>
        year != Any ? (times, "Its last field is the year, and a schedule cannot name one. For every year, write *.")
        : ToNames(weekday, sunday: 1) is not { } names ? (times, "In an expression with a year, weekdays are 1 (SUN) to 7 (SAT). Write their names.")
        : (string.Join(' ', [.. fields, names]).Replace(NoValue, Any), null);

    private static string? FindAmbiguity(string weekday) => WeekdayNumber().IsMatch(weekday) && ToNames(weekday, sunday: 1) is { } quartz
        ? $"Quartz reads the weekday {weekday} as {quartz}, and Spring and cron as {ToNames(weekday, sunday: 0)}. Write the names that you mean."
        : null;

    /// <summary>Replaces the numbers of weekdays by names, which mean the same everywhere. Returns null if one is out of range.</summary>
    private static string? ToNames(string weekday, int sunday)
    {
        if (WeekdayNumber().Matches(weekday).Any(number => !int.TryParse(number.Value, out var day) || day < sunday || day > Weekdays.Length)) return null;

        var names = WeekdayNumber().Replace(weekday, number => Weekdays[(int.Parse(number.Value) - sunday) % Weekdays.Length]);

        // A week of Quartz ends on Saturday. Cronos would go on to Sunday.
        return sunday == 1 ? StepWithoutEnd().Replace(names, "$1-SAT/") : names;
    }

    [GeneratedRegex(@"^\s*(rate\((?<length>.*)\)|@every\s(?<length>.*))\s*\z", RegexOptions.IgnoreCase)]
    private static partial Regex Interval();

    [GeneratedRegex(@"^\s*cron\((?<fields>.*)\)\s*\z", RegexOptions.IgnoreCase)]
    private static partial Regex AwsCron();

    [GeneratedRegex("[0-9]{4}")]
    private static partial Regex Year();

    // Numbers after / and # are steps and weeks.
    [GeneratedRegex("(?<![0-9/#])[0-9]+")]
    private static partial Regex WeekdayNumber();

    [GeneratedRegex("(?<=^|,)([A-Za-z]{3})/")]
    private static partial Regex StepWithoutEnd();
}
