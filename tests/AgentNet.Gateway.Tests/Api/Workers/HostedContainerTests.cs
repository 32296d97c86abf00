using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.HostedWorkers;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tests.HostedWorkers;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>The engine runs nothing here. Each test plays the program in the container, through the relay of its sandbox.</summary>
public sealed class HostedContainerTests : IAsyncLifetime
{
    private const string Fetch = "GET /v1/work?capability=shout";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private EngineStandIn _engine = null!;
    private TimeProvider _clock = TimeProvider.System;
    private WebApplication? _app;

    public async Task InitializeAsync() => _engine = await EngineStandIn.StartAsync();

    public async Task DisposeAsync()
    {
        await StopAsync();
        await _engine.DisposeAsync();
        _http.Dispose();
        _folder.Dispose();
    }

    [FactIf(Has.Unix)]
    public async Task A_sandbox_reaches_a_node_without_keys_only_as_its_worker()
    {
        await StartAsync(("Gateway:AllowWithoutKeys", "true"), ("AgentNet:PrivateHosts:0", "127.0.0.1"), ("AgentNet:Resources:gpu", "1"));
        var box = await UntilStartedAsync();

        (await box.Relay.SendAsync("GET /v1/audit", key: null)).Status.ShouldBe(401);
        (await box.Relay.SendAsync(Fetch, key: "guessed")).Status.ShouldBe(401);
        foreach (var request in (string[])["GET /v1/tasks", "POST /v1/tasks", "GET /v1/work/../audit", "POST /v1/agents/a-1/pause", "GET /health/live"])
            (await box.SendAsync(request)).Body.ShouldContain("box runs in a sandbox", customMessage: request);
        foreach (var address in (string[])["endpoint", "health"])
        {
            var service = $$"""{"id":"shout-1","capabilities":[{"name":"shout"}],"{{address}}":"{{_app!.Urls.First()}}/health/live"}""";
            (await box.SendAsync("POST /v1/agents", service)).Status.ShouldBe(403);
        }

        await Wait.UntilAsync(() => SendAsync("GET /v1/audit"), audit => $"{audit}".Contains("workers.sandbox", StringComparison.Ordinal));

        // Its tasks can use the resources of its node.
        (await box.SendAsync("POST /v1/agents", """{"id":"shout-1","capabilities":[{"name":"shout","needs":["gpu=1"]}]}""")).Status.ShouldBe(200);
        await SubmitAsync("first");
        await box.CompleteAsync(await box.TakeAsync("GET /v1/work?agent=shout-1"));
        await UntilCompletedAsync("first");
    }

    [FactIf(Has.Unix)]
    public async Task A_container_that_hangs_is_replaced_and_one_that_waits_for_the_node_is_not()
    {
        await StartAsync(("AgentNet:Tasks:WorkerLease", "3s"), ("Gateway:AllowWithoutKeys", "true"));
        var first = await UntilStartedAsync();
        (await first.SendAsync($"{Fetch}&wait=5s")).Status.ShouldBe(204);
        first.Container.Ended.Task.IsCompleted.ShouldBeFalse();

        await SubmitAsync("hangs");
        await first.TakeAsync();

        var second = await UntilStartedAsync(after: first);
        await second.CompleteAsync(await second.TakeAsync());
        await UntilCompletedAsync("hangs");
        $"{(await SendAsync("GET /v1/workers/box"))["instances"]![0]!["lastEnd"]}".ShouldBe("The program was silent for 3 s, and was ended");
    }

    [FactIf(Has.Unix)]
    public async Task A_container_that_never_connects_or_loses_its_relay_is_replaced()
    {
        await StartAsync(("AgentNet:HostedWorkers:box:StartTimeout", "2s"), ("Gateway:AllowWithoutKeys", "true"));
        await UntilEndedAsync("The program has asked for no task within 2 s");

        await Wait.UntilAsync(async () =>
        {
            foreach (var (name, relay) in _engine.Containers)
                if (_engine.Containers.ContainsKey(name.Replace("-relay", "")) && name.EndsWith("-relay", StringComparison.Ordinal)) relay.End(1);
            return $"{await SendAsync("GET /v1/workers/box")}".Contains("The relay of its sandbox has ended", StringComparison.Ordinal);
        });
    }

