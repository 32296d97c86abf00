using AgentNet.Durable.Operations;
using AgentNet.Scores;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Tests.Commands.Versions;

/// <summary>A network of the program "shop", whose answers name the version that has given them.</summary>
internal sealed class ShopVersions : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<WebApplication> _nodes = [];

    public TaskClient Tasks => _nodes[0].Services.GetRequiredService<TaskClient>();

    public ScoreClient Scores => _nodes[0].Services.GetRequiredService<ScoreClient>();

    public async Task StartAsync(string version, Action<AgentNetBuilder>? addAgents = null)
    {
        (string, string)[] join = _nodes.Count == 0 ? [] : [("AgentNet:Join", _nodes[0].Urls.First())];
        var builder = TestHost.CreateWebBuilder(
            _folder.Path,
            [
                ("AgentNet:Service", "shop"), ("AgentNet:Version", version), ("AgentNet:Tasks:KeepVersion:0", "order"), ("AgentNet:Tasks:MaxRetries", "0"),
                ("Gateway:RequestsPerSecond", "10000"), .. join,
            ]);
        builder.AddAgentNet(addAgents ?? (net => net.AddAgent<Clerk>()));
        var node = builder.Build();
        node.MapAgentNet();
        _nodes.Add(node);
        await node.StartNodeAsync();
        await node.UntilReadyAsync();
    }

    public async Task StopAsync(Index node)
    {
        var stopped = _nodes[node];
        _nodes.Remove(stopped);
        await stopped.StopAsync();
        await stopped.DisposeAsync();
    }

    /// <summary>Runs a command, and returns all that it has printed.</summary>
    public async Task<string> RunAsync(string command)
    {
        var outcome = await Outcome.OfAsync([.. command.Split(' '), "--url", _nodes[0].Urls.First(), "--data", _folder.Path]);
        return outcome.Output + outcome.Error;
    }

    public Task<string> RunUntilAsync(string command, string text) =>
        Wait.UntilAsync(() => RunAsync(command), output => output.Contains(text), condition: $"'{text}' in the output");

    public async ValueTask DisposeAsync()
    {
        while (_nodes.Count > 0) await StopAsync(^1);
        _folder.Dispose();
    }

    [Agent("clerk")]
    public sealed class Clerk(AgentNetOptions options)
    {
        [Capability("order")]
        public async Task<string> OrderAsync(string key, TaskContext context)
        {
            await context.WaitForAsync("paid", key);
            return $"{options.Version} {await context.CallAsync<string>("greet", "")}";
        }

        [Capability("greet")]
        public string Greet(string text) => text == "break" && options.Version == "1.1.0" ? throw new InvalidOperationException("Broken.") : options.Version;

        [Capability("chat")]
        public string Chat(string text, TaskContext context) => $"{options.Version} {context.History.Count}";
    }
}
