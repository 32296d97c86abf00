using AgentNet.Balancing;
using AgentNet.Common.Settings;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests;

public sealed class SettingsReaderTests
{
    [Theory]
    [InlineData("AgentNet:Seeds=a:1", "a:1")]
    [InlineData("AgentNet:Seeds:0=a:1 AgentNet:Seeds:1=b:2", "a:1,b:2")]
    [InlineData("AgentNet:Seeds=", "")]
    public void One_value_is_a_list_of_one(string settings, string seeds) => string.Join(',', Read(settings).Seeds).ShouldBe(seeds);

    [Fact]
    public void Durations_have_units_and_null_leaves_the_default()
    {
        var options = Read("AgentNet:Tasks:Timeout=30s AgentNet:Tasks:Retention=24:00:00 AgentNet:Tasks:MaxOpen AgentNet:Health AgentNet:ForgetConversationsAfter=2d");

        (options.Tasks.Timeout, options.Tasks.Retention, options.Tasks.MaxOpen).ShouldBe((TimeSpan.FromSeconds(30), TimeSpan.FromDays(1), 100_000));
        (options.Health.MaxFailures, options.ForgetConversationsAfter).ShouldBe((3, TimeSpan.FromDays(2)));
    }

    [Theory]
    [InlineData("30", 720, "is read as days. Write 30d.")]
    [InlineData("72:00:00", 72, "Write 72d to keep data for so long, or 72h.")]
    [InlineData("23:00:00", 23, null)]
    [InlineData("3.00:00:00", 72, null)]
    [InlineData("30d", 720, null)]
    public void A_retention_that_an_earlier_release_accepted_is_read_and_gets_a_warning_if_it_is_unclear(string value, int hours, string? warning)
    {
        var settings = $"AgentNet:Tasks:Retention={value} agentnet:forgetConversationsAfter={value}";

        (Read(settings).Tasks.Retention, Read(settings).ForgetConversationsAfter).ShouldBe((TimeSpan.FromHours(hours), TimeSpan.FromHours(hours)));
        var warnings = RetentionSettings.FindWarnings(From(settings)).ToList();
        warnings.Count.ShouldBe(warning is null ? 0 : 2);
        warnings.ForEach(one => one.ShouldEndWith(warning!));
    }

    [Theory]
    [InlineData("AgentNet:Tasks:Retention=-1", "'AgentNet:Tasks:Retention' cannot be negative.")]
    [InlineData("AgentNet:Tasks:Timeout=30", "'AgentNet:Tasks:Timeout' cannot be '30'. Write a duration with its unit, such as 250ms, 30s, 5m, 1h30m or 2d, or as HH:MM:SS.")]
    [InlineData("AgentNet:Tasks:MaxOpen=many", "'AgentNet:Tasks:MaxOpen' must be a whole number, not 'many'.")]
    [InlineData("AgentNet:Tasks:MaxRetries=-4", "'AgentNet:Tasks:MaxRetries' cannot be negative.")]
    [InlineData("AgentNet:Tasks:Retention=-1d", "'AgentNet:Tasks:Retention' cannot be negative.")]
    [InlineData("AgentNet:Tasks:MaxOpen=0", "'AgentNet:Tasks:MaxOpen' cannot be '0'. The field MaxOpen must be between 1 and 2147483647.")]
    [InlineData("AgentNet:Tenants:acme:Weight=0", "'AgentNet:Tenants:acme:Weight' cannot be '0'. The field Weight must be between 1 and 1000000.")]
    [InlineData("AgentNet:Tenants:acme:MaxOpen=0", "'AgentNet:Tenants:acme:MaxOpen' cannot be '0'. The field MaxOpen must be between 1 and 2147483647.")]
    [InlineData("AgentNet:Tasks:Limits:translate=0", "'AgentNet:Tasks:Limits:translate' cannot be '0'. Use 1 or more.")]
    [InlineData("AgentNet:Tasks:Limits:translate=few", "'AgentNet:Tasks:Limits:translate' must be a whole number, not 'few'.")]
    [InlineData("AgentNet:Tenants:ac~me:Weight=2", "'AgentNet:Tenants:ac~me' names no tenant. Use 1 to 50 letters, digits, '.', '_' and '-'.")]
    [InlineData("AgentNet:Resources:gpu=half", "'AgentNet:Resources:gpu' cannot be 'half'. Write it like gpu=1, cpu=0.5 or memory=4Gi. Only cpu can be a fraction. Names consist of letters, digits and '_'.")]
    [InlineData("AgentNet:Health:Interval=0", "'AgentNet:Health:Interval' cannot be '0'. The field Interval must be between 00:00:00.0010000 and 1.00:00:00.")]
    [InlineData("AgentNet:Tasks:MaxOpen:0=5", "'AgentNet:Tasks:MaxOpen' takes one value, and cannot have settings below it.")]
    [InlineData("AgentNet:Tasks=5", "'AgentNet:Tasks' is a group of settings, and cannot have a value of its own.")]
    [InlineData("AgentNet:Seeds=a:1,b:2", "'AgentNet:Seeds' has a comma. Write a list as AgentNet:Seeds:0, AgentNet:Seeds:1 and so on; in variables with __ for each colon.")]
    [InlineData("AgentNet:Seeds:0=", "'AgentNet:Seeds:0' has no value. Set it, or remove it from the list.")]
    [InlineData("AgentNet:Seeds=a:1 AgentNet:Seeds:0=b:2", "'AgentNet:Seeds' is set as one value and as a list. Set it in one way.")]
    [InlineData("AgentNte:Name=n2", "There is no section 'AgentNte'; did you mean 'AgentNet'?")]
    [InlineData("AGENTNET_SEEDS=a:1", "There is no setting 'AGENTNET_SEEDS'; write AgentNet__Seeds, with two underscores.")]
    public void What_cannot_be_read_is_refused_by_name(string settings, string message) =>
        Should.Throw<AgentNetException>(() => Read(settings)).Message.ShouldBe(message);

    [Theory]
    [InlineData("Logging:LogLevel:Default=Warning Kestrel:Limits:MaxConcurrentConnections=5 Urls=http://localhost:1")]
    [InlineData("AgentNets:Region=eu AgentNets:Zone=a AgentNets:MaxAgents=5 AgentNets:Pools:0=b")]
    [InlineData("AGENTNET=/opt/agentnet AGENTNET_PORT=tcp://10.0.0.1:8080")]
    public void Settings_of_others_are_left_alone(string settings) => Read(settings).Name.ShouldBe("n1");

    [Fact]
    public void Entries_are_found_although_their_section_is_misspelt() =>
        Should.Throw<AgentNetException>(() => AgentNetOptions.ReadEach<BalancingOptions>(From("Balancer:x:Default=a"), "Balancers")).Message.ShouldBe("There is no section 'Balancer'; did you mean 'Balancers'?");

    private static AgentNetOptions Read(string settings) => AgentNetOptions.Read(From(settings));

    private static IConfigurationRoot From(string settings) => new ConfigurationBuilder()
        .AddInMemoryCollection(settings.Split(' ').Select(setting => setting.Split('=', 2)).Select(setting => KeyValuePair.Create(setting[0], setting.Length == 1 ? null : setting[1])))
        .Build();
}
