using System.Text.Json.Nodes;

namespace Conformance.OpenApi;

/// <summary>Checks the description of the API against what the API does, and with clients that are generated from it.</summary>
internal static class OpenApiRules
{
    private const string CSharp = "OpenApi/CSharp";

    // These were released without parameters, and have ignored any. Refusing one now would break a client.
    private static readonly string[] LenientPaths = ["/v1/findings", "/v1/groups", "/v1/inbox"];

    public static async Task CheckAsync(TestNode node, Report report)
    {
        using var http = new HttpClient { BaseAddress = new Uri(node.Url) };
        await report.CheckAsync("OpenAPI: every parameter is described, and no other", () => CheckParametersAsync(http));
        await Task.WhenAll(report.RunJavaScriptAsync("OpenApi", node.Url), RunCSharpAsync(node, report));
    }

    private static async Task RunCSharpAsync(TestNode node, Report report)
    {
        if (await report.RunAsync(CSharp, "dotnet", "tool", "restore", "-v", "q")
            && await report.RunAsync(
                CSharp, "dotnet", "nswag", "openapi2csclient", $"/input:{node.Url}/openapi/v1.json", "/output:Client.cs", "/classname:AgentNetClient", "/namespace:Generated",
                "/useBaseUrl:false", "/generateOptionalParameters:true", "/generateNullableReferenceTypes:true", "/jsonLibrary:SystemTextJson", "/jsonLibraryVersion:10"))
            await report.RunAsync(CSharp, "dotnet", "run", node.Url);
    }

    /// <summary>Compares the described parameters with those that the API names when it refuses an unknown one.</summary>
    private static async Task CheckParametersAsync(HttpClient http)
    {
        var description = JsonNode.Parse(await http.GetStringAsync("/openapi/v1.json"))!;
        foreach (var (path, operations) in description["paths"]!.AsObject())
        {
            if (operations!["get"] is not { } operation || path.EndsWith("/connect", StringComparison.Ordinal)) continue;

            var described = (operation["parameters"]?.AsArray() ?? []).Where(one => $"{one!["in"]}" == "query").Select(one => $"{one!["name"]}").Order().ToList();
            using var answer = await http.GetAsync($"{path.Replace("{", "").Replace("}", "")}?nonsense=1", HttpCompletionOption.ResponseHeadersRead);
            if (answer.Content.Headers.ContentType?.MediaType != "application/problem+json")
            {
                if (described.Count > 0 && !LenientPaths.Contains(path))
                    throw new InvalidOperationException($"{path} is described with {string.Join(", ", described)}, and takes anything");
                continue;
            }

            var refusal = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
            if ($"{refusal["code"]}" != "invalid-query") continue;
            var known = $"{refusal["detail"]}".Split(". Use ").ElementAtOrDefault(1)?.TrimEnd('.').Split(", ").Order().ToList() ?? [];
            if (!known.SequenceEqual(described)) throw new InvalidOperationException($"{path} takes {string.Join(", ", known)}, and is described with {string.Join(", ", described)}");
        }
    }
}