    [FactIf(Has.Unix)]
    public async Task A_pause_finishes_the_tasks_ends_the_programs_and_survives_a_restart_of_the_node()
    {
        (string, string)[] settings =
        [
            ("AgentNet:Tasks:WorkerLease", "2m"), ("Gateway:ApiKeys:0", "full"),
            ("Gateway:Clients:ops:Key", "ops"), ("Gateway:Clients:ops:Role", "operator"), ("Gateway:Clients:app:Key", "app"),
        ];
        await StartAsync(settings);
        var first = await UntilStartedAsync();
        await first.SendAsync(Fetch);
        await SubmitAsync("running");
        var token = await first.TakeAsync();

        $"{(await SendAsync("POST /v1/workers/box/pause", key: "app"))["code"]}".ShouldBe("not-allowed");
        $"{(await SendAsync("POST /v1/workers/bix/pause"))["code"]}".ShouldBe("unknown-worker");
        var paused = await SendAsync("POST /v1/workers/box/pause", key: "ops");
        $"{paused["paused"]}, {paused["instances"]![0]!["activity"]}".ShouldBe("true, finishes its tasks");

        // The node could die now, before the task has ended.
        await Wait.UntilAsync(
            () => _app!.Services.GetRequiredService<DescriptorStore>().LoadAgentsAsync(),
            stored => stored.Any(part => part.Bucket.Entries.Values.Any(agent => agent.IsWorker)));
        await SubmitAsync("waiting");
        (await first.SendAsync(Fetch)).Status.ShouldBe(204);

        // The node ends the program once the result is stored, and the stand-in may end before it has read the answer.
        _ = first.CompleteAsync(token);
        await UntilCompletedAsync("running");
        await UntilPausedAsync();
        await Wait.UntilAsync(() => SendAsync("GET /v1/audit"), audit => $"{audit}".Contains("workers.pause", StringComparison.Ordinal));

        await StopAsync();
        await StartAsync(settings);
        await UntilPausedAsync();
        await SubmitAsync("later");
        $"{(await SendAsync("POST /v1/workers/box/restart"))["code"]}".ShouldBe("worker-paused");

        await SendAsync("POST /v1/workers/box/resume", key: "ops");
        var second = await UntilStartedAsync(after: first);
        await second.CompleteAsync(await second.TakeAsync());
        token = await second.TakeAsync();

        // Only force ends a program that has a task.
        await SendAsync("POST /v1/workers/box/restart");
        (await second.SendAsync(Fetch)).Status.ShouldBe(204);
        (await second.SendAsync($"POST /v1/work/{token}/renew")).Status.ShouldBe(204);
        await SendAsync("POST /v1/workers/box/restart?force=true");
        var third = await UntilStartedAsync(after: second);
        await third.CompleteAsync(await third.TakeAsync());
        await UntilCompletedAsync("waiting");
        await UntilCompletedAsync("later");
        await UntilEndedAsync("An operator has restarted it");
    }

    [FactIf(Has.Unix)]
    public async Task The_agent_of_a_stopped_instance_is_removed()
    {
        await StartAsync(("AgentNet:Tasks:WorkerLease", "10m"), ("Gateway:AllowWithoutKeys", "true"));
        var first = await UntilStartedAsync();
        await first.SendAsync("POST /v1/agents", """{"id":"shout-1","capabilities":[{"name":"shout"}]}""");
        await Wait.UntilAsync(() => first.SendAsync("GET /v1/work?agent=shout-1"), answer => answer.Status == 204);

        // The agent of a program that has ended stays known until the next program asks for a task.
        first.Container.End(1);
        await UntilStartedAsync(after: first);
        await Wait.UntilAsync(ListAgentsAsync, agents => agents.Contains("disconnected", StringComparison.Ordinal));
        var host = _app!.Services.GetRequiredService<WorkerHost>();
        var report = host.Report(host.Node);

        host.Follow(new InstanceOrder { Number = report.LastOrder + 1, Stop = { report.Workers[0].Instances[0].Number } });

        await Wait.UntilAsync(ListAgentsAsync, agents => !agents.Contains("shout-1", StringComparison.Ordinal));

        async Task<string> ListAgentsAsync() => $"{await SendAsync("GET /v1/agents?capability=shout&status=any")}";
    }

