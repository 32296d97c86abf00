using AgentNet.Agents;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Messages;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.Models;

/// <summary>
/// Finds the capabilities that a model may use as tools. They are stored with the agent, so that a model still has a tool whose agent is not
/// back yet after a restart of the network. Calls of such a tool wait for that agent, as tasks do.
/// </summary>
internal sealed class AgentTools(AgentClient agents, AgentNetOptions options)
{
    private const string MemoryKey = "agentnet.tools";

    public async Task<IList<AITool>> FindAsync(string[] names, TaskContext context)
    {
        if (names.Length == 0) return [];

        var known = await context.Memory.GetAsync<Dictionary<string, Tool>>(MemoryKey, context.CancellationToken) ?? [];
        var found = new Dictionary<string, Tool>();
        foreach (var name in names.Distinct())
        {
            if (name == Question.Capability) continue;

            found[name] = await FindAsync(name, context.CancellationToken) is { } offered ? new Tool(offered.Description, offered.InputSchema)
                : known.GetValueOrDefault(name)
                ?? throw new AgentNetException("unknown-capability", $"{context.AgentId} has the tool '{name}', but no agent offers this capability. Start one that does, or correct the name.");
        }

        if (found.Count != known.Count || found.Any(tool => known.GetValueOrDefault(tool.Key) != tool.Value)) await context.Memory.SetAsync(MemoryKey, found, context.CancellationToken);
        return [.. names.Distinct().Select(name => found.TryGetValue(name, out var tool)
            ? new NetworkFunction(new Capability { Name = name, Description = tool.Description, InputSchema = tool.InputSchema }, context, () => WaitAsync(name, context))
            : new NetworkFunction(Question.Offer, context, () => Task.FromResult<Capability?>(null)))];
    }

    /// <summary>Returns those of these capabilities that an agent offers now, and remembers none.</summary>
    public async Task<List<AITool>> DescribeAsync(IEnumerable<string> names, TaskContext context)
    {
        List<AITool> tools = [];
        foreach (var name in names.Distinct())
        {
            if ((name == Question.Capability ? Question.Offer : await FindAsync(name, context.CancellationToken)) is { } offered)
                tools.Add(new NetworkFunction(offered, context, () => Task.FromResult<Capability?>(offered)));
        }

        return tools;
    }

    private async ValueTask<Capability?> FindAsync(string name, CancellationToken cancellationToken) =>
        (await agents.DescribeAsync(name, cancellationToken))?.Capabilities.FirstOrDefault(one => one.Name == name);

    private async Task<Capability?> WaitAsync(string name, TaskContext context)
    {
        if (await FindAsync(name, context.CancellationToken) is { } offered) return offered;

        // An agent that has been away for this long is forgotten. The next turn fails with 'unknown-capability'.
        context.Progress(0, $"Waiting for an agent that offers '{name}'");
        if (!await agents.WaitForCapabilityAsync(name, options.Health.ForgetAfter, context.CancellationToken))
            await context.Memory.RemoveAsync(MemoryKey, context.CancellationToken);
        return await FindAsync(name, context.CancellationToken);
    }

    private sealed record Tool(string Description, string InputSchema);
}
