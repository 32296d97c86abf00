using AgentNet;
using AgentNet.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace SupportDesk.Tests;

public sealed class DefaultsTests
{
    [Theory]
    [InlineData(null, true)]
    [InlineData("0.2", false)]
    public async Task A_test_network_has_the_defaults_in_the_code_of_the_shop_unless_the_test_sets_others(string? release, bool isSafe)
    {
        await using var network = await TestNetwork.StartAsync(_ => { }, new() { Settings = { ["AgentNet:Defaults"] = release } });

        Assert.Equal(isSafe, network.Services.GetRequiredService<AgentNetOptions>().Tasks.PassOrigin);
    }
}