    [FactIf(Has.Unix)]
    public async Task A_search_of_the_logs_finds_the_warning_about_a_worker_but_not_its_output()
    {
        await StartAsync(("Gateway:AllowWithoutKeys", "true"));

        (await UntilStartedAsync()).Container.End(3, output: "Good night.\n");

        await Wait.UntilAsync(() => SendAsync("GET /v1/workers/box/logs"), logs => $"{logs}".Contains("Good night.", StringComparison.Ordinal));
        await Wait.UntilAsync(() => SendAsync("GET /v1/cluster/logs?level=warning"), logs => $"{logs}".Contains("exit code 3", StringComparison.Ordinal));
        (await SendAsync("GET /v1/cluster/logs?text=night"))["lines"]!.AsArray().ShouldBeEmpty();
    }

    [FactIf(Has.Unix)]
    public async Task The_start_of_an_instance_has_the_time_of_its_node()
    {
        _clock = new TomorrowClock();
        var before = _clock.GetUtcNow().AddSeconds(-1);
        await StartAsync(("Gateway:AllowWithoutKeys", "true"));

        var started = await Wait.UntilAsync(
            async () => (await SendAsync("GET /v1/workers/box"))["instances"]?.AsArray().FirstOrDefault()?["startedAt"], time => time is not null);

        ((DateTimeOffset)started!).ShouldBeGreaterThan(before);
    }

    private async Task StartAsync(params (string Key, string Value)[] settings) => _app = await GatewayNode.StartAsync(
        _folder.Path,
        net => net.Services.AddSingleton(_clock),
        [
            ("AgentNet:Defaults", TestDefaults.Newest), ("AgentNet:ContainerEngine", $"{_engine.Address}"), ("AgentNet:HostedWorkers:box:Image", "countdown:1"),
            .. settings,
        ]);

    private async Task StopAsync()
    {
        if (_app is null) return;

        await _app.StopAsync();
        await _app.DisposeAsync();
        _app = null;
    }

    private async Task<Box> UntilStartedAsync(Box? after = null)
    {
        var (name, container) = await Wait.UntilAsync(
            () => _engine.Containers.ToArray().FirstOrDefault(one => one.Value is { IsStarted: true, Key: not null } && one.Value != after?.Container),
            found => found.Key is not null);
        return new Box(container, _engine.Containers[$"{name}-relay"].Relay);
    }

    private async Task UntilPausedAsync()
    {
        await Wait.UntilAsync(() => SendAsync("GET /v1/workers/box"), worker => $"{worker["instances"]?.AsArray().FirstOrDefault()?["state"]}" == "paused");
        _engine.Containers.ShouldBeEmpty();
    }

    private Task UntilEndedAsync(string reason) => Wait.UntilAsync(
        () => SendAsync("GET /v1/workers/box"),
        worker => $"{worker["instances"]?.AsArray().FirstOrDefault()?["lastEnd"]}".StartsWith(reason, StringComparison.Ordinal));

    private Task UntilCompletedAsync(string id) => Wait.UntilAsync(() => SendAsync($"GET /v1/tasks/{id}"), task => $"{task["state"]}" == "completed");

    private Task SubmitAsync(string id) =>
        Wait.UntilAsync(() => SendAsync("POST /v1/tasks", $$"""{"id":"{{id}}","capability":"shout","input":"hello"}"""), task => task["state"] is not null);

    private async Task<JsonNode> SendAsync(string request, string? body = null, string key = "full")
    {
        var words = request.Split(' ');
        using var message = new HttpRequestMessage(new HttpMethod(words[0]), _app!.Urls.First() + words[1]);
        message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        if (body is not null) message.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = await _http.SendAsync(message);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
    }

    private sealed class TomorrowClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(1);
    }

    private sealed record Box(EngineStandIn.Container Container, RelayStandIn Relay)
    {
        public Task<(int Status, string Body)> SendAsync(string request, string body = "") => Relay.SendAsync(request, Container.Key, body);

        /// <summary>Waits for a task, and returns its token.</summary>
        public async Task<string> TakeAsync(string fetch = Fetch) =>
            $"{JsonNode.Parse((await Wait.UntilAsync(() => SendAsync($"{fetch}&wait=5s"), answer => answer.Status == 200)).Body)!["token"]}";

        public async Task CompleteAsync(string token) => (await SendAsync($"POST /v1/work/{token}/complete", "\"HELLO\"")).Status.ShouldBe(204);
    }
}
