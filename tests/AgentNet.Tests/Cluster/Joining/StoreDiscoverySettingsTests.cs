using System.Net;
using AgentNet.Node;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests.Joining;

public sealed class StoreDiscoverySettingsTests
{
    [Fact]
    public void The_same_settings_give_each_instance_its_own_name()
    {
        var (one, other) = (Read("AgentNet:Name=shop"), Read("AgentNet:Name=shop"));

        one.Name.ShouldStartWith("shop-");
        one.Name.ShouldNotBe(other.Name);
        Read().Name.ShouldStartWith(Environment.MachineName.ToLowerInvariant());
    }

    [Fact]
    public void No_management_port_is_opened() => Read().ManagementPort.ShouldBeNull();

    [Fact]
    public void The_address_is_that_of_the_route_to_the_database()
    {
        Read().FindsHost.ShouldBeTrue();
        PostgresRoute.FindLocalAddress("localhost", 5432).ShouldBe(IPAddress.Loopback);
        PostgresRoute.FindLocalAddress("/var/run/postgresql", 5432).ShouldBe(IPAddress.Loopback);
    }

    [Fact]
    public void App_Service_names_the_address_and_the_port()
    {
        var options = Read("WEBSITE_PRIVATE_IP=10.0.0.7", "WEBSITE_PRIVATE_PORTS=20041,20042");

        (options.Host, options.Port, options.FindsHost, options.ListensOnAllAddresses).ShouldBe(("10.0.0.7", 20041, false, true));
    }

    [Fact]
    public void An_address_in_the_settings_wins()
    {
        var options = Read("AgentNet:Host=127.0.0.1", "WEBSITE_PRIVATE_IP=10.0.0.7");

        (options.Host, options.FindsHost, options.ListensOnAllAddresses).ShouldBe(("127.0.0.1", false, false));
    }

    [Theory]
    [InlineData("AgentNet:Database=replicated", "needs a PostgreSQL database")]
    [InlineData("AgentNet:Seeds:0=127.0.0.1:4053", "Set either that")]
    [InlineData("AgentNet:Host=0.0.0.0", "not one address of this machine")]
    [InlineData("AgentNet:Host=203.0.113.1", "not one address of this machine")]
    [InlineData("WEBSITE_PRIVATE_IP=10.0.0.7", "vnetPrivatePortsCount")]
    [InlineData("WEBSITE_PRIVATE_IP=private", "not an IP address")]
    public void A_wrong_setting_is_refused_with_advice(string setting, string advice)
    {
        var refused = Should.Throw<AgentNetException>(() => NodeAddress.Check(Read(setting)));

        refused.Code.ShouldBe("invalid-setting");
        refused.Message.ShouldContain(advice);
    }

    private static AgentNetOptions Read(params string[] settings) =>
        AgentNetOptions.Read(new ConfigurationBuilder().AddCommandLine(["AgentNet:Discovery=store", "AgentNet:Database=Host=localhost", .. settings]).Build());
}
