using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using AgentNet.HostedWorkers;
using AgentNet.Messages;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.Tests.HostedWorkers;

public sealed class ContainerEngineTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _output = [];
    private readonly ConcurrentQueue<string> _activities = [];
    private readonly List<string> _nodes = ["n1", "n2"];
    private readonly HostedWorkerOptions _options = new() { Image = "countdown:1" };
    private EngineStandIn _standIn = null!;
    private ContainerEngine _engine = null!;

    private EngineStandIn.Container Container => _standIn.Containers.Values.ShouldHaveSingleItem();

    public async Task InitializeAsync()
    {
        _standIn = await EngineStandIn.StartAsync();
        _engine = new ContainerEngine(_standIn.Address, "shop", "n1", () => _nodes);
    }

    public async Task DisposeAsync() => await _standIn.DisposeAsync();

    [FactIf(Has.Unix)]
    public async Task A_container_gets_its_limits_and_the_access_to_its_node()
    {
        var authority = Path.GetTempFileName();
        await File.WriteAllTextAsync(authority, "certificate");
        (_options.Memory, _options.Cpu, _options.Runtime, _options.Environment) = ("512Mi", 0.5, "runsc", new Dictionary<string, string> { ["MODEL"] = "small" });

        var program = await StartAsync(("AGENTNET_URL", "https://localhost:8443"), ("AGENTNET_KEY", "secret"), ("AGENTNET_CA", authority));

        Container.IsStarted.ShouldBeTrue();
        Container.Settings["Env"]!.AsArray().Select(one => $"{one}").ShouldBe(
            ["PYTHONUNBUFFERED=1", "PYTHONIOENCODING=utf-8", "MODEL=small", "AGENTNET_URL=https://localhost:8443",
                "AGENTNET_KEY=secret", "AGENTNET_CA=/agentnet-ca.crt"]);
        Container.Files["agentnet-ca.crt"].ShouldBe("certificate");
        var host = Container.Settings["HostConfig"]!;
        $"{host["NetworkMode"]} {host["Memory"]} {host["MemorySwap"]} {host["NanoCpus"]} {host["Runtime"]}".ShouldBe("host 536870912 536870912 500000000 runsc");
        var report = new HostedInstance();
        program.Describe(report);
        $"{report.Container} {report.Limits}".ShouldBe($"{_standIn.Containers.Keys.Single()} container");
        (await program.MeasureAsync(new Dictionary<int, SessionUsage>())).ShouldBe(new SessionUsage(TimeSpan.FromMilliseconds(352), 15 << 20, 2));
        File.Delete(authority);
    }

    [TheoryIf(Has.Unix)]
    [InlineData(3, false, "The program has ended with exit code 3: no such file")]
    [InlineData(137, true, "The program used more than its memory of 64Mi: the system has ended it")]
    public async Task The_reason_of_an_end_is_known(int exitCode, bool isOutOfMemory, string reason)
    {
        _options.Memory = "64Mi";
        await using (var program = await StartAsync())
        {
            Container.End(exitCode, "started\n", "no such file\n", isOutOfMemory);

            (await program.WaitForEndAsync()).ShouldBe(reason);
        }

        _output.ShouldBe(["started", "no such file"], ignoreOrder: true);
        _standIn.Containers.ShouldBeEmpty();
    }

    [FactIf(Has.Unix)]
    public async Task A_program_goes_on_while_its_engine_restarts()
    {
        var program = await StartAsync();
        var end = program.WaitForEndAsync();
        await Wait.UntilAsync(() => _standIn.Waiting, value => value == 2);

        _standIn.Disconnect();
        await Wait.UntilAsync(() => _output, lines => lines.Any(line => line.StartsWith("The container engine does not answer", StringComparison.Ordinal)));
        end.IsCompleted.ShouldBeFalse();

        program.Terminate();
        (await end).ShouldBe("The program was ended by signal 15");
    }

    [FactIf(Has.Unix)]
    public async Task A_missing_image_is_downloaded()
    {
        _options.Image = "registry:5000/countdown";
        _standIn.DownloadProgress = """
            {"status":"Downloading","id":"a1","progressDetail":{"current":1048576,"total":4194304}}
            {"status":"Downloading","id":"b2","progressDetail":{"current":3145728,"total":4194304}}
            {"status":"Extracting","id":"a1","progressDetail":{"current":1,"total":4194304}}
            """;

        await StartAsync();

        Container.Settings["Image"]!.ToString().ShouldBe("registry:5000/countdown");
        _activities.ShouldBe(["downloads registry:5000/countdown", "downloads registry:5000/countdown: 1 of 4 MiB", "downloads registry:5000/countdown: 4 of 8 MiB", "unpacks registry:5000/countdown"]);
    }

    [TheoryIf(Has.Unix)]
    [InlineData("manifest unknown", "The image example/missing:2 cannot be downloaded: manifest unknown. Correct AgentNet:HostedWorkers:countdown:Image")]
    [InlineData("pull access denied.", "The image example/missing:2 cannot be downloaded: pull access denied. If it needs credentials, sign in on this machine with `docker login`, and download it with `docker pull example/missing:2`")]
    public async Task An_image_that_cannot_be_downloaded_is_explained(string refusal, string reason)
    {
        (_options.Image, _standIn.DownloadRefusal) = ("example/missing:2", refusal);

        (await Should.ThrowAsync<AgentNetException>(() => StartAsync())).Message.ShouldBe(reason);
    }

    [FactIf(Has.Unix)]
    public async Task Containers_of_nodes_that_have_left_are_removed_before_the_next_one_starts()
    {
        Add("of-a-dead-node", "shop", "n0");
        Add("forgotten", "shop", "n1");
        Add("of-another-node", "shop", "n2");
        Add("of-another-network", "bank", "n0");
        await StartAsync();

        _standIn.Containers.Keys.Where(name => !name.StartsWith("agentnet-countdown-", StringComparison.Ordinal)).ShouldBe(["of-another-node", "of-another-network"], ignoreOrder: true);
        _standIn.Containers.Count.ShouldBe(3);

        // A node that has not joined the others does not know which of them are alive.
        _nodes.Clear();
        await _engine.RemoveLeftoversAsync();
        _standIn.Containers.Count.ShouldBe(3);
    }

    [FactIf(Has.Unix)]
    public async Task A_restored_network_leaves_the_containers_of_the_original_while_its_node_runs()
    {
        using TcpListener original = new(IPAddress.Loopback, 0), restarted = new(IPAddress.Loopback, 0);
        original.Start();
        restarted.Start();
        _nodes.Add($"{restarted.LocalEndpoint}#2");
        Add("of-the-original", "shop", $"{original.LocalEndpoint}#1");
        Add("of-an-earlier-process", "shop", $"{restarted.LocalEndpoint}#1");

        await _engine.RemoveLeftoversAsync();
        _standIn.Containers.Keys.ShouldBe(["of-the-original"]);

        original.Stop();
        await _engine.RemoveLeftoversAsync();
        _standIn.Containers.ShouldBeEmpty();
    }

    [FactIf(Has.Unix)]
    public async Task A_node_without_an_engine_says_what_to_do()
    {
        var missing = new ContainerEngine(new Uri($"{_standIn.Address}.missing"), "shop", "n1", () => _nodes);

        (await Should.ThrowAsync<AgentNetException>(() => StartAsync(missing))).Message.ShouldBe($"No container engine answers at {_standIn.Address}.missing. Install Docker and start it, or set AgentNet:ContainerEngine");
    }

    private void Add(string name, string network, string node) =>
        _standIn.Containers[name] = new(new JsonObject { ["Labels"] = new JsonObject { ["agentnet.network"] = network, ["agentnet.node"] = node } });

    private Task<HostedContainer> StartAsync(params (string Name, string Value)[] access) => StartAsync(_engine, access);

    private Task<HostedContainer> StartAsync(ContainerEngine engine, params (string Name, string Value)[] access) =>
        engine.StartAsync("countdown", _options, access.ToDictionary(one => one.Name, one => one.Value), _output.Enqueue, _activities.Enqueue, CancellationToken.None);
}
