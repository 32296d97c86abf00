using System.Diagnostics;
using System.Reflection;
using AgentNet.Common;
using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.Layout;
using AgentNet.Dashboard.Network;
using AgentNet.Gateway.Access.DataProtection;
using AgentNet.Storage;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MudBlazor;
using MudBlazor.Services;

namespace AgentNet.Dashboard.Hosting;

/// <summary>The services of the dashboard: its own, and those of the node that its pages inject.</summary>
internal static class DashboardServices
{
    // What Blazor and the keys of sessions need of the host.
    private static readonly Type[] OfHost =
    [
        typeof(IConfiguration), typeof(IWebHostEnvironment), typeof(IHostEnvironment), typeof(IHostApplicationLifetime), typeof(ILoggerFactory),
        typeof(DiagnosticListener), typeof(DiagnosticSource), typeof(TimeProvider),
    ];

    public static IServiceCollection Create(IServiceProvider node, DashboardOptions options, NetworkMonitor monitor)
    {
        var services = new ServiceCollection();
        foreach (var type in OfHost) services.AddSingleton(type, node.GetRequiredService(type));
        services
            .AddSingleton(options)
            .AddSingleton(NodeSystem.In(node))
            .AddSingleton<Session>()
            .AddSingleton(monitor)
            .AddSingleton(monitor.Log)
            .AddScoped<Browser>()
            .AddScoped<Operator>()
            .AddLogging()
            .AddRouting()
            .AddCascadingAuthenticationState()
            .AddMudServices(mud =>
            {
                mud.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomRight;
                mud.SnackbarConfiguration.ShowTransitionDuration = mud.SnackbarConfiguration.HideTransitionDuration = 100;
                mud.SnackbarConfiguration.BackgroundBlurred = false;
            })
            .AddRazorComponents()
            .AddInteractiveServerComponents();

        // A session of one node is valid on the others.
        services.AddDataProtection().SetApplicationName("agentnet");
        var store = new DashboardStore(node.GetRequiredService<Database>());
        services.Configure<KeyManagementOptions>(keys => keys.XmlRepository = new SharedKeys(store.GetKeys, store.AddKey));

        // A host with its own Blazor pages has services of Blazor too. Those must stay apart.
        var ours = FindInjected().Where(type => type.Namespace!.StartsWith(nameof(AgentNet), StringComparison.Ordinal));
        foreach (var type in ours)
            if (!services.Any(own => own.ServiceType == type)) services.AddSingleton(type, node.GetRequiredService(type));
        return services;
    }

    /// <summary>Returns the types that components inject, and that the dashboard's own services take.</summary>
    public static IEnumerable<Type> FindInjected()
    {
        var injected = typeof(DashboardServices).Assembly.GetTypes()
            .SelectMany(type => type.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            .Where(property => property.IsDefined(typeof(InjectAttribute)))
            .Select(property => property.PropertyType);
        var taken = new[] { typeof(Session), typeof(Browser), typeof(Operator) }.SelectMany(type => type.GetConstructors().Single().GetParameters());
        return injected.Concat(taken.Select(parameter => parameter.ParameterType)).Distinct();
    }
}
