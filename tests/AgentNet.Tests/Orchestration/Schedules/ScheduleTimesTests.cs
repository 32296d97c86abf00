using System.Globalization;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;

namespace AgentNet.Tests.Schedules;

public sealed class ScheduleTimesTests
{
    [Theory]

    // The hour from 2:00 to 3:00 does not exist on 29 March 2026 in Berlin, and exists twice on 25 October.
    [InlineData("Europe/Berlin", "30 2 * * *", "2026-03-28T12:00Z", "03-29 03:00 +02", "03-30 02:30 +02")]
    [InlineData("Europe/Berlin", "30 2 * * *", "2026-10-24T12:00Z", "10-25 02:30 +02", "10-26 02:30 +01")]
    [InlineData("Europe/Berlin", "0 7 * * *", "2026-03-28T12:00Z", "03-29 07:00 +02", "03-30 07:00 +02")]
    [InlineData("Europe/Berlin", "0 7 * * *", "2026-10-24T12:00Z", "10-25 07:00 +01", "10-26 07:00 +01")]
    [InlineData("Europe/Berlin", "0 * * * *", "2026-03-29T00:30Z", "03-29 03:00 +02", "03-29 04:00 +02")]
    [InlineData("Europe/Berlin", "0 * * * *", "2026-10-24T23:30Z", "10-25 02:00 +02", "10-25 02:00 +01", "10-25 03:00 +01")]
    [InlineData("America/New_York", "30 2 * * *", "2026-03-07T12:00Z", "03-08 03:00 -04", "03-09 02:30 -04")]
    [InlineData("America/New_York", "30 1 * * *", "2026-10-31T12:00Z", "11-01 01:30 -04", "11-02 01:30 -05")]
    [InlineData("America/New_York", "*/30 1 * * *", "2026-11-01T05:15Z", "11-01 01:30 -04", "11-01 01:00 -05", "11-01 01:30 -05", "11-02 01:00 -05")]

    // Summer begins in October here, and changes the time by half an hour.
    [InlineData("Australia/Lord_Howe", "15 2 * * *", "2026-10-03T00:00Z", "10-04 02:30 +11", "10-05 02:15 +11")]
    [InlineData("Australia/Lord_Howe", "45 1 * * *", "2026-04-04T00:00Z", "04-05 01:45 +11", "04-06 01:45 +10")]
    public void Times_follow_the_clocks_of_people(string zone, string times, string after, params string[] expected)
    {
        var schedule = ScheduleTimes.Parse(times, zone);
        var found = schedule.FindAllAfter(At(after)).Take(expected.Length).ToList();
        found.ConvertAll(time => time.ToString("MM-dd HH:mm zz", CultureInfo.InvariantCulture)).ShouldBe(expected);

        // After an outage, the same times count as missed.
        schedule.FindDue(found[0], found[^1], MissedPolicy.All).ShouldBe(found);
    }

    [Fact]
    public void Without_a_time_zone_times_are_in_utc() =>
        ScheduleTimes.Parse("0 7 * * *", "").FindNext(At("2026-07-01T00:00Z")).ShouldBe(At("2026-07-01T07:00Z"));

    [Fact]
    public void The_names_of_windows_are_time_zones_too()
    {
        ScheduleTimes.Parse("0 7 * * *", "W. Europe Standard Time").FindNext(At("2026-07-01T00:00Z")).ShouldBe(At("2026-07-01T05:00Z"));
        TimeZones.NameOf("W. Europe Standard Time").ShouldBe("Europe/Berlin");
    }

    [Fact]
    public void Intervals_are_the_same_on_all_nodes() =>
        ScheduleTimes.Parse("every 10m", "").FindAllAfter(At("2026-12-22T07:03Z")).Take(2).ShouldBe([At("2026-12-22T07:10Z"), At("2026-12-22T07:20Z")]);

    [Theory]
    [InlineData(MissedPolicy.Once, "07:00")]
    [InlineData(MissedPolicy.All, "04:00", "05:00", "06:00", "07:00")]
    [InlineData(MissedPolicy.None)]
    public void After_an_outage_the_policy_decides(MissedPolicy missed, params string[] expected) =>
        Hourly.FindDue(At("2026-12-22T04:00Z"), At("2026-12-22T07:30Z"), missed).Select(time => $"{time:HH:mm}").ShouldBe(expected);

    [Theory]
    [InlineData(MissedPolicy.Once)]
    [InlineData(MissedPolicy.All)]
    [InlineData(MissedPolicy.None)]
    public void A_failover_loses_no_due_time(MissedPolicy missed) =>
        ScheduleTimes.Parse("*/20 * * * * *", "").FindDue(At("2026-12-22T07:00Z"), At("2026-12-22T07:01Z"), missed).Count.ShouldBe(4);

    [Fact]
    public void A_long_outage_does_not_cause_a_flood() =>
        ScheduleTimes.Parse("* * * * * *", "").FindDue(At("2020-01-01T00:00Z"), At("2026-01-01T00:00Z"), MissedPolicy.All).Count.ShouldBe(100);

