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
        _engine = new ContainerEngine(_standIn.Address, "shop", "n1", () => _nodes)
        {
            RelayImage = "python:3",
            OpenSandboxServer = () => Task.FromResult(new IPEndPoint(IPAddress.Loopback, 0)),
        };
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
    [InlineData(null, "none")]
    [InlineData("internal", "internal")]
    public async Task A_sandbox_and_its_relay_have_no_root_no_privileges_and_no_way_to_localhost(string? network, string networkOfRelay)
    {
        (_options.IsSandbox, _options.Network) = (true, network);

        var program = await StartAsync(("AGENTNET_URL", "https://localhost:8443/agents"), ("AGENTNET_KEY", "secret"), ("AGENTNET_CA", "/no/such.crt"));

        var name = _standIn.Containers.Keys.MinBy(key => key.Length)!;
        Describe(name).ShouldBe($"countdown:1 65532:65532 container:{name}-relay ALL no-new-privileges 4096");
        Describe($"{name}-relay").ShouldBe($"python:3 65532:65532 {networkOfRelay} ALL no-new-privileges 4096");
        $"{_standIn.Containers[$"{name}-relay"].Settings["HostConfig"]!["LogConfig"]!["Type"]}".ShouldBe("none");
        _standIn.Containers[name].Settings["Env"]!.AsArray().Select(one => $"{one}").ShouldContain("AGENTNET_URL=http://127.0.0.1:18558/agents");

        // The next node removes both if this one is killed.
        await _engine.RemoveLeftoversAsync();
        _standIn.Containers.Count.ShouldBe(2);
        await new ContainerEngine(_standIn.Address, "shop", "n2", () => ["n2"]).RemoveLeftoversAsync();
        _standIn.Containers.ShouldBeEmpty();
        await program.DisposeAsync();

        string Describe(string container)
        {
            var (settings, host) = (_standIn.Containers[container].Settings, _standIn.Containers[container].Settings["HostConfig"]!);
            return $"{settings["Image"]} {settings["User"]} {host["NetworkMode"]} {host["CapDrop"]![0]} {host["SecurityOpt"]![0]} {host["PidsLimit"]}";
        }
    }

    [TheoryIf(Has.Unix)]
    [InlineData("bridge", null, "the network 'bridge' can reach all ports at localhost")]
    [InlineData(null, "manifest unknown", "Correct AgentNet:ContainerRelayImage")]
    public async Task A_sandbox_that_cannot_be_isolated_does_not_start(string? network, string? refusal, string reason)
    {
        (_options.IsSandbox, _options.Network, _standIn.DownloadRefusal) = (true, network, refusal);

        (await Should.ThrowAsync<AgentNetException>(() => StartAsync(("AGENTNET_URL", "http://localhost:8080")))).Message.ShouldContain(reason);

        _standIn.Containers.ShouldBeEmpty();
    }

    [TheoryIf(Has.Unix)]
    [InlineData("Engine", "all", "-1 gpu ")]
    [InlineData("Engine", "2", "2 gpu ")]
    [InlineData("Engine", "device=0,GPU-3a", "0 gpu 0,GPU-3a")]
    [InlineData("Podman Engine", "all", "0 cdi nvidia.com/gpu=all")]
    [InlineData("Podman Engine", "2", "0 cdi nvidia.com/gpu=0,nvidia.com/gpu=1")]
    public async Task A_container_gets_its_GPUs(string product, string gpus, string request)
    {
        (_standIn.Product, _options.Gpus) = (product, gpus);

        await StartAsync();

        var asked = Container.Settings["HostConfig"]!["DeviceRequests"]![0]!;
        $"{asked["Count"] ?? 0} {asked["Driver"]}{asked["Capabilities"]?[0]![0]} {string.Join(',', asked["DeviceIDs"]!.AsArray())}".ShouldBe(request);
    }

    [FactIf(Has.Unix)]
    public async Task A_container_does_not_start_without_its_GPUs()
    {
        (_standIn.Product, _standIn.Version, _options.Gpus) = ("Podman Engine", "4.9.3", "all");

        (await Should.ThrowAsync<AgentNetException>(() => StartAsync())).Message.ShouldStartWith("Podman 4.9.3 passes no GPUs");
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
