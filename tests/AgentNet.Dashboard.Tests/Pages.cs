using System.Security.Claims;
using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.Hosting;
using AgentNet.Dashboard.Network;
using AgentNet.Gateway.Access;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor.Services;

namespace AgentNet.Dashboard.Tests;

internal static class Pages
{
    /// <summary>Returns a browser for the pages of a node. It knows no agents until its <see cref="NetworkMonitor"/> is started.</summary>
    public static async Task<BunitContext> OpenAsync(IServiceProvider node, string address, string role = "full", string? may = null)
    {
        var browser = new BunitContext { JSInterop = { Mode = JSRuntimeMode.Loose } };
        browser.AddAuthorization().SetAuthorized("Sam").SetRoles(role).SetClaims(may is null ? [] : [new Claim(ClientClaims.CapabilityType, may)]);
        browser.Services
            .AddSingleton(ActivatorUtilities.CreateInstance<NetworkMonitor>(node, new ClusterLog(TimeProvider.System)))
            .AddSingleton(new DashboardOptions())
            .AddSingleton<Layout.Browser>()
            .AddScoped<Operator>()
            .AddLogging()
            .AddMudServices();
        foreach (var type in DashboardServices.FindInjected().Where(type => browser.Services.All(own => own.ServiceType != type)))
            if (node.GetService(type) is { } service) browser.Services.AddSingleton(type, service);
        await browser.Services.GetRequiredService<Operator>().InitializeAsync();
        browser.Services.GetRequiredService<NavigationManager>().NavigateTo(address);
        return browser;
    }
}
