using AgentNet.Common.Compatibility;
using AgentNet.People;

namespace AgentNet.Tasks.Callers;

internal static class CallerHosting
{
    // This library does not depend on ASP.NET Core, and a web application may call AddAgentNet on a mere IHostApplicationBuilder.
    private const string WebPart = "AgentNet.Gateway.Callers.RequestHosting, AgentNet.Gateway";
    private const string WebHost = "Microsoft.AspNetCore.Hosting.IWebHostEnvironment";

    public static IServiceCollection AddCallers(this IServiceCollection services, CallerOptions chosen, AgentNetOptions options)
    {
        if (chosen.CarriesTokens && options.Seal.ReadKeys() is [])
            throw new AgentNetException("invalid-setting", "CarryTokens stores tokens only encrypted. Set AgentNet:Seal:Keys, see docs/secure/caller.md.");

        var before = CountCarriers();
        if (services.Any(service => service.ServiceType.FullName == WebHost)) AddRequests(services, chosen, options);
        var own = CountCarriers() - before;

        // The program may add its carriers later.
        return services.AddSingleton<CallerContexts>().AddSingleton(_ =>
        {
            chosen.HasCarriers = CountCarriers() > own;
            return chosen;
        });

        int CountCarriers() => services.Count(service => service.ServiceType == typeof(ICallerCarrier));
    }

    private static void AddRequests(IServiceCollection services, CallerOptions chosen, AgentNetOptions options)
    {
        if (Type.GetType(WebPart) is { } web)
            web.GetMethod("AddRequestUsers")!.Invoke(null, [services]);
        else if (chosen.IsChosen || options.Has(Change.RequestsActAsUser))
            throw new AgentNetException("invalid-setting", "A web application needs the package AgentNet.Gateway, which finds the user of each request.");
    }
}
