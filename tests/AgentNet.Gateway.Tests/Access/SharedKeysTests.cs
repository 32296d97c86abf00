using System.Text;
using System.Xml.Linq;
using AgentNet.Gateway.Access.DataProtection;
using AgentNet.Storage;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests;

public sealed class SharedKeysTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_later_node_reads_what_an_earlier_one_has_protected_before_its_start()
    {
        (string, string) seal = ("AgentNet:Seal:Keys:0", Convert.ToBase64String(Enumerable.Range(1, 32).Select(number => (byte)number).ToArray()));
        string cookie;
        await using (var first = Build(sharesKeys: true, seal))
        {
            cookie = first.Services.GetDataProtector("login").Protect("ada");
            await first.StartNodeAsync();
            await first.StopAsync();
        }

        await using var second = Build(sharesKeys: true, seal);
        await second.StartNodeAsync();

        second.Services.GetDataProtector("login").Unprotect(cookie).ShouldBe("ada");
        var stored = second.Services.GetRequiredService<Database>()
            .Read(db => db.ReadValue<byte[]>($"SELECT content FROM payloads WHERE owner = {SystemNames.KeyRingOwner}"));
        Encoding.UTF8.GetString(stored!).ShouldNotContain("masterKey");
        await second.StopAsync();
    }

    [Fact]
    public void Nodes_that_start_together_agree_on_one_key_and_keep_all_later_ones()
    {
        var rows = new Dictionary<string, string>();
        var nodes = Enumerable.Range(0, 3).Select(_ => new SharedKeys(() => rows.Values, (name, key) => rows.TryAdd(name, key))).ToList();
        foreach (var node in nodes) node.GetAllElements().ShouldBeEmpty();

        foreach (var (number, node) in nodes.Index()) node.StoreElement(new XElement("key", number), $"key-{number}");
        nodes[1].StoreElement(new XElement("key", 7), "key-7");

        nodes[2].GetAllElements().Select(key => key.Value).ShouldBe(["0", "7"]);
    }

    [FactIf(Has.SecondLoopback)]
    public async Task A_program_with_cookies_on_two_machines_is_warned_unless_it_shares_its_keys()
    {
        await using var first = Build(sharesKeys: false);
        await first.StartNodeAsync();
        await first.WaitUntilReadyAsync();
        var (keys, seed) = (first.Services.GetRequiredService<UnsharedKeys>(), Akka.Cluster.Cluster.Get(first.Services.GetRequiredService<ActorSystem>()).SelfAddress);
        keys.Find().ShouldBeNull();

        await using var second = Build(sharesKeys: true, ("AgentNet:Name", "n2"), ("AgentNet:Host", "127.0.0.2"), ("AgentNet:Seeds:0", $"{seed.Host}:{seed.Port}"));
        await second.StartNodeAsync();
        await second.WaitUntilReadyAsync();

        keys.Find()!.Detail.ShouldContain("PersistKeysToAgentNet");
        second.Services.GetRequiredService<UnsharedKeys>().Find().ShouldBeNull();
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
    }

    private WebApplication Build(bool sharesKeys, params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, settings);
        builder.Services.AddAuthentication().AddCookie();
        if (sharesKeys) builder.Services.AddDataProtection().PersistKeysToAgentNet();
        return builder.AddAgentNet().Build();
    }
}
