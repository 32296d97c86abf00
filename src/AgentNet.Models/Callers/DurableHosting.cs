using AgentNet.Agents.Contexts.CallRules;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Models.Callers;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet;

/// <summary>Makes the agents and chat clients durable that an application has registered itself. See docs/start/existing-agent.md.</summary>
public static class DurableHosting
{
    /// <summary>
    /// Makes each run of a registered <see cref="AIAgent"/> a task, which survives a crash and can wait for an approval. The code that
    /// calls the agent stays as it is, and keeps its sessions.
    /// </summary>
    /// <param name="name">The agent's name in the cluster, and its service key, as in AddAIAgent. An agent without a key can have any name.</param>
    /// <param name="tools">Creates the tools that callers pass in the options of a run, for a run that goes on without its caller.</param>
    /// <example><code>
    /// builder.Services.AddKeyedSingleton&lt;Microsoft.Agents.AI.AIAgent>("support", chatClient.AsAIAgent(name: "support"));
    /// builder.AddAgentNet(defaults: "0.5", net => net.MakeDurable("support"));
    /// </code></example>
    public static AgentNetBuilder MakeDurable(this AgentNetBuilder net, string name, Func<IServiceProvider, IEnumerable<AITool>>? tools = null)
    {
        var durable = new DurableService(name, tools);
        var key = net.Decorate<AIAgent>(durable, (agent, home) => new DurableAgent(agent, home));
        return net.Add(durable, services => services.GetRequiredKeyedService<AIAgent>(key).GetService<DurableAgent>()?.Own);
    }

    /// <summary>
    /// Makes each request to a registered <see cref="IChatClient"/> a task, with all its tool calls. The task runs on the caller's node,
    /// with the tools that the caller has passed.
    /// </summary>
    /// <param name="name">The client's name in the cluster, and its service key. A client without a key can have any name.</param>
    /// <param name="tools">Creates the same tools for a run that goes on without its caller. Otherwise such a run fails with caller-gone.</param>
    /// <example><code>
    /// builder.Services.AddChatClient(chatClient).UseFunctionInvocation();
    /// builder.AddAgentNet(defaults: "0.5", net => net.MakeChatClientDurable("chat"));
    /// </code></example>
    public static AgentNetBuilder MakeChatClientDurable(this AgentNetBuilder net, string name, Func<IServiceProvider, IEnumerable<AITool>>? tools = null)
    {
        var durable = new DurableService(name, tools);
        var key = net.Decorate<IChatClient>(durable, (client, home) => new DurableClient(client, home));
        return net.Add(durable, services => TaskContext.Current is { } task && task.Capability == name && !task.Models.IsOwnCall
            ? throw new PermanentTaskException("invalid-request", $"'{name}' is a chat client without instructions, which only its application can call.")
            : services.GetRequiredKeyedService<IChatClient>(key).GetService<DurableClient>()?.Agent);
    }

    private static AgentNetBuilder Add(this AgentNetBuilder net, DurableService durable, Func<IServiceProvider, AIAgent?> create)
    {
        net.Callers.HasDurableCalls = true;
        net.Services.AddSingleton(durable);
        net.Services.AddSingleton(new AddedTools(
            durable.Name, [], services => Task.FromResult<List<string>>([.. durable.Tools?.Invoke(services).Select(tool => tool.Name) ?? []])));
        return net.AddAgent(durable.Name, services => (TaskContext.Current?.WaitingCaller as Loan)?.Call.Agent ?? create(services) ?? throw durable.Hidden());
    }

    /// <summary>Replaces the registration that the application resolves, and returns its key.</summary>
    private static string? Decorate<T>(this AgentNetBuilder net, DurableService durable, Func<T, CallHome, T> decorate)
        where T : class
    {
        var services = net.Services;
        var all = services.Where(service => service.ServiceType == typeof(T)).ToList();
        var own = all.FindLast(service => durable.Name.Equals(service.ServiceKey)) ?? all.FindLast(service => !service.IsKeyedService)
            ?? throw durable.NotRegistered(typeof(T), [.. all.Select(service => service.ServiceKey).OfType<string>()]);
        var key = (string?)own.ServiceKey;
        if (DurableService.AllIn(services).FirstOrDefault(other => other.Registration == (typeof(T), key)) is { } earlier)
            throw new InvalidOperationException($"This {typeof(T).Name} is durable already, as '{earlier.Name}'. Remove the call for '{durable.Name}'.");

        durable.Registration = (typeof(T), key);
        Registrations.Wrap<T>(services, services.IndexOf(own), (provider, inner, _, isOwned) =>
            decorate(inner, new CallHome(durable, provider, own.Lifetime == ServiceLifetime.Scoped, isOwned)));
        HiddenAgents.CheckLaterRegistrations(services, durable);
        return key;
    }
}
