using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Access;

/// <summary>Sends each request that a node knows as a client of each role, and compares who is refused with docs/reference/requests.md.</summary>
public sealed partial class PermissionTests : IAsyncLifetime
{
    private const string Tenant = "tenant";
    private const string Person = "person";

    private static readonly string[] Clients = ["read-only", "user", "worker", "operator", "full", Tenant, Person];

    private readonly TemporaryFolder _folder = new();
    private WebApplication _node = null!;

    public async Task InitializeAsync() => _node = await GatewayNode.StartAsync(
        _folder.Path,
        net => net.AddAgent<TestAgent>(),
        [
            .. Clients.Select(name => ($"Gateway:Clients:{name}:Key", name)),
            .. Clients.Select(name => ($"Gateway:Clients:{name}:Role", name is Tenant or Person ? "full" : name)),
            ($"Gateway:Clients:{Tenant}:Tenant", "acme"),
            ($"Gateway:Clients:{Person}:SpeaksForPeople", "true"),
        ]);

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_request_is_open_to_the_roles_in_the_documentation()
    {
        var requests = _node.Services.GetServices<EndpointDataSource>().SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .SelectMany(endpoint => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Select(method => (Method: method, Path: $"/{endpoint.RoutePattern.RawText!.Trim('/')}")) ?? [])
            .Concat([("GET", "/metrics"), ("GET", "/health/live"), ("GET", "/health/ready")]).Distinct().OrderBy(request => request.Item2, StringComparer.Ordinal);
        var open = new List<(string Request, string Roles, string Tenants, string People)>();
        foreach (var (method, path) in requests)
        {
            var accepted = new List<string>();
            foreach (var client in Clients.Prepend("")) if (await IsAcceptedAsync(client, method, Parameter().Replace(path, "nothing"))) accepted.Add(client);
            var roles = accepted.Contains("") ? "everyone" : string.Join(", ", accepted.Except([Tenant, Person]));
            open.Add(($"`{method} {path}`", roles, accepted.Contains(Tenant) ? "yes" : "no", accepted.Contains(Person) ? "yes" : "no"));
        }

        // The table is not generated, so that a person confirms each new permission.
        var rows = open.Select(request => $"| {request.Request} | {request.Roles} | {request.Tenants} | {request.People} |").ToList();
        var documented = (await ReadDocumentationAsync()).Where(line => line.StartsWith("| `", StringComparison.Ordinal)).ToList();
        rows.Except(documented).ShouldBeEmpty("Add these rows to docs/reference/requests.md.");
        documented.Except(rows).ShouldBeEmpty("Remove these rows from docs/reference/requests.md.");
    }

    private async Task<bool> IsAcceptedAsync(string client, string method, string path)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_node.Urls.First()) };
        if (client != "") http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", client);
        if (client == Person) http.DefaultRequestHeaders.Add("X-AgentNet-Person", "alice");
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = method == "GET" ? null : JsonContent.Create(new { }) };
        using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        // Nobody has fetched a task with this token.
        return answer.StatusCode != HttpStatusCode.Unauthorized
            && (answer.StatusCode != HttpStatusCode.Forbidden || (await answer.Content.ReadAsStringAsync()).Contains("with the token 'nothing'", StringComparison.Ordinal));
    }

    private static Task<string[]> ReadDocumentationAsync() => File.ReadAllLinesAsync(RepositoryRoot.Find("docs/reference/requests.md"));

    [GeneratedRegex(@"\{[^}]+\}")]
    private static partial Regex Parameter();
}
