using Aspire.Hosting.ApplicationModel;

// Every AppHost imports this namespace.
namespace Aspire.Hosting;

/// <summary>Adds programs that call builder.AddAgentNet() to an Aspire application.</summary>
public static class AgentNetResourceBuilderExtensions
{
    private const string NodeEndpoint = "node";

    /// <summary>Adds a project whose replicas are nodes of one cluster.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource.</param>
    /// <returns>The project, for further calls such as WithReplicas and WithReference.</returns>
#pragma warning disable CS0618 // The successor of AddProject returns another type of resource.
    public static IResourceBuilder<ProjectResource> AddAgentNet<TProject>(this IDistributedApplicationBuilder builder, [ResourceName] string name)
        where TProject : IProjectMetadata, new() => builder.AddProject<TProject>(name).WithAgentNet();
#pragma warning restore CS0618

    /// <inheritdoc cref="WithAgentNet{T}"/>
    public static IResourceBuilder<ProjectResource> WithAgentNet(this IResourceBuilder<ProjectResource> project) => project.WithAgentNet<ProjectResource>();

    /// <summary>
    /// Makes the replicas of a project nodes of one cluster. They use the PostgreSQL database that the project references, or else its data
    /// folder. Published applications are not changed: configure them where they are deployed.
    /// </summary>
    public static IResourceBuilder<T> WithAgentNet<T>(this IResourceBuilder<T> project) where T : IResourceWithEndpoints, IResourceWithEnvironment
    {
        if (project.ApplicationBuilder.ExecutionContext.IsPublishMode) return project;
        if (!project.Resource.GetEndpoints().Any(endpoint => endpoint.EndpointName is "http" or "https")) project.WithHttpEndpoint();

        // Each replica gets its own port for the other replicas. Programs that reference the project do not see it.
        project.WithEndpoint(name: NodeEndpoint, scheme: "tcp", env: "AgentNet__Port")
            .WithEndpoint(NodeEndpoint, endpoint => endpoint.ExcludeReferenceEndpoint = true);
        var port = project.GetEndpoint(NodeEndpoint).Property(EndpointProperty.TargetPort);
        return project
            .WithHttpHealthCheck("/health/ready")
            .WithEnvironment("AgentNet__Name", $"{project.Resource.Name}-{port}")

            // Each node has only itself as a seed, so that it does not wait for others. The first one forms the network, and the others find it in the store.
            .WithEnvironment("AgentNet__Seeds__0", $"127.0.0.1:{port}")
            .WithEnvironment(SetDatabaseAsync);
    }

    private static async Task SetDatabaseAsync(EnvironmentCallbackContext context)
    {
        const string Setting = "AgentNet__Database";
        if (context.EnvironmentVariables.ContainsKey(Setting)) return;

        var references = context.Resource.Annotations.OfType<ResourceRelationshipAnnotation>().Select(relationship => relationship.Resource).OfType<IResourceWithConnectionString>().Distinct();
        foreach (var database in references)
        {
            // Connection strings of other databases have "Server" instead, or a URL.
            var connection = await database.GetConnectionStringAsync(context.CancellationToken);
            if (connection?.Contains("Host=", StringComparison.OrdinalIgnoreCase) != true) continue;

            context.EnvironmentVariables[Setting] = database.ConnectionStringExpression;
            return;
        }
    }
}
