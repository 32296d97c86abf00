using System.Globalization;
using AgentNet.Messages;
using Cronos;

namespace AgentNet.Orchestration.Schedules;

/// <summary>The due times of a schedule: a cron expression in a time zone, or a fixed interval.</summary>
internal sealed class ScheduleTimes
{
    public const string Example = "Write it like \"0 7 * * MON-FRI\" (minute, hour, day, month, weekday), or like \"every 10m\".";

    private const string Every = "every ";
    private const int MaxMissed = 100;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    // A node that takes over needs up to 15 s, and a machine that restarts a little longer.
    public static readonly TimeSpan TimeToTakeOver = TimeSpan.FromMinutes(1);

    private readonly CronExpression? _cron;
    private readonly TimeZoneInfo _zone;
    private readonly TimeSpan _interval;

    private ScheduleTimes(string text, TimeZoneInfo zone)
    {
        Text = text;
        _zone = zone;
        if (text.StartsWith(Every, StringComparison.OrdinalIgnoreCase)) _interval = ReadInterval(text);
        else _cron = ReadCron(text);
    }

    /// <summary>The times in our own form, which earlier releases read too.</summary>
    public string Text { get; }

    public bool IsInterval => _cron is null;

    /// <summary>Why the text or the zone may mean other times. Earlier releases accepted them, so schedules that have them still run.</summary>
    public string? Ambiguity { get; private set; }

    /// <summary>What the author may not expect, including the <see cref="Ambiguity"/>.</summary>
    public string? Warning => Ambiguity ?? (IsInterval
        ? _interval > TimeSpan.FromHours(1) && _zone != TimeZoneInfo.Utc
            ? "An interval is counted from midnight UTC, whatever the zone. For a time of day in that zone, write a cron expression."
            : null
        : CronDialects.LimitsBothDays(Text)
            ? "Both the day of the month and the weekday must match. In a crontab, one of them is enough: for that, add a schedule for each."
            : TimeZones.FindWarning(_zone.Id));

    /// <exception cref="AgentNetException">The message names the wrong place, and has an example.</exception>
    public static ScheduleTimes Parse(string times, string zone)
    {
        var found = TimeZones.Find(zone);
        var (translated, problem) = CronDialects.Translate(times);
        if (translated != times && TryCreate(translated, found) is null && TryCreate(times, found) is not null)
        {
            translated = times;
            problem = "Only the day or the weekday can be ?.";
        }

        var parsed = problem is null ? new ScheduleTimes(translated, found) : TryCreate(times, found) ?? throw Wrong(times, problem);
        if (parsed.IsInterval && translated.Count(letter => letter == ':') == 1)
            problem = "For a time of day, write a cron expression. For an interval, write its units, such as 1h30m.";
        parsed.Ambiguity = problem is null ? TimeZones.FindAmbiguity(zone) : $"'{times}' can mean different times. {problem}";
        return parsed;
    }

    /// <exception cref="AgentNetException">The text or the zone can mean different times.</exception>
    public ScheduleTimes RefuseAmbiguity() => Ambiguity is null ? this : throw new AgentNetException("invalid-schedule", Ambiguity);

    /// <summary>Returns null if no due time follows.</summary>
    public DateTimeOffset? FindNext(DateTimeOffset after) =>
        _cron is null ? TimeZoneInfo.ConvertTime(Floor(after) + _interval, _zone) : _cron.GetNextOccurrence(after, _zone);

    public IEnumerable<DateTimeOffset> FindAllAfter(DateTimeOffset after)
    {
        while (FindNext(after) is { } next) yield return after = next;
    }

    /// <summary>Returns the due times that get a task now, the oldest first.</summary>
    /// <param name="from">The first due time that was not handled yet.</param>
    public IReadOnlyList<DateTimeOffset> FindDue(DateTimeOffset from, DateTimeOffset now, MissedPolicy missed)
    {
        if (from > now) return [];

        // After a long outage, a schedule that runs every second has missed millions. Its last day is enough.
        var lastDay = now - from > Day ? FindAllUntil(now, FindAllAfter(now - Day)) : [];
        var all = lastDay.Count == MaxMissed ? lastDay : FindAllUntil(now, FindAllAfter(from).Prepend(from));
        var recent = all.Where(time => now - time <= TimeToTakeOver).ToList();
        return missed == MissedPolicy.All ? all
            : missed == MissedPolicy.Once && recent.Count == 0 ? [all[^1]]
            : recent;
    }

    // Cronos can also search backwards, but then finds a time that does not exist when summer time begins.
    private static List<DateTimeOffset> FindAllUntil(DateTimeOffset now, IEnumerable<DateTimeOffset> times) => [.. times.TakeWhile(time => time <= now).TakeLast(MaxMissed)];

    // Intervals begin at midnight UTC on 1 January 1970, so all nodes agree on them.
    private DateTimeOffset Floor(DateTimeOffset time) => time.ToUniversalTime() - TimeSpan.FromTicks((time - DateTimeOffset.UnixEpoch).Ticks % _interval.Ticks);

    private static ScheduleTimes? TryCreate(string text, TimeZoneInfo zone)
    {
        try
        {
            return new ScheduleTimes(text, zone);
        }
        catch (AgentNetException)
        {
            return null;
        }
    }

    private static CronExpression ReadCron(string times)
    {
        var fields = CronDialects.FieldsOf(times);
        if (fields.Length is not (5 or 6) && !times.StartsWith('@'))
            throw Wrong(times, $"It has {fields.Length} fields, and needs 5, or 6 with seconds first.");

        try
        {
            return CronExpression.Parse(times, fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (CronFormatException wrong)
        {
            throw Wrong(times, wrong.Message);
        }
        catch (MissingSeedException)
        {
            throw Wrong(times, "H stands for any value. Choose one.");
        }
    }

    private static TimeSpan ReadInterval(string times) =>
        Duration.TryParse(times[Every.Length..], out var interval) && interval >= TimeSpan.FromSeconds(1) && interval.Ticks % TimeSpan.TicksPerSecond == 0 && interval <= TimeSpan.FromDays(366)
            ? interval
            : throw Wrong(times, "The interval must have its unit, and be from a second to a year.");

    private static AgentNetException Wrong(string times, string problem) => new("invalid-schedule", $"'{times}' has no due times. {problem} {Example}");
}
