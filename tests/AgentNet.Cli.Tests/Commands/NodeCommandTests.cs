using AgentNet.Gateway;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class NodeCommandTests(TestNode node) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The two nodes are processes, which takes seconds, so one test sees them start, stop and die.</summary>
    [FactIf(Has.Linux)]
    [Trait("Speed", "Slow")]
    public async Task A_node_joins_a_program_of_its_user_and_is_found_by_its_folder_until_it_stops_or_dies()
    {
        using var waiting = NodeProcess.OfUser(_folder["home"], "dev", "--join", "--data", _folder["unused"]);
        using var program = NodeProcess.OfUser(_folder["home"], "dev", "--data", _folder["data"]);
        (await program.ReadLineAsync()).ShouldStartWith("n1 runs at http://localhost:");
        (await waiting.ReadLineAsync()).ShouldStartWith("n1-2 runs at");
        (await Outcome.OfAsync("cluster", "--data", _folder["data"])).Output.ShouldMatch("n1 +up ");

        (await waiting.StopAsync()).ShouldBe(0);
        File.Exists(_folder["data/nodes/n1-2.json"]).ShouldBeFalse();

        await program.KillAsync();
        File.Exists(_folder["data/nodes/n1.json"]).ShouldBeTrue();
        (await Outcome.OfAsync("kill", "n1", "--hard", "--data", _folder["data"])).Error.ShouldContain("No node 'n1' runs");
        (await Outcome.OfAsync("cluster", "--data", _folder["data"])).ExitCode.ShouldBe(3);
    }

    [Fact]
    public async Task A_node_joins_the_one_that_runs_on_its_folder_and_ends_by_itself_when_told_to_leave()
    {
        string[] command =
        [
            "node", "--data", _folder.Path, "--set", "urls=http://127.0.0.1:0", "--set", "Logging:LogLevel:Default=None",
            "--set", "akka:cluster:failure-detector:acceptable-heartbeat-pause=10s",
        ];
        var first = Outcome.OfAsync(command);
        await Wait.UntilAsync(() => NodeFile.FindRunning(_folder.Path).Count > 0 || first.IsCompleted);
        var second = Outcome.OfAsync(command);
        await Wait.UntilAsync(() => Outcome.OfAsync("cluster", "--data", _folder.Path), outcome => outcome.Output.Contains("n1-2 ") || second.IsCompleted);

        (await Outcome.OfAsync("leave", "n1-2", "--data", _folder.Path)).Output.ShouldStartWith("n1-2 is leaving.");
        (await second).ShouldBe(new Outcome(0, "", ""));
        (await Outcome.OfAsync("leave", "n1", "--data", _folder.Path)).Output.ShouldStartWith("n1 is leaving.");
        (await first).ShouldBe(new Outcome(0, "", ""));
    }

    [Theory]
    [InlineData("invalid-setting", "AgentNet:Nmae=n2")]
    [InlineData("invalid-setting", "AgentNet:Database=nonsense")]
    [InlineData("tls-required", "AgentNet:Host=10.0.0.1")]
    [InlineData("certificate-invalid", "AgentNet:Certificate=/no/such/folder")]
    [InlineData("api-key-missing", "urls=http://0.0.0.0:0")]
    [InlineData("invalid-setting", "AgentNet:Join=localhost:8080")]
    [InlineData("store-unavailable", "AgentNet:DataFolder=AgentNet.dll")]
    public async Task A_node_that_cannot_start_says_why(string code, string setting)
    {
        var started = await node.RunAsync("node", "--set", "urls=http://127.0.0.1:0", "--set", setting);
        started.ExitCode.ShouldBe(2);
        started.Error.ShouldEndWith($"({code})\n");
        started.Error.TrimEnd().ShouldNotContain("\n");
    }

    [Fact]
    public async Task A_node_that_finds_no_network_to_join_says_so()
    {
        var started = await Outcome.OfAsync("node", "--data", _folder.Path, "--join", "http://127.0.0.1:1", "--set", "urls=http://127.0.0.1:0");
        started.ExitCode.ShouldBe(2);
        started.Error.ShouldEndWith("(join-failed)\n");
    }

    [Fact]
    public async Task A_taken_port_is_named()
    {
        var taken = NodeFile.FindRunning(node.DataFolder)[0].Url;
        var started = await Outcome.OfAsync("node", "--data", _folder.Path, "--set", $"urls={taken}");
        started.ExitCode.ShouldBe(2);
        started.Error.ShouldContain($"{taken.Port}");
        started.Error.ShouldContain("(port-taken)");
    }
}
