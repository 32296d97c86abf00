using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using Microsoft.Agents.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Callers;

/// <summary>Finds registrations that win over a durable agent, so that the application would run without tasks and never notice.</summary>
internal static class HiddenAgents
{
    public const string Code = "agent-hidden";

    /// <summary>The agents of the network are registered for any key, which loses to each exact one.</summary>
    public static void CheckKey(IServiceCollection services, string name) => services.AddStartCheck(provider =>
    {
        if (Count(services, (typeof(AIAgent), name)) == 0 || DurableService.AllIn(services).Any(one => one.Registration == (typeof(AIAgent), name))) return;

        var problem = $"The program registers its own AIAgent with the key '{name}', which hides the added agent of that name. Its runs would be no "
            + $"tasks. Replace net.AddAgent with net.MakeDurable(\"{name}\"), or give them different names.";
        if (provider.GetRequiredService<AgentNetOptions>().Has(Change.HiddenAgentStopsStart)) throw new AgentNetException(Code, problem);
        provider.GetRequiredService<ILogger<DurableAgent>>().LogWarning("{Problem} With the defaults of 0.5, this stops the start ({Code}).", problem, Code);
    });

    public static void CheckLaterRegistrations(IServiceCollection services, DurableService durable)
    {
        var known = Count(services, durable.Registration);
        services.AddStartCheck(_ =>
        {
            if (Count(services, durable.Registration) > known) throw durable.Hidden();
        });
    }

    private static int Count(IServiceCollection services, (Type Type, string? Key) registration) =>
        services.Count(service => service.ServiceType == registration.Type && Equals(service.ServiceKey, registration.Key));
}
