using AgentNet.Common;
using AgentNet.ReadyAgents.Tests.Conversations;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class SettingWarningsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Caps:daily:For=person Caps:daily:Tokens=100", "move it to 'AgentNet:Caps'")]
    [InlineData("Tasks:Retention=1d", "move it to 'AgentNet:Tasks'")]
    [InlineData("AgentNet:Caps:one:For=person AgentNet:Caps:one:Running=1 AgentNet:Caps:one:Capability=suport", "The quota 'one' names the capability 'suport'")]
    [InlineData("AgentNet:Tasks:KeepVersion=suport", "Did you mean 'support'?")]
    [InlineData("AgentNet:Resources:gpu=1 AgentNet:Caps:a:For=tenant AgentNet:Caps:a:AtLimit=wait AgentNet:Caps:a:Resources:gpus=1", "Did you mean 'gpu'?")]
    [InlineData("Gateway:Clients:shop:Tenant=acme AgentNet:Tenants:acmee:Region=eu", "Did you mean 'acme'?")]
    [InlineData("Gateway:Clients:shop:Tenant=acme AgentNet:Caps:a:For=person AgentNet:Caps:a:Running=1 AgentNet:Caps:a:Tenant=acne", "Did you mean 'acme'?")]
    [InlineData("Models:default:InputPrice=2", "'Models:default' has an InputPrice and no OutputPrice")]
    public void A_setting_that_would_do_nothing_is_named_at_the_start(string settings, string warning) => Check(settings).ShouldContain(warning);

    [Theory]
    [InlineData("Caps:red:Size=58 Tasks:Retention=1d Tasks:Own=1 Version=2")]
    [InlineData("AgentNet:Tasks:KeepVersion:0=support AgentNet:Tasks:KeepVersion:1=elsewhere")]
    [InlineData("AgentNet:Resources:gpu=1 AgentNet:Caps:a:For=tenant AgentNet:Caps:a:AtLimit=wait AgentNet:Caps:a:Resources:GPU=1")]
    [InlineData("Gateway:Clients:shop:Tenant=shop1 AgentNet:Tenants:shop1:Region=eu AgentNet:Tenants:shop2:Region=us")]
    [InlineData("Models:default:InputPrice=2 Models:default:OutputPrice=0 Models:free:InputPrice=0")]
    public void Settings_that_can_be_right_get_no_warning(string settings) => Check($"{settings} AgentNet:Defaults=0.2").ShouldBeEmpty();

    [Fact]
    public void A_client_that_is_added_too_late_is_named() =>
        Check("Shop=1", builder => builder.Services.AddKeyedSingleton<IChatClient>("small", new StagedModel()))
            .ShouldContain("The IChatClient 'small' was added after AddAgentNet");

    [Fact]
    public void A_second_node_in_one_program_is_refused() =>
        Should.Throw<InvalidOperationException>(() => Check("Shop=1", builder => builder.AddAgentNet())).Message.ShouldContain("called twice");

    /// <param name="settings">Each as NAME=VALUE.</param>
    private string Check(string settings, Action<IHostApplicationBuilder>? afterwards = null)
    {
        var builder = TestHost.CreateBuilder(_folder.Path, [.. settings.Split(' ').Select(setting => setting.Split('=')).Select(pair => (pair[0], pair[1]))]);
        var log = new LogLines();
        builder.Logging.AddProvider(log);
        builder.AddAgentNet(net => net.AddAgent("desk", "support", (string text) => text));
        afterwards?.Invoke(builder);
        using var host = builder.Build();
        host.Services.RunStartChecks();
        return log.Text;
    }
}
