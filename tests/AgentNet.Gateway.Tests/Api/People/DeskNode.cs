using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.People;

/// <summary>A node whose clients have their names as keys: "backend" speaks for people, and so does "shop", which has a tenant.</summary>
public sealed class DeskNode : NodeFixture
{
    public const string Page = "https://shop.example.com";

    public static (string Key, string Value)[] Settings =>
    [
        .. ((string[])["admin", "user", "backend", "shop"]).Select(name => ($"Gateway:Clients:{name}:Key", name)),
        ("Gateway:Clients:admin:Role", "full"),
        ("Gateway:Clients:backend:SpeaksForPeople", "true"),
        ("Gateway:Clients:shop:SpeaksForPeople", "true"),
        ("Gateway:Clients:shop:Tenant", "acme"),
        ("Gateway:Clients:shop:May:0", "help"),
        ("Gateway:AllowedOrigins:0", Page),
        ("Gateway:RequestsPerSecondOfPerson", "100000"),
        ("AgentNet:Tasks:MaxRetries", "0"),
    ];

    /// <summary>Returns the status and the body of the answer.</summary>
    public static async Task<(int Status, string Body)> SendAsync(string url, string key, string method, string path, object? body = null)
    {
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = body is null ? null : JsonContent.Create(body) };
        request.Headers.Add("Authorization", $"Bearer {key}");
        request.Headers.Add("Accept", "application/json, text/event-stream");
        using var answer = await http.SendAsync(request);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    public async Task<JsonNode> GetAsync(string key, string path) => JsonNode.Parse((await SendAsync(Url, key, "GET", path)).Body)!;

    public async Task<JsonNode> PostAsync(string key, string path, object body) => JsonNode.Parse((await SendAsync(Url, key, "POST", path, body)).Body)!;

    public async Task<string> CreateTokenAsync(string person, params string[] roles) =>
        $"{(await PostAsync("backend", "/v1/people/tokens", new { person, agent = "desk", roles }))["token"]}";

    /// <summary>Calls a tool of MCP, and returns the answer as text.</summary>
    public async Task<string> CallToolAsync(string key, string name, object arguments) =>
        (await SendAsync(Url, key, "POST", "/mcp", new { jsonrpc = "2.0", id = 1, method = "tools/call", @params = new { name, arguments } })).Body;

    protected override IHost Build() => GatewayNode.Create(DataFolder, net => net.AddAgent<Desk>().AddAgent<TestAgent>(), Settings);
}
