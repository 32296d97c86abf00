using AgentNet.People;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.SignalR;

namespace AgentNet.Gateway.Callers;

/// <summary>Tells the node who the user of each request, hub call and circuit of the application is.</summary>
internal static class RequestHosting
{
    /// <summary>The library calls this by its name.</summary>
    public static void AddRequestUsers(IServiceCollection services)
    {
        // These come first, so that the application's own filters and carriers find the user.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter>(provider => provider.GetRequiredService<RequestUsers>()));
        services.Insert(0, ServiceDescriptor.Scoped<ICallerCarrier, RequestCarrier>());
        services.AddSingleton<RequestUsers>().AddScoped<CircuitHandler, CircuitUsers>().Configure<HubOptions>(hubs => hubs.AddFilter<RequestUsers>());
    }
}