    [Theory]
    [InlineData("0 25 * * *", "", "Hours")]
    [InlineData("0 7 * *", "", "4 fields")]
    [InlineData("0 7 * * MONDAY", "", "Days of week")]
    [InlineData("every 10", "", "unit")]
    [InlineData("every 0s", "", "second")]
    [InlineData("H 7 * * *", "", "H stands for")]
    [InlineData("@reboot", "", "0 7 * * MON-FRI")]
    [InlineData("", "", "0 fields")]
    [InlineData("0 12 * * ? 2027", "", "year")]
    [InlineData("0 12 * * * 2027", "", "year")]
    [InlineData("cron(0 12 * * *)", "", "6 fields")]
    [InlineData("0 12 ? * 0 *", "", "1 (SUN) to 7 (SAT)")]
    [InlineData("0 0 12 * * 2 *", "", "Write the names")]
    [InlineData("CRON_TZ=Asia/Tokyo 0 7 * * *", "", "set the zone of the schedule to Asia/Tokyo")]
    [InlineData("0 7 * * *", "GMT+1", "write Etc/GMT-1")]
    [InlineData("0 7 * * *", "UTC+8", "write Etc/GMT-8")]
    [InlineData("0 7 * * *", "-05:00", "write Etc/GMT+5")]
    [InlineData("0 7 * * *", "Europa/Berlin", "did you mean 'Europe/Berlin'?")]
    [InlineData("0 7 * * *", "Europe/Berln", "did you mean 'Europe/Berlin'?")]
    [InlineData("0 7 * * *", "Berlin", "did you mean 'Europe/Berlin'?")]
    [InlineData("0 7 * * *", "New York", "did you mean 'America/New_York'?")]
    public void Errors_name_the_place_and_help(string times, string zone, string expected)
    {
        var error = Should.Throw<AgentNetException>(() => ScheduleTimes.Parse(times, zone));
        error.Code.ShouldBe("invalid-schedule");
        error.Message.ShouldContain(expected);
    }

    /// <summary>These dialects count the weekdays from Sunday as 1. The first of December 2026 is a Tuesday.</summary>
    [Theory]
    [InlineData("0 12 * * ? *", "0 12 * * *", "Tue 01 12:00", "Wed 02 12:00")]
    [InlineData("cron(0 18 ? * MON-FRI *)", "0 18 * * MON-FRI", "Tue 01 18:00", "Wed 02 18:00")]
    [InlineData("0 9 ? * 2 *", "0 9 * * MON", "Mon 07 09:00", "Mon 14 09:00")]
    [InlineData("0 9 ? * 1,7 *", "0 9 * * SUN,SAT", "Sat 05 09:00", "Sun 06 09:00")]
    [InlineData("15 10 ? * 6L *", "15 10 * * FRIL", "Fri 25 10:15", "Fri 29 10:15")]
    [InlineData("0 9 ? * 3#2 *", "0 9 * * TUE#2", "Tue 08 09:00", "Tue 12 09:00")]
    [InlineData("0 9 ? * 2/2 *", "0 9 * * MON-SAT/2", "Wed 02 09:00", "Fri 04 09:00", "Mon 07 09:00")]
    [InlineData("0 0 12 1/1 * ? *", "0 0 12 1/1 * *", "Tue 01 12:00", "Wed 02 12:00")]
    [InlineData("0 15 10 ? * 1-2 *", "0 15 10 * * SUN-MON", "Sun 06 10:15", "Mon 07 10:15")]
    [InlineData("0 0 12 * * ?", "0 0 12 * * ?", "Tue 01 12:00", "Wed 02 12:00")]
    [InlineData("rate(5 minutes)", "every 5 minutes", "Tue 01 00:05", "Tue 01 00:10")]
    [InlineData("@every 1h30m", "every 1h30m", "Tue 01 01:30", "Tue 01 03:00")]
    public void Expressions_of_AWS_Quartz_and_Go_mean_what_they_mean_there(string times, string ours, params string[] expected)
    {
        var parsed = ScheduleTimes.Parse(times, "");

        (parsed.Text, parsed.Warning).ShouldBe((ours, null));
        parsed.FindAllAfter(At("2026-12-01T00:00Z")).Take(expected.Length)
            .Select(time => time.ToString("ddd dd HH:mm", CultureInfo.InvariantCulture)).ShouldBe(expected);
    }

    [Theory]
    [InlineData("0 0 12 ? * 2-6", "", "as MON-FRI, and Spring and cron as TUE-SAT", "2026-12-01T12:00Z")]
    [InlineData("0 30 7 * ? *", "", "Only the day or the weekday", "2026-12-01T07:30Z")]
    [InlineData("every 6:00", "", "For a time of day", "2026-12-01T06:00Z")]
    [InlineData("0 7 * * *", "EST", "America/New_York", "2026-12-01T12:00Z")]
    public void What_can_mean_different_times_is_refused_and_keeps_its_times_where_it_is_stored(string times, string zone, string advice, string next)
    {
        var parsed = ScheduleTimes.Parse(times, zone);

        Should.Throw<AgentNetException>(parsed.RefuseAmbiguity).Message.ShouldContain(advice);
        parsed.FindNext(At("2026-12-01T00:00Z")).ShouldBe(At(next));
    }

    [Theory]
    [InlineData("30 4 1,15 * 5", "", "In a crontab")]
    [InlineData("0 7 * * *", "Etc/GMT+1", "is UTC-1")]
    [InlineData("every 1d", "Europe/Berlin", "midnight UTC")]
    public void What_may_surprise_gets_a_warning(string times, string zone, string warning) =>
        ScheduleTimes.Parse(times, zone).RefuseAmbiguity().Warning.ShouldNotBeNull().ShouldContain(warning);

    [Theory]
    [InlineData("Asia/Beijing")]
    [InlineData("Asia/Mumbai")]
    [InlineData("America/Boston")]
    [InlineData("Europe/Cordoba")]
    [InlineData("PST")]
    [InlineData("IST")]
    [InlineData("CEST")]
    [InlineData("UTC+5:30")]
    public void No_zone_with_another_time_is_suggested(string zone) => Should.Throw<AgentNetException>(() => TimeZones.Find(zone))
        .Message.ShouldBe($"There is no time zone '{zone}'. Name a large city that has your time, like Europe/Berlin.");

    private static ScheduleTimes Hourly { get; } = ScheduleTimes.Parse("0 * * * *", "");

    private static DateTimeOffset At(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
}
