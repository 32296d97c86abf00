using System.Net.Http.Headers;
using System.Text.Json;
using AgentNet.Registry;
using k8s;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Repository.Tests.Manifests;

[Collection(nameof(ApiNode))]
public sealed class KedaTests(ApiNode node)
{
    /// <summary>Sends the request that KEDA's trigger "metrics-api" sends, as the manifest describes it.</summary>
    [Theory]
    [InlineData("on-demand")]
    [InlineData("worker")]
    public async Task KEDA_finds_the_load_where_the_manifest_says(string overlay)
    {
        var manifest = await File.ReadAllTextAsync(RepositoryRoot.Find($"k8s/overlays/{overlay}/scaled-object.yaml"));
        var scaled = KubernetesYaml.LoadAllFromString(manifest, OperatorTypes.Map, strict: true).OfType<OperatorTypes.ScaledObject>().Single();
        var trigger = scaled.Spec.Triggers.Single();
        trigger.Type.ShouldBe("metrics-api");

        var name = overlay == "worker"
            ? node.Services.GetRequiredService<AgentRegistry>().View.Agents.First().Name
            : node.Services.GetRequiredService<AgentNetOptions>().Service;
        var query = new Uri(trigger.Metadata.Url).PathAndQuery.Replace(scaled.Spec.ScaleTargetRef.Name, name);
        using var http = new HttpClient { BaseAddress = new Uri(node.Url), DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", "KEY") } };
        JsonElement.Parse(await http.GetStringAsync(query)).GetProperty(trigger.Metadata.ValueLocation).ValueKind.ShouldBe(JsonValueKind.Number);
    }
}
