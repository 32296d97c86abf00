using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Node.Updates;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Checks;

/// <summary>A sealed network of the <see cref="Shop"/>, in which a tenant has one task or thread of each kind.</summary>
public sealed class ShopNode : NodeFixture
{
    private string _change = "";

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        if (_change != "") return;

        using var tenant = Tenant.Use("acme");
        await Tasks.SubmitAsync([Request("order"), Request("ship"), Request("deliver"), Request("pack")]);
        await Tasks.SubmitAsync(new TaskRequest(Request("mail")) { StartAt = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds() });
        foreach (var agent in (string[])["clerk", "desk"])
        {
            await Tasks.RunAsync(new TaskRequest { Capability = agent, Agent = $"{agent}@ada", Input = Payload.FromObject("Hello") });
            await Tasks.SubmitAsync(new TaskRequest(Request(agent)) { Agent = $"{agent}@ada", Input = Payload.FromObject("order") });
        }

        foreach (var id in (string[])["order", "ship", "deliver", "clerk", "desk"])
            await Wait.UntilAsync(() => Tasks.GetAsync(id), task => task.AsleepSince > 0);

        // The registry reaches the store a second later.
        var (descriptors, catalog) = (Services.GetRequiredService<DescriptorStore>(), Services.GetRequiredService<AgentCatalog>());
        await Wait.UntilAsync(
            descriptors.LoadAgentsAsync,
            parts => parts.SelectMany(part => part.Bucket.Entries.Values).DistinctBy(agent => agent.Name).Count() == catalog.Agents.Count());
    }

    internal static TaskRequest Request(string capability) => new() { Id = capability, Capability = capability, Input = Payload.FromObject("pelican") };

    internal Task<CheckReport> CheckAsync(Shop shop, params (string Key, string? Value)[] settings) => UpdateCheck.RunAsync(Services, builder =>
    {
        builder.Configuration["AgentNet:Version"] = "2.0.0";
        foreach (var (key, value) in settings) builder.Configuration[key] = value;
        builder.AddAgentNet(shop.AddTo);
    });

    internal Task DeployAsync(string change)
    {
        _change = change;
        return RestartAsync();
    }

    protected override IHost Build()
    {
        var builder = TestHost.CreateBuilder(
            DataFolder,
            ("AgentNet:Defaults", TestDefaults.Newest),
            ("AgentNet:Version", _change == "" ? "1.0.0" : "2.0.0"),
            ("AgentNet:Seal:Keys:0", Convert.ToBase64String(new byte[32])));
        builder.AddAgentNet(new Shop(_change).AddTo);
        return builder.Build();
    }
}
