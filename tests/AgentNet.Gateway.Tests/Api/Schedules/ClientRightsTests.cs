using AgentNet.Common;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Schedules;
using AgentNet.Messages;

namespace AgentNet.Gateway.Tests.Schedules;

/// <summary>What a client may do when its schedule is due.</summary>
public sealed class ClientRightsTests
{
    private readonly GatewayOptions _options = new() { Clients = { ["shop"] = new ClientOptions { Key = "key", May = ["greet"] } } };

    [Fact]
    public void Tasks_have_the_rights_that_the_client_has_now()
    {
        var task = Create("shop", "greet");
        task.May = new CapabilityList { Names = { "greet", "calculate" } };

        Apply(task);

        task.May.Names.ShouldNotContain("calculate");
    }

    [Theory]
    [InlineData("deleted", "greet")]
    [InlineData("shop", "calculate")]
    public void A_client_that_may_no_longer_do_it_is_refused(string client, string capability) =>
        Should.Throw<AgentNetException>(() => Apply(Create(client, capability))).Code.ShouldBe("not-allowed");

    [Fact]
    public void A_client_that_may_only_read_is_refused()
    {
        _options.Clients["shop"].Role = Roles.ReadOnly;
        Should.Throw<AgentNetException>(() => Apply(Create("shop", "greet"))).Code.ShouldBe("read-only");
    }

    [Fact]
    public void People_with_tokens_are_not_in_the_settings() => new ClientRights(_options, new AgentNetOptions()).Apply(Create("alice", "greet"), "subject-of-alice");

    private void Apply(TaskRequest task) => new ClientRights(_options, new AgentNetOptions()).Apply(task, subject: "");

    private static TaskRequest Create(string client, string capability) => new() { Client = client, Capability = capability };
}
