using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Gateway;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Access.Threats;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Api.Agents;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Api.Costs;
using AgentNet.Gateway.Api.Diagnosis;
using AgentNet.Gateway.Api.Documentation;
using AgentNet.Gateway.Api.Events;
using AgentNet.Gateway.Api.Management;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Api.Replays;
using AgentNet.Gateway.Api.Schedules;
using AgentNet.Gateway.Api.Scores;
using AgentNet.Gateway.Api.Signals;
using AgentNet.Gateway.Api.Tasks;
using AgentNet.Gateway.Api.Telemetry;
using AgentNet.Gateway.Api.Versions;
using AgentNet.Gateway.Api.Workers;
using AgentNet.Gateway.Cluster;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Groups;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Mcp;
using AgentNet.Gateway.Messaging;
using AgentNet.Gateway.Outbound.Uplink;
using AgentNet.Gateway.People;
using AgentNet.Gateway.Protocols.A2A;
using AgentNet.Gateway.Protocols.Catalog;
using AgentNet.Gateway.Signals;
using AgentNet.Gateway.State;
using AgentNet.Gateway.Tasks;
using AgentNet.Gateway.Workers;
using AgentNet.Gateway.Workflows;
using Microsoft.AspNetCore.Mvc;

// The namespace of AgentNetHosting: otherwise code in a namespace below AgentNet would call its AddAgentNet, which adds a node without HTTP.
namespace AgentNet;

/// <summary>Adds the HTTP interface to a node.</summary>
public static class GatewayHosting
{
    /// <summary>Adds the node, its agents and its HTTP interface to the application. <c>MapAgentNet</c> maps the routes.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="defaults">
    /// The release whose defaults the program uses. New programs write "0.5". The setting AgentNet:Defaults overrides it.
    /// </param>
    /// <param name="configure">Adds the agents.</param>
    /// <example><code>
    /// var builder = WebApplication.CreateBuilder(args);
    /// builder.AddAgentNet(defaults: "0.5", net => net.AddAgent("greeter", "greet", (string name) => $"Hello, {name}!"));
    ///
    /// var app = builder.Build();
    /// app.MapAgentNet();
    /// app.Run();
    /// </code></example>
    public static WebApplicationBuilder AddAgentNet(
        this WebApplicationBuilder builder, string defaults, Action<AgentNetBuilder>? configure = null)
    {
        builder.UseDefaults(defaults);
        return builder.AddAgentNet(configure);
    }

    /// <summary>Adds the node, its agents and its HTTP interface, with the defaults of AgentNet:Defaults, or else those of its store.</summary>
    public static WebApplicationBuilder AddAgentNet(this WebApplicationBuilder builder, Action<AgentNetBuilder>? configure = null)
    {
        var node = AgentNetOptions.Read(builder.Configuration);
        ((IHostApplicationBuilder)builder).AddAgentNet(net =>
        {
            configure?.Invoke(net);

            // Agents of different programs must not share a name.
            net.AddAgent<PushAgent>($"{node.Service}-push");
            net.AddUplinkAgent(node);
        });
        var options = AgentNetOptions.Read<GatewayOptions>(builder.Configuration, GatewayOptions.Section);
        var services = builder.Services.AddSingleton(options).AddSingleton<MappedRoutes>().AddSingleton<IStartupFilter, ApplicationStart>();
        services.AddSingleton(new NodeWait { IsWebApplication = true });
        builder.AddAccess(options);
        services.AddSingleton<BodyLimit>();
        services.AddApiDescription();
        services.AddPersonAccess();
        services.AddMcp();
        services.AddFindings();
        services.AddToolConnections();
        services.AddAccounts();
        services.AddWorkTokens();
        services.AddHostedRequests();
        services.AddUplink(node);
        services.AddA2A();
        services.AddScheduleRights();
        services.AddCatalog();
        services.AddInvitations();
        services.AddTelemetry();
        services.AddThreatMonitor();
        services.AddManagement();
        services.AddShutdownTimeout();
        return builder;
    }

    /// <summary>Maps the API below /v1, its description at /openapi/v1.json, MCP at /mcp, A2A at /a2a, /metrics for Prometheus, and /health/live and /health/ready.</summary>
    public static WebApplication MapAgentNet(this WebApplication app)
    {
        app.UseApplicationLimits();
        app.UseWebSockets();
        Map(app, "", AgentNetRoutes.All);
        return app;
    }

