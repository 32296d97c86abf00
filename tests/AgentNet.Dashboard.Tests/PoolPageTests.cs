using AgentNet.Dashboard.Agents;
using AgentNet.Dashboard.Network;
using Bunit;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard.Tests;

public sealed class PoolPageTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    [Fact]
    public async Task A_pool_that_appears_while_its_page_is_open_has_its_capabilities_and_size()
    {
        await using var browser = await Pages.OpenAsync(node.Services, "agents/greeter");
        var page = browser.Render<PoolPage>(parameters => parameters.Add(page => page.Name, "greeter"));
        page.Markup.ShouldContain("There is no agent with this name now.");
        var monitor = browser.Services.GetRequiredService<NetworkMonitor>();
        using var stop = new CancellationTokenSource();

        monitor.Start(stop.Token);

        await Wait.UntilAsync(() => page.FindAll(".offer b").Select(name => name.TextContent).ToList(), names => names is ["greet"]);
        page.Find("#size").GetAttribute("value").ShouldBe($"{monitor.Now.Registry.SizeOf("greeter")}");
        await Wait.UntilAsync(() => page.Markup, markup => markup.Contains("4 of 4 healthy"));
        await stop.CancelAsync();
    }
}
