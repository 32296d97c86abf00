using System.Text.Json;
using AgentNet.Gateway;
using AgentNet.Gateway.Access;

namespace AgentNet.Cli.Tests.Commands;

public sealed class ClientsCommandTests
{
    [Fact]
    public async Task A_new_key_comes_with_settings_that_do_not_contain_it()
    {
        var created = JsonElement.Parse((await Outcome.OfAsync("clients", "create", "shop", "--tenant", "acme", "--may", "greet,calculate", "--json")).Output);
        var (key, settings) = (created.GetProperty("key").GetString()!, created.GetProperty("settings"));

        settings.GetProperty("Gateway__Clients__shop__KeyHash").GetString().ShouldBe(ClientOptions.HashOf(key));
        settings.GetProperty("Gateway__Clients__shop__Role").GetString().ShouldBe("user");
        settings.GetProperty("Gateway__Clients__shop__Tenant").GetString().ShouldBe("acme");
        settings.GetProperty("Gateway__Clients__shop__May__1").GetString().ShouldBe("calculate");
        $"{settings}".ShouldNotContain(key);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_new_certificate_signs_in_at_a_node_with_the_printed_settings()
    {
        using var folder = new TemporaryFolder();
        await Outcome.OfAsync("certificates", "create", "127.0.0.1", "--out", folder["nodes"]);
        var created = JsonElement.Parse((await Outcome.OfAsync("clients", "create", "boss", "--role", "full", "--new-cert", folder["boss"], "--json")).Output);
        (await Outcome.OfAsync("clients", "create", "boss", "--new-cert", folder["boss"])).Error.ShouldContain("already has a certificate");
        string[] settings =
        [
            .. created.GetProperty("settings").EnumerateObject().Select(setting => $"{setting.Name.Replace("__", ":")}={setting.Value}"),
            $"AgentNet:Certificate={folder["nodes/127.0.0.1"]}", "urls=https://127.0.0.1:0", "Logging:LogLevel:Default=None",
        ];

        using var node = new NodeProcess(["node", "--data", folder["data"], .. settings.SelectMany(setting => new[] { "--set", setting })]);
        var running = await Wait.UntilAsync(() => NodeFile.FindRunning(folder["data"]), nodes => nodes.Count > 0);

        string[] list = ["clients", "--url", running[0].Url.OriginalString, "--ca", folder["nodes/ca.crt"]];
        await Wait.UntilAsync(() => Outcome.OfAsync([.. list, "--cert", folder["boss"]]), outcome => outcome.Output.Contains("boss"));
        (await Outcome.OfAsync(list)).Error.ShouldContain("(sign-in-required)");
        (await Outcome.OfAsync([.. list, "--cert", folder["missing"]])).Error.ShouldContain("(certificate-invalid)");
    }

    [Theory]
    [InlineData("(invalid-request)", "web-shop")]
    [InlineData("(invalid-setting)", "shop", "--tenant", "acme~eu")]
    public async Task What_the_nodes_would_refuse_is_refused_at_once(string code, params string[] arguments) =>
        (await Outcome.OfAsync(["clients", "create", .. arguments])).Error.ShouldContain(code);
}
