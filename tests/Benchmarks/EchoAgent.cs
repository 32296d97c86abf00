using AgentNet;
using AgentNet.Agents;

namespace Benchmarks;

/// <summary>An agent that does no work, so that only the network is measured.</summary>
[Agent("echo")]
internal sealed class EchoAgent
{
    [Capability("echo")]
    public string Echo(string text) => text;
}

/// <summary>An agent whose tasks wait for a signal.</summary>
[Agent("waiter")]
internal sealed class WaitingAgent
{
    [Capability("wait")]
    public Task<string?> WaitAsync(string key, TaskContext context) => context.WaitForAsync<string>("go", key);
}

/// <summary>An agent that is paused, so that its tasks stay open.</summary>
[Agent("later")]
internal sealed class LaterAgent
{
    [Capability("later")]
    public string Later(string text) => text;
}

/// <summary>An agent with the maximum number of instances in its pool.</summary>
[Agent("many", Instances = AgentDefinition.MaxPoolSize)]
internal sealed class ManyAgent
{
    [Capability("many")]
    public string Echo(string text) => text;
}

/// <summary>An agent whose tasks take some time, so that a node that dies has some.</summary>
[Agent("busy", Instances = 1)]
internal sealed class BusyAgent(AgentNetOptions options)
{
    [Capability("work")]
    public async Task<string[]> WorkAsync(string text)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200));
        return [text, options.Name];
    }
}
