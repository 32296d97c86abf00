using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Callers;

/// <summary>An agent or chat client of the application whose calls are tasks.</summary>
internal sealed class DurableService(string name, Func<IServiceProvider, IEnumerable<AITool>>? tools)
{
    public string Name { get; } = string.IsNullOrWhiteSpace(name) ? throw new ArgumentException("Give it a name, such as \"support\".", nameof(name)) : name;

    /// <summary>Creates the tools of a call site. Null if the program has given no such factory.</summary>
    public Func<IServiceProvider, IEnumerable<AITool>>? Tools => tools;

    public FactoryCheck FactoryCheck => field ??= new FactoryCheck(this);

    public (Type Type, string? Key) Registration { get; set; }

    /// <summary>What a developer writes to give it a factory.</summary>
    public string FactoryCall =>
        $"net.{(Registration.Type == typeof(AIAgent) ? "MakeDurable" : "MakeChatClientDurable")}(\"{Name}\", tools: services => [...])";

    public static IEnumerable<DurableService> AllIn(IServiceCollection services) =>
        services.Where(service => service.ServiceType == typeof(DurableService)).Select(service => (DurableService)service.ImplementationInstance!);

    public AgentNetException Hidden() => new(
        HiddenAgents.Code, $"A later registration of {Registration.Type.Name} with the same key hides the durable '{Name}'. Move it before AddAgentNet.");

    public InvalidOperationException NotRegistered(Type type, List<string> keys) => new(
        $"No {type.Name} is registered with the key '{Name}', or without a key{(keys is [] ? "" : $". The keys are: {string.Join(", ", keys)}")}. "
        + $"Register it as {type.Name} before AddAgentNet."
        + (type == typeof(AIAgent) ? " For an IChatClient, or an agent that your code creates over one, use MakeChatClientDurable." : ""));
}
