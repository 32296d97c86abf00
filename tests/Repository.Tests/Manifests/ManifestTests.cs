using AgentNet.Gateway;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Repository.Tests.Manifests;

/// <summary>Finds misspelt fields and settings in the manifests of k8s/. Otherwise they would be silently ignored.</summary>
public sealed class ManifestTests
{
    public static TheoryData<string> Files { get; } =
        [.. Directory.GetFiles(RepositoryRoot.Find("k8s"), "*.yaml", SearchOption.AllDirectories)
            .Where(file => !file.EndsWith("kustomization.yaml", StringComparison.Ordinal))];

    [Theory]
    [MemberData(nameof(Files))]
    public void Kubernetes_and_we_know_every_field_and_every_setting(string file)
    {
        var objects = KubernetesYaml.LoadAllFromString(File.ReadAllText(file), OperatorTypes.Map, strict: true);
        objects.ShouldNotBeEmpty();

        var variables = objects.OfType<V1Deployment>().SelectMany(deployment => deployment.Spec.Template.Spec.Containers).SelectMany(container => container.Env);
        var settings = new ConfigurationBuilder().AddInMemoryCollection(variables.Select(variable => KeyValuePair.Create(variable.Name.Replace("__", ":"), (string?)(variable.Value ?? "from elsewhere")))).Build();
        AgentNetOptions.Read<AgentNetOptions>(settings, AgentNetOptions.Section);
        AgentNetOptions.Read<GatewayOptions>(settings, GatewayOptions.Section);
        string[] others = ["ASPNETCORE_URLS", "DATABASE", "AGENTNET_URL", "AGENTNET_CA", "AGENTNET_KEY"];
        settings.GetChildren().Select(section => section.Key).Except([AgentNetOptions.Section, GatewayOptions.Section, .. others]).ShouldBeEmpty();
    }
}
