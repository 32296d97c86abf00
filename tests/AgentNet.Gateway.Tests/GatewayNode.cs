using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests;

/// <summary>A node with its HTTP interface, on a free port, and a client of it.</summary>
public sealed class GatewayNode : NodeFixture
{
    // The leader forgets programs that have left, and a node that joins may become the leader.
    private static readonly (string Key, string Value) ForgetSoon = ("AgentNet:Health:ForgetAfter", "00:00:01");

    public HttpClient Http { get; private set; } = null!;

    /// <summary>The settings with which another node joins this one.</summary>
    public (string Key, string Value)[] JoinSettings => Services.GetRequiredService<AgentNetOptions>() is { Database: { } database, DatabaseSchema: { } schema }
        ? [("AgentNet:Join", Url), ("AgentNet:Database", database), ("AgentNet:DatabaseSchema", schema), ForgetSoon]
        : [("AgentNet:Join", Url), ForgetSoon];

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Http = new HttpClient { BaseAddress = new Uri(Url) };
    }

    public override Task DisposeAsync()
    {
        Http?.Dispose();
        return base.DisposeAsync();
    }

    /// <summary>Starts a node for a single test, and returns when it is ready.</summary>
    public static async Task<WebApplication> StartAsync(string folder, Action<AgentNetBuilder> addAgents, params (string Key, string Value)[] settings)
    {
        var app = Create(folder, addAgents, settings);
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        return app;
    }

    /// <summary>Builds a node with the HTTP API, for a fixture that has other agents or settings.</summary>
    public static WebApplication Create(string folder, Action<AgentNetBuilder> addAgents, params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(folder, settings);
        builder.UseProfile();
        ProfileTenant.AddTo(builder.Services);
        builder.AddAgentNet(addAgents);
        var app = builder.Build();
        app.MapAgentNet();
        return app;
    }

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Http.GetStringAsync(path))!;

    private static void AddParrot(AkkaConfigurationBuilder akka, IServiceProvider services) =>
        akka.WithActors((system, _) => system.ActorOf(parrot => parrot.Receive<string>((text, context) => context.Sender.Tell(text)), "parrot"));

    /// <summary>The answer, whatever its status.</summary>
    public async Task<JsonNode> PostAsync(string path, object body)
    {
        var answer = await Http.PostAsJsonAsync(path, body);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
    }

    /// <summary>The stable code of a refusal, with its status.</summary>
    public async Task<string> RefusalOfAsync(HttpRequestMessage request)
    {
        using var answer = await Http.SendAsync(request);
        return $"{(int)answer.StatusCode} {JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["code"]}";
    }

    protected override IHost Build() => Create(
        DataFolder,
        net => net.AddAgent<TestAgent>().AddAgent<SickAgent>().ConfigureAkka(AddParrot),
        ("AgentNet:Health:Interval", "00:00:00.05"),
        ForgetSoon,
        ("AgentNet:TimeToFinish", "1s"),
        ("AgentNet:PrivateHosts:0", "127.0.0.1"),
        ("AgentNet:Tenants:crowd:MaxRunning", "1"),
        ("AgentNet:Tenants:crowd:MaxOpen", "2"),
        ("AgentNet:Resources:gpu", "1"),
        ("AgentNet:Triggers:thank:Signal", "pull"),
        ("AgentNet:Triggers:thank:Capability", "greet"),
        ("AgentNet:Triggers:thank:Input:name", "${inputs.content.sender.login}"),

        // Without keys, this limits no client.
        ("Gateway:RequestsPerSecond", "1"));
}
