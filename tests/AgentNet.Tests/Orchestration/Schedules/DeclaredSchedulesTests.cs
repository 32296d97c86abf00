using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests.Schedules;

public sealed class DeclaredSchedulesTests
{
    [Fact]
    public void A_capability_has_its_schedules_in_the_code()
    {
        var all = Read();

        all.Keys.ShouldBe(["report", "evening"], ignoreOrder: true);
        var report = all["report"];
        (report.Times, report.Zone, report.Overlap, report.Service).ShouldBe(("0 7 * * *", "Europe/Berlin", OverlapPolicy.Wait, "shop"));
        (report.Task.Capability, report.Task.Input).ShouldBe(("report", Payload.FromObject("sales")));
    }

    [Fact]
    public void Settings_override_the_code_and_add_more()
    {
        var all = Read(("report:Cron", "0 8 * * *"), ("check:Cron", "every 10m"), ("check:Capability", "report"), ("check:Input:topic", "costs"), ("check:Input:year", "2026"), ("check:Missed", "none"));

        (all["report"].Times, all["report"].Zone, all["report"].Task.Input).ShouldBe(("0 8 * * *", "Europe/Berlin", Payload.FromObject("sales")));
        (all["check"].Zone, all["check"].Missed, all["check"].Task.Input).ShouldBe(("UTC", MissedPolicy.None, Payload.FromObject(new { topic = "costs", year = 2026 })));
    }

    [Theory]
    [InlineData("Cron", "0 25 * * *", "Hours")]
    [InlineData("Zone", "Berln", "no time zone 'Berln'")]
    [InlineData("Cron", "0 7 * * *", "has no Capability")]
    [InlineData("Capability", "report", "has no Cron")]
    [InlineData("Overlap", "never", "Use skip, wait or allow.")]
    public void Wrong_settings_stop_the_program(string setting, string value, string expected)
    {
        var error = Should.Throw<AgentNetException>(() => Read(($"new:{setting}", value)));
        error.Code.ShouldBe("invalid-setting");
        error.Message.ShouldContain(expected);
    }

    [Fact]
    public void A_wrong_schedule_in_the_code_stops_the_program() =>
        Should.Throw<ArgumentException>(() => AgentDefinition.Of<Mistaken>()).Message.ShouldStartWith("The schedule of 'report' cannot work: '7 Uhr'");

    private static Dictionary<string, Schedule> Read(params (string Setting, string Value)[] settings)
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new("AgentNet:Service", "shop"), .. settings.Select(one => KeyValuePair.Create($"AgentNet:Schedules:{one.Setting}", (string?)one.Value))]).Build();
        var catalog = new AgentCatalog();
        catalog.Add(AgentDefinition.Of<Reporter>());
        return DeclaredSchedules.Of(catalog, AgentNetOptions.Read(configuration));
    }

    [Agent("reporter")]
    private sealed class Reporter
    {
        [Capability("report")]
        [Schedule("0 7 * * *", Zone = "W. Europe Standard Time", Input = "\"sales\"", Overlap = OverlapPolicy.Wait)]
        [Schedule("0 19 * * *", Name = "evening")]
        public string Report(string topic) => topic;
    }

    [Agent("mistaken")]
    private sealed class Mistaken
    {
        [Capability("report")]
        [Schedule("7 Uhr")]
        public string Report() => "";
    }
}
