using AgentNet.Models.Updates;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class BuildCheckTests
{
    [Theory]
    [InlineData("0.4", null)]
    [InlineData("0.5", "framework-unsupported")]
    public void A_framework_without_a_needed_member_stops_the_start(string defaults, string? code)
    {
        using var services = new ServiceCollection().AddLogging().AddSingleton(new AgentNetOptions { Defaults = defaults }).BuildServiceProvider();
        BuildCheck.CheckFramework(services);

        var failure = Record.Exception(() => BuildCheck.CheckFramework(services, () => throw new PermanentTaskException("framework-unsupported", "No field.")));

        (failure is null ? null : ((AgentNetException)failure).Code).ShouldBe(code);
    }
}
