using AgentNet.Messages;
using AgentNet.Registry;

namespace AgentNet.Tests.Registry;

public sealed class AvailabilityTests
{
    [Theory]
    [InlineData("0.4", AgentStatus.Inactive, Availability.Offline)]
    [InlineData("0.4", AgentStatus.Maintenance, Availability.Healthy)]
    [InlineData("0.3", AgentStatus.Inactive, Availability.Healthy)]
    public void A_paused_agent_is_offline(string defaults, AgentStatus status, Availability expected) =>
        new AgentRegistry(null!, new AgentNetOptions { Defaults = defaults })
            .AvailabilityOf(new RegisteredAgent { IsWorker = true, HasHealthCheck = true, Status = status }).ShouldBe(expected);

    [Fact]
    public void A_pool_counts_its_missing_agents_too() =>
        PoolHealth.Describe([AgentStatus.Active, AgentStatus.Maintenance, AgentStatus.Inactive, AgentStatus.Unhealthy, AgentStatus.Removed], size: 5)
            .ShouldBe("2 of 5 healthy");
}
