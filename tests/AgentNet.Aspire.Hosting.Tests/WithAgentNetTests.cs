using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace AgentNet.Aspire.Hosting.Tests;

public sealed class WithAgentNetTests
{
    private readonly IDistributedApplicationBuilder _builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });

    [Fact]
    public async Task Each_replica_has_a_port_a_name_and_an_address_of_its_own()
    {
        var agents = _builder.AddDotnetProject("agents", "../../../../src/samples/Guides/FirstAgent");

        var settings = await ReadSettingsAsync(agents.WithAgentNet().WithReplicas(3));

        const string Port = "{agents.bindings.node.targetPort}";
        settings["AgentNet__Port"].ShouldBe(Port);
        settings["AgentNet__Name"].ShouldBe($"agents-{Port}");
        settings["AgentNet__Seeds__0"].ShouldBe($"127.0.0.1:{Port}");
        settings.ShouldNotContainKey("AgentNet__Database");
    }

    [Fact]
    public async Task Nodes_store_in_the_PostgreSQL_database_among_those_that_the_project_references()
    {
        _builder.Configuration["ConnectionStrings:cache"] = "localhost:6379";
        _builder.Configuration["ConnectionStrings:postgres"] = "Host=db;Database=agents";
        var agents = _builder.AddResource(new ProjectResource("agents")).WithAgentNet()
            .WithReference(_builder.AddConnectionString("cache"))
            .WithReference(_builder.AddConnectionString("postgres"));

        (await ReadSettingsAsync(agents))["AgentNet__Database"].ShouldBe("{postgres.connectionString}");
    }

    [Fact]
    public async Task Programs_that_reference_the_network_get_only_its_HTTP_address()
    {
        var agents = _builder.AddResource(new ProjectResource("agents")).WithAgentNet();
        var web = _builder.AddResource(new ProjectResource("web")).WithReference(agents);

        (await ReadSettingsAsync(web, "services__")).Keys.ShouldBe(["services__agents__http__0"]);
    }

    private static async Task<Dictionary<string, string>> ReadSettingsAsync(IResourceBuilder<IResource> project, string prefix = "AgentNet__")
    {
        var context = new EnvironmentCallbackContext(new DistributedApplicationExecutionContext(DistributedApplicationOperation.Run), project.Resource);
        foreach (var annotation in project.Resource.Annotations.OfType<EnvironmentCallbackAnnotation>()) await annotation.Callback(context);
        return context.EnvironmentVariables.Where(setting => setting.Key.StartsWith(prefix, StringComparison.Ordinal))
            .ToDictionary(setting => setting.Key, setting => setting.Value is IManifestExpressionProvider value ? value.ValueExpression : $"{setting.Value}");
    }
}
