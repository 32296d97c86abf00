using AgentNet.Gateway.Mcp;
using Microsoft.Extensions.Logging;
using ModelContextProtocol.AspNetCore;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>
/// The services of the node's MCP server. The SDK supports one server for each container, so the node has a container of its own, and leaves that of the
/// application to the application's server. Tools and handlers still get the services of their request.
/// </summary>
internal sealed class McpServices : IServiceProvider, IDisposable
{
    private readonly IServiceProvider _application;
    private readonly ServiceProvider _own;

    public McpServices(IServiceProvider application, Action<IServiceCollection> addServer)
    {
        var services = new ServiceCollection()
            .AddSingleton(application.GetRequiredService<IHostApplicationLifetime>())
            .AddSingleton(application.GetRequiredService<ILoggerFactory>())
            .AddLogging();
        addServer(services);
        _application = application;

        // Its only hosted service closes idle sessions. It is not started, since the server has none.
        _own = services.BuildServiceProvider();
    }

    public IEndpointConventionBuilder Map(IEndpointRouteBuilder app, string path) => new Routes(app, this).MapMcp(path);

    /// <summary>MapMcp finds its handler here. Routing asks for the application's services.</summary>
    public object? GetService(Type serviceType) =>
        (serviceType.Assembly == typeof(HttpServerTransportOptions).Assembly ? _own : _application).GetService(serviceType);

    public void Dispose() => _own.Dispose();

    private sealed class Routes(IEndpointRouteBuilder app, IServiceProvider services) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => services;

        public ICollection<EndpointDataSource> DataSources => app.DataSources;

        public IApplicationBuilder CreateApplicationBuilder() => app.CreateApplicationBuilder();
    }
}
