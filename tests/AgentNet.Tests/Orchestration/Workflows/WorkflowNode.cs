using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Tests.Workflows;

/// <summary>A node in this process, which keeps its data in a folder.</summary>
internal sealed class WorkflowNode : IAsyncDisposable
{
    private readonly IHost _host;

    private WorkflowNode(IHost host) => _host = host;

    public TaskClient Tasks => _host.Services.GetRequiredService<TaskClient>();

    public SignalClient Signals => _host.Services.GetRequiredService<SignalClient>();

    /// <summary>Returns when all of its agents can be found.</summary>
    public static async Task<WorkflowNode> StartAsync(string folder, Action<AgentNetBuilder> addAgents)
    {
        var builder = TestHost.CreateBuilder(folder);
        builder.Services.AddSingleton<TimeProvider>(new FastClock());
        builder.UseProfile();
        builder.AddAgentNet(addAgents);
        var host = builder.Build();
        await host.StartNodeAsync();
        await host.UntilReadyAsync();
        return new WorkflowNode(host);
    }

    /// <summary>The stages are given as a file has them.</summary>
    public static TaskRequest ToTask(string id, string stages)
    {
        var workflow = WorkflowFile.Parse($"name: test\nstages:\n{stages}", "test.yaml");
        return workflow.ToTask(id, workflow.Fit(new Dictionary<string, JsonNode?>()));
    }

    public async Task<string> ReadAsync(Payload? payload) =>
        System.Text.Encoding.UTF8.GetString((await _host.Services.GetRequiredService<PayloadStore>().ReadAsync(payload)).Span);

    /// <summary>The stages of a run as those see them who watch it.</summary>
    public async Task<IReadOnlyList<StageStatus>> GetStagesAsync(string runId)
    {
        var run = await Tasks.GetAsync(runId);
        return JsonSerializer.Deserialize<List<StageStatus>>(await ReadAsync(run.Progress?.Details), AgentJson.Options) ?? [];
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    /// <summary>Measures a hundred times the time that has passed, so that a run soon gives up waiting for an unknown capability.</summary>
    private sealed class FastClock : TimeProvider
    {
        public override long GetTimestamp() => 100 * base.GetTimestamp();
    }
}
