using System.Text.Json;
using AgentNet.Gateway;

namespace AgentNet.Cli.Tests.Commands;

public sealed class CertificatesCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Settings_to_paste_come_with_the_certificates()
    {
        var made = JsonElement.Parse((await Outcome.OfAsync("certificates", "create", "10.0.0.1", "n2.example.com,10.0.0.2", "--out", _folder["certificates"], "--json")).Output);
        made.GetProperty("nodes")[1].GetProperty("AgentNet__Host").GetString().ShouldBe("n2.example.com");
        made.GetProperty("nodes")[1].GetProperty("AgentNet__Seeds__0").GetString().ShouldBe("10.0.0.1:4053");
        File.Exists(made.GetProperty("client").GetProperty("AGENTNET_CA").GetString()).ShouldBeTrue();

        // Further certificates of the same authority need no new settings for the other nodes.
        (await Outcome.OfAsync("certificates", "create", "10.0.0.3", "--out", _folder["certificates"])).Output.ShouldStartWith("Created ");
    }

    [Fact]
    public async Task A_node_with_its_folder_elsewhere_finds_all_settings_there_as_systemd_reads_them()
    {
        var made = await Outcome.OfAsync(
            "certificates", "create", "10.0.0.1", "10.0.0.2", "--out", _folder["certificates"], "--at", "/etc/shop", "--set", "AgentNet:Database=Host=db;Password=it's $5");

        made.Output.ShouldNotContain("AgentNet__");
        var settings = File.ReadAllLines(_folder["certificates/10.0.0.2/node.env"]);
        settings.ShouldContain("AgentNet__Certificate=\"/etc/shop\"");
        settings.ShouldContain("AgentNet__Database=\"Host=db;Password=it's \\$5\"");
    }

    [Fact]
    public async Task Addresses_of_IPv6_are_printed_as_settings_need_them()
    {
        var made = JsonElement.Parse((await Outcome.OfAsync("certificates", "create", "fd00::1", "[fd00::2]", "--out", _folder["certificates"], "--json")).Output).GetProperty("nodes")[1];
        made.GetProperty("AgentNet__Host").GetString().ShouldBe("fd00::2");
        made.GetProperty("AgentNet__Seeds__0").GetString().ShouldBe("[fd00::1]:4053");
        made.GetProperty("ASPNETCORE_URLS").GetString().ShouldBe("https://[fd00::2]:8443");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Nodes_with_certificates_of_one_authority_form_a_cluster_and_others_stay_outside()
    {
        await Outcome.OfAsync("certificates", "create", "127.0.0.1", "--out", _folder["ours"]);
        await Outcome.OfAsync("certificates", "create", "127.0.0.1", "--out", _folder["theirs"]);
        string[] remote = ["--ca", _folder["ours/ca.crt"], "--key", "key"];

        using var first = new NodeProcess(NodeWith("ours", "n1"));
        await Wait.UntilAsync(() => NodeFile.FindRunning(_folder["data"]).Count, count => count > 0);
        var url = NodeFile.FindRunning(_folder["data"])[0].Url.OriginalString;
        using var second = new NodeProcess([.. NodeWith("ours", "n2"), "--join", url, "--set", "AgentNet:JoinKey=key"]);
        await Wait.UntilAsync(() => Outcome.OfAsync(["cluster", "--url", url, .. remote]), outcome => outcome.Output.Contains("n2    up"));

        var seed = JsonElement.Parse((await Outcome.OfAsync(["cluster", "--url", url, .. remote, "--json"])).Output).GetProperty("members")[0].GetProperty("address").GetString()!.Split('@')[1];
        using var stranger = new NodeProcess([.. NodeWith("theirs", "n3"), "--set", $"AgentNet:Seeds:0={seed}", "--set", "Logging:LogLevel:Default=Warning"]);
        while (!(await stranger.ReadLineAsync()).Contains("which is not the authority in ca.crt")) { }
        var members = (await Outcome.OfAsync(["cluster", "--url", url, .. remote])).Output;
        members.ShouldContain("n2");
        members.ShouldNotContain("n3");
        (await Outcome.OfAsync("cluster", "--url", url, "--key", "key")).Error.ShouldEndWith("(certificate-untrusted)\n");
    }

    private string[] NodeWith(string authority, string name) =>
    [
        "node", "--data", _folder["data"], "--set", $"AgentNet:Name={name}", "--set", $"AgentNet:Certificate={_folder[$"{authority}/127.0.0.1"]}",
        "--set", "Gateway:ApiKeys:0=key", "--set", "urls=https://127.0.0.1:0", "--set", "Logging:LogLevel:Default=None",
    ];
}
