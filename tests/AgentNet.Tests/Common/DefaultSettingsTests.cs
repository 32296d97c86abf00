using AgentNet.Tasks;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests.Common;

public sealed class DefaultSettingsTests
{
    [Theory]
    [InlineData("""{ }""", ChangedCalls.Warn, false, false)]
    [InlineData("""{ "Defaults": null }""", ChangedCalls.Warn, false, false)]
    [InlineData("""{ "Defaults": "0.2" }""", ChangedCalls.Warn, false, false)]
    [InlineData("""{ "Defaults": "0.3" }""", ChangedCalls.Hold, true, true)]
    [InlineData("""{ "Defaults": "0.4" }""", ChangedCalls.Hold, true, true)]
    [InlineData("""{ "Defaults": 0.3, "Tasks": { "SleepOnCalls": null } }""", ChangedCalls.Hold, true, true)]
    [InlineData("""{ "defaults": "0.3", "tasks": { "changedcalls": "warn", "SleepOnCalls": false } }""", ChangedCalls.Warn, true, false)]
    public void A_release_chooses_the_settings_that_are_not_given(string section, ChangedCalls changedCalls, bool onQuestions, bool onCalls)
    {
        var tasks = Read(section).Tasks;

        (tasks.ChangedCalls, tasks.SleepOnQuestions, tasks.SleepOnCalls).ShouldBe((changedCalls, onQuestions, onCalls));
    }

    [Theory]
    [InlineData("0.9")]
    [InlineData("latest")]
    [InlineData("")]
    public void An_unknown_release_is_refused_with_the_known_ones(string release) =>
        Should.Throw<AgentNetException>(() => Read($$"""{ "Defaults": "{{release}}" }""")).Message
            .ShouldEndWith($"'AgentNet:Defaults' cannot be '{release}'. Use 0.2 or 0.3-unnamed or 0.3 or 0.4 or 0.5.");

    private static AgentNetOptions Read(string section)
    {
        using var file = new MemoryStream(System.Text.Encoding.UTF8.GetBytes($$"""{ "AgentNet": {{section}} }"""));
        return AgentNetOptions.Read(new ConfigurationBuilder().AddJsonStream(file).Build());
    }
}