    /// <summary>Maps parts of the HTTP interface below a prefix, beside the routes of the application.</summary>
    /// <param name="app">The application.</param>
    /// <param name="prefix">A path such as /agents, or "" for none.</param>
    /// <param name="parts">The parts to map.</param>
    /// <returns>The routes, for conventions such as <c>RequireAuthorization</c>. A policy applies in addition to the node's keys and tokens.</returns>
    public static IEndpointConventionBuilder MapAgentNet(this WebApplication app, string prefix, AgentNetRoutes parts = AgentNetRoutes.All)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        if (app.Services.GetService<MappedRoutes>() is { HasDashboard: true })
            throw new InvalidOperationException("Call MapAgentNetDashboard after MapAgentNet, so that the dashboard gets the same prefix and policy.");

        var routes = Map(app, prefix, parts).WithMetadata(new SkipStatusCodePagesAttribute());

        // The first UseWebSockets() decides the options, so ours must not see the application's requests.
        PathString agents = $"{prefix.TrimEnd('/')}/v1/agents";
        if (parts.HasFlag(AgentNetRoutes.Api)) app.UseWhen(http => http.Request.Path.StartsWithSegments(agents), workers => workers.UseWebSockets());
        return routes;
    }

    private static RouteGroupBuilder Map(WebApplication app, string prefix, AgentNetRoutes parts)
    {
        var mapped = app.Services.GetService<MappedRoutes>() ?? throw new InvalidOperationException("Call builder.AddAgentNet() before MapAgentNet.");
        var routes = mapped.Begin(app, prefix, parts);

        // Probes need neither keys nor encryption, as at the management port.
        var hasClients = (parts & ~AgentNetRoutes.Health) != AgentNetRoutes.None;
        if (hasClients) app.CheckExposure();

        var limit = app.Services.GetRequiredService<RequestLimit>();
        app.Use(limit.InvokeAsync);
        var all = routes.MapGroup("").AfterApplicationPolicy().WithGroupName(ApiDescription.Name).CheckPermissions().WithProblemsForErrors();
        var limited = all.MapGroup("").WithMetadata(limit).RefuseWhileWaiting().WithDecodedPathValues()
            .WithKeyLimits().WithPerson().WithTenant().WithThreatMonitor();
        app.Services.GetRequiredService<BodyLimit>().Apply(limited);
        if (parts.HasFlag(AgentNetRoutes.Api))
        {
            MapApi(new ApiRoutes(limited).MapGroup("/v1").AddEndpointFilter<ProblemFilter>());
            NodeFile.KeepWhileRunning(app.Services, mapped);
        }

        var open = limited.MapGroup("").ForTenants();
        if (parts.HasFlag(AgentNetRoutes.Mcp)) open.MapMcp();
        if (parts.HasFlag(AgentNetRoutes.A2A)) open.MapA2A();
        if (parts.HasFlag(AgentNetRoutes.Catalog)) open.MapCatalog();
        if (hasClients) open.MapGroup("").ForPeople().MapProtectedResource(app.Services.GetRequiredService<GatewayOptions>());
        if (parts.HasFlag(AgentNetRoutes.OpenApi)) open.MapApiDescription();
        if (parts.HasFlag(AgentNetRoutes.Metrics))
            app.Services.GetRequiredService<MetricsEndpoint>().Map(all).Requires(Permission.Read).WithPerson().WithTenant().RequireAccess();
        if (parts.HasFlag(AgentNetRoutes.Health)) all.MapHealth();
        return routes;
    }

    private static void MapApi(RouteGroupBuilder api)
    {
        api.RequireAccess();
        api.MapTasks();
        api.MapRetries();
        api.MapSteps();
        api.MapScores();
        api.MapReplays();
        api.MapBatches();
        api.MapWorkflows();
        api.MapAgents();
        api.MapTranscripts();
        api.MapInbox();
        api.MapPeople();
        api.MapSchedules();
        api.MapWorkers();
        api.MapHostedWorkers();
        api.MapCluster();
        api.MapVersions();
        api.MapActors();
        api.MapDiagnosis();
        api.MapAudit();
        api.MapCosts();
        api.MapLoad();
        api.MapEvents();
        api.MapMessages();
        api.MapSignals();
        api.MapWebhooks();
        api.MapGroups();
        api.MapState();
        api.MapConnections();
        api.MapClients();
        api.MapUnknownPaths();
    }
}
