using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Tests.HostedWorkers;
using Microsoft.AspNetCore.Builder;

namespace AgentNet.Gateway.Tests.Workers;

[Trait("Speed", "Slow")]
public sealed class HostedWorkerTests : IAsyncLifetime
{
    /// <summary>Needs nothing but Python, like most first workers. It writes a file when the network has accepted its result.</summary>
    private const string Shouter = """
        import json, os, signal, sys, time, urllib.request

        def call(method, path, body=None):
            headers = {"Authorization": "Bearer " + os.environ["AGENTNET_KEY"], "Content-Type": "application/json"}
            request = urllib.request.Request(os.environ["AGENTNET_URL"] + path, json.dumps(body).encode() if body else None, headers, method=method)
            with urllib.request.urlopen(request) as answer: return json.loads(answer.read() or "null")

        stopping = []
        signal.signal(signal.SIGTERM, lambda *_: stopping.append(True))
        print("ready")
        while not stopping:
            work = call("GET", "/v1/work?capability=shout&wait=10")
            if not work: continue
            if work["input"] == "crash" and work["attempt"] == 1: os._exit(7)
            if work["input"] == "doom":
                if work["attempt"] >= 3: sys.exit("the secret of a tenant")
                call("POST", "/v1/work/" + work["token"] + "/sleep", {"for": "0"})
                continue
            if work["input"] == "slow": time.sleep(1)
            call("POST", "/v1/work/" + work["token"] + "/complete", work["input"].upper())
            open(work["input"], "w").close()
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new() { DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", "secret") } };
    private EngineStandIn _engine = null!;
    private WebApplication _app = null!;

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_folder["shouter.py"], Shouter);
        _engine = await EngineStandIn.StartAsync();
        _app = await GatewayNode.StartAsync(
            _folder.Path, _ => { },
            ("Gateway:ApiKeys:0", "secret"), ("AgentNet:Tasks:MaxCrashes", "1"),
            ("AgentNet:HostedWorkers:shouter:Command", "python3 shouter.py"), ("AgentNet:HostedWorkers:shouter:Folder", _folder.Path),
            ("AgentNet:ContainerEngine", $"{_engine.Address}"), ("AgentNet:HostedWorkers:boxed:Image", "countdown:1"),
            ("AgentNet:HostedWorkers:boxed:Sandbox", "false"),
            ("AgentNet:HostedWorkers:broken:Command", "no-such-program"),
            ("AgentNet:HostedWorkers:forking:Command", "while :; do sleep 30 & sleep 0.01; done"), ("AgentNet:HostedWorkers:forking:Memory", "4Mi"));
        _http.BaseAddress = new Uri(_app.Urls.First());
        await Wait.UntilAsync(() => GetAsync("/v1/agents?capability=shout"), found => found["agents"]!.AsArray().Count > 0);
    }

    public async Task DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        await _engine.DisposeAsync();
        _http.Dispose();
        _folder.Dispose();
    }

    [FactIf(Has.Linux | Has.Python)]
    public async Task A_worker_loses_no_task_when_its_program_dies_or_its_node_stops()
    {
        (await AskAsync("crash")).ShouldBe("CRASH");

        var instance = (await GetAsync("/v1/workers/shouter"))["instances"]!.AsArray().ShouldHaveSingleItem()!;
        $"{instance["state"]}, {instance["lastEnd"]}".ShouldBe("running, The program has ended with exit code 7");
        (await GetAsync("/v1/workers/shouter/logs"))["lines"]!.AsArray().Count(line => $"{line!["text"]}" == "ready").ShouldBe(2);

        // The first two attempts of a task do not count as crashes.
        using var doomed = await _http.PostAsJsonAsync("/v1/tasks?wait=true", new { capability = "shout", input = "doom" });
        (await doomed.Content.ReadAsStringAsync()).ShouldContain("ran this task. The last time: The program has ended with exit code 1. `agentnet workers shouter`");

        // Programs that cannot be started, or that use too much, disturb no others.
        await UntilEndedAsync("broken", "This node cannot run the command. Install the program there, or correct AgentNet:HostedWorkers:broken:Command");
        await UntilEndedAsync("forking", "The program used more than its memory of 4Mi: ");

        // A container starts again too, and is removed when its node stops.
        await Wait.UntilAsync(() => _engine.Containers.Values, value => value.Any(container => container.IsStarted));
        _engine.Containers.Single().Value.End(3, errors: "no model");
        await UntilEndedAsync("boxed", "The program has ended with exit code 3: no model");
        await Wait.UntilAsync(
            () => GetAsync("/v1/workers/boxed"),
            worker => $"{worker["instances"]![0]!["container"]}" is { Length: > 0 } name && _engine.Containers[name].IsStarted);

        (await _http.PostAsJsonAsync("/v1/tasks", new { capability = "shout", input = "slow" })).EnsureSuccessStatusCode();
        await Wait.UntilAsync(() => GetAsync("/v1/workers/shouter"), worker => $"{worker["instances"]![0]!["tasks"]}" == "1");

        await _app.StopAsync();

        File.Exists(_folder["slow"]).ShouldBeTrue();
        _engine.Containers.ShouldBeEmpty();
    }

    private Task UntilEndedAsync(string worker, string reason) =>
        Wait.UntilAsync(
            () => GetAsync($"/v1/workers/{worker}"),
            found => $"{found["instances"]!.AsArray().FirstOrDefault()?["lastEnd"]}".StartsWith(reason, StringComparison.Ordinal));

    private async Task<string> AskAsync(string text)
    {
        using var answer = await _http.PostAsJsonAsync("/v1/tasks?wait=true", new { capability = "shout", input = text });
        return $"{JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["result"]}";
    }

    private async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await _http.GetStringAsync(path))!;
}
