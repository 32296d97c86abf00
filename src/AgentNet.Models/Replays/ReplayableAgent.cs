using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Requests;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Replays;

/// <summary>An agent with a model, as a replay needs it.</summary>
/// <param name="Tools">The capabilities of the network that it may use.</param>
/// <param name="Registered">The services of the program, for the keys of its models.</param>
internal sealed record ReplayableAgent(string Name, Func<IServiceProvider, AIAgent> Create, string[] Tools, IServiceCollection Registered)
{
    /// <summary>The keys of the program's models. A client without a key is the default one.</summary>
    public IEnumerable<string> Models => Registered
        .Where(service => service.ServiceType == typeof(IChatClient))
        .Select(service => service.ServiceKey ?? ReadyAgents.Models.ModelOptions.Default).OfType<string>().Distinct();

    public static void Add(AgentNetBuilder net, string name, Func<IServiceProvider, AIAgent> create, string[] tools)
    {
        if (net.Services.All(service => service.ServiceType != typeof(ReplayableAgent)))
            net.AddAgent<ReplayAgent>(ReplayPlan.AgentOf(AgentNetOptions.Read(net.Configuration).Service));
        net.Services.AddSingleton(new ReplayableAgent(name, create, tools, net.Services));
    }
}
