using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.EntityFrameworkCore;
using AgentNet.Gateway.Access;
using AgentNet.Groups;
using AgentNet.Joining;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Signals;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests;

/// <summary>An application starts while another instance has its store. WaitingStory in tests/Cluster does that with processes.</summary>
[Trait("Speed", "Slow")]
public sealed class WaitingTests : IAsyncLifetime
{
    private const string Key = "key-of-the-web-site";

    // A call that waits for a missing agent or answer needs at least 10 s.
    private static readonly TimeSpan BelowAnyTimeout = TimeSpan.FromSeconds(9);
    private static readonly string KeyHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key)));

    private readonly TemporaryFolder _folder = new();
    private readonly LogLines _warnings = new();
    private readonly List<WebApplication> _apps = [];
    private readonly List<IDisposable> _other = [];
    private readonly Database _store;

    public WaitingTests() => _store = new Database(new AgentNetOptions { DataFolder = _folder.Path });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var app in _apps.ToList()) await StopAsync(app);
        StopOther();
        _store.Dispose();
        _warnings.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task An_application_without_routes_passes_its_probe_and_refuses_calls_until_it_takes_over()
    {
        var old = await StartAsync(_ => { });
        await old.WaitUntilReadyAsync();
        await old.Services.GetRequiredService<SharedState>().SetAsync("price", 1, durable: true);
        var app = await StartAsync(app => app.MapHealthChecks("/healthz"), ("AgentNet:Defaults", TestDefaults.Newest));

        (await GetAsync(app, "/healthz")).StatusCode.ShouldBe(HttpStatusCode.OK);
        await Wait.UntilAsync(() => _warnings.Text, text => text.Contains($"Another instance uses {_folder.Path}."));
        _warnings.Text.ShouldContain(LocalNode.MapApiAdvice);
        foreach (var (name, call) in CallsOf(app.Services))
            (await Should.ThrowAsync<AgentNetException>(() => call().WaitAsync(BelowAnyTimeout), name)).Code.ShouldBe("node-waiting", name);

        await old.Services.GetRequiredService<SharedState>().SetAsync("price", 2, durable: true);
        await StopAsync(old);
        await app.WaitUntilReadyAsync();

        (await app.Services.GetRequiredService<TaskClient>().CallAsync<string>("greet", "Ada")).ShouldBe("Hello, Ada");
        (await app.Services.GetRequiredService<SharedState>().GetAsync<int>("price")).ShouldBe(2);
        (await app.Services.GetRequiredService<SignalClient>().ListAsync()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("AgentNet:Defaults", "0.2", HttpStatusCode.ServiceUnavailable)]
    [InlineData("AgentNet:WaitForStore", "true", HttpStatusCode.OK)]
    public async Task With_the_first_defaults_a_waiting_application_passes_its_probe_only_if_it_has_asked_to_wait(
        string setting, string value, HttpStatusCode whileWaiting)
    {
        await StartOtherContainerAsync();
        var app = await StartAsync(app => app.MapHealthChecks("/healthz"), (setting, value));

        (await GetAsync(app, "/healthz")).StatusCode.ShouldBe(whileWaiting);

        StopOther();
        await app.WaitUntilReadyAsync();
        await Wait.UntilAsync(() => GetAsync(app, "/healthz"), probe => probe.StatusCode == HttpStatusCode.OK);
    }

    [Fact]
    [NotUnder(Profile.Tenant, "Its client has no tenant.")]
    public async Task Routes_answer_503_and_the_outbox_keeps_its_entries_until_the_other_container_has_stopped()
    {
        await StartOtherContainerAsync();
        var app = await StartAsync(
            app => app.MapAgentNet().MapAgentChat("/chat", "greeter"),
            ("Gateway:Clients:web:KeyHash", KeyHash), ("Gateway:Clients:web:SpeaksForPeople", "true"),
            ("AgentNet:Defaults", TestDefaults.Newest));
        await using var scope = app.Services.CreateAsyncScope();
        var shop = scope.ServiceProvider.GetRequiredService<Shop>();
        var taskId = shop.SubmitTask("greet", "Ada");
        await shop.SaveChangesAsync();

        (await GetAsync(app, "/health/live")).StatusCode.ShouldBe(HttpStatusCode.OK);
        var probe = await GetAsync(app, "/health/ready");
        probe.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await probe.Content.ReadAsStringAsync()).ShouldBe($"Unhealthy {NodeWait.Status}");
        (await GetAsync(app, "/v1/agents")).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        foreach (var path in (string[])["/v1/agents", "/v1/tasks/t1", "/v1/events", "/.well-known/agent-card.json", "/chat/threads"])
        {
            var answer = await GetAsync(app, path, Key, person: path.StartsWith("/chat", StringComparison.Ordinal) ? "ada" : null);
            (answer.StatusCode, answer.Headers.RetryAfter?.Delta).ShouldBe((HttpStatusCode.ServiceUnavailable, TimeSpan.FromSeconds(2)), path);
            (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("code").GetString().ShouldBe("node-waiting", path);
        }

        (await shop.Set<OutboxEntry>().AsNoTracking().SingleAsync()).ErrorCode.ShouldBeNull();
        StopOther();
        await app.WaitUntilReadyAsync();

        await Wait.UntilAsync(() => shop.Set<OutboxEntry>().CountAsync(), entries => entries == 0);
        (await GetAsync(app, $"/v1/tasks/{taskId}", Key)).StatusCode.ShouldBe(HttpStatusCode.OK);

        // On a busy machine, Akka.NET reports late heartbeats.
        _warnings.Text.Split('\n').Where(line => !line.Contains("heartbeat was delayed"))
            .ShouldAllBe(line => line.StartsWith("This node waits") || line.Contains("the chat was refused with node-waiting"));
        await Wait.UntilAsync(() => LocalNode.FindOn(_folder.Path), nodes => nodes is [var own] && own.Url == new Uri(app.Urls.First()));
    }

    [Theory]
    [InlineData("Production", "false")]
    [InlineData("Development", null)]
    public async Task A_program_that_may_not_wait_fails_at_its_start(string environment, string? setting)
    {
        await StartOtherContainerAsync();
        var builder = WebApplication.CreateBuilder(["--environment", environment, "--AgentNet:DataFolder", _folder.Path]);
        if (setting is not null) builder.Configuration["AgentNet:WaitForStore"] = setting;
        builder.Logging.ClearProviders();
        await using var app = builder.AddAgentNet().Build();

        var failure = await Should.ThrowAsync<AgentNetException>(() => app.StartAsync());

        failure.Code.ShouldBe("join-failed");
        failure.Message.ShouldStartWith($"Another instance uses {_folder.Path}.");
    }

    [Fact]
    public async Task An_instance_stops_instead_of_taking_over_a_store_that_has_become_too_new()
    {
        await StartOtherContainerAsync();
        var app = await StartAsync(_ => { });

        _store.RaiseFormat(Database.NewestFormat + 1);
        StopOther();

        await Wait.UntilAsync(() => app.Lifetime.ApplicationStopping.IsCancellationRequested);
        _warnings.Text.ShouldContain("Use the build that wrote it.");
    }

    private static Dictionary<string, Func<Task>> CallsOf(IServiceProvider node)
    {
        var tasks = node.GetRequiredService<TaskClient>();
        return new()
        {
            ["call"] = () => tasks.CallAsync<string>("greet", "Ada"),
            ["wait"] = () => tasks.WaitAsync("t1"),
            ["find"] = () => tasks.FindAsync(new FindTasks()),
            ["events"] = () => tasks.FollowAsync(),
            ["keyed agent"] = () => node.GetRequiredKeyedService<AIAgent>("greeter").RunAsync("Ada"),
            ["signal"] = () => node.GetRequiredService<SignalClient>().SendAsync("paid", "17"),
            ["message"] = () => node.GetRequiredService<MessageClient>().SendAsync("greeter", "hello"),
            ["durable message"] = () => node.GetRequiredService<MessageClient>().SendDurableAsync("greeter", "hello"),
            ["state"] = () => node.GetRequiredService<SharedState>().SetAsync("price", 3),
            ["pause"] = () => node.GetRequiredService<AgentClient>().PauseAsync("greeter"),
            ["forget"] = () => node.GetRequiredService<ConversationClient>().ForgetAsync("greeter@ada"),
            ["group"] = () => node.GetRequiredService<GroupClient>().CreateAsync("team"),
        };
    }

    private static async Task<HttpResponseMessage> GetAsync(WebApplication app, string path, string? key = null, string? person = null)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = key is null ? null : new("Bearer", key) } };
        if (person is not null) http.DefaultRequestHeaders.Add(PersonSignIn.Header, person);
        return await http.GetAsync(app.Urls.First() + path);
    }

    private async Task<WebApplication> StartAsync(Action<WebApplication> map, params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, settings);
        builder.Logging.AddProvider(_warnings).AddFilter<LogLines>(level => level >= LogLevel.Warning);
        builder.Services.AddDbContext<Shop>(db => db.UseSqlite($"Data Source={_folder["shop.db"]};Pooling=false"));
        var app = builder.AddAgentNet(net => net.AddAgent("greeter", "greet", (string name) => $"Hello, {name}").AddOutbox<Shop>()).Build();
        _apps.Add(app);
        map(app);
        await using (var scope = app.Services.CreateAsyncScope()) await scope.ServiceProvider.GetRequiredService<Shop>().Database.EnsureCreatedAsync();
        await app.StartNodeAsync();
        return app;
    }

    private async Task StopAsync(WebApplication app)
    {
        _apps.Remove(app);
        await app.StopAsync();
        await app.DisposeAsync();
    }

    /// <summary>A node in another container shows only its lock and its file. Its address leads to a server without a node here.</summary>
    private async Task StartOtherContainerAsync()
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path);
        var server = builder.Build();
        _apps.Add(server);
        await server.StartAsync();

        _store.Initialize();
        var storeLock = new StoreLock(_store);
        storeLock.Take(formsNetwork: true);
        _other.AddRange([.. new LocalNode("n1", new Uri(server.Urls.First()), ProcessId: 1).Announce(_folder.Path), storeLock]);
    }

    private void StopOther() => _other.ForEach(part => part.Dispose());

    private sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder model) => model.AddAgentNetOutbox();
    }
}
