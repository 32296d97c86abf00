using System.Collections.Concurrent;
using System.Net.Mime;
using System.Security.Claims;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AgentNet;
using AgentNet.Gateway;
using AgentNet.Gateway.Http;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace Aged;

/// <summary>A node of the shop in this process. It notes which of its routes and filters requests have used.</summary>
internal sealed partial class ShopNode : IAsyncDisposable
{
    // A stream that has sent what it had may stay open.
    private static readonly TimeSpan StreamTimeout = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<string, bool> _used = [];
    private readonly Dictionary<int, JsonNode?> _kept = [];
    private readonly HttpClient _http = new();
    private readonly WebApplication _app;

    private ShopNode(IStore store, (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(store.DataFolder, [
            ("AgentNet:Service", "shop"),
            ("AgentNet:ForgetConversationsAfter", "365d"),
            ("Models:default:InputPrice", "3"),
            ("Models:default:OutputPrice", "15"),
            ("Gateway:RequestsPerSecondOfPerson", "10000"),
            ("Gateway:ApiKeys:0", "key-of-the-shop"),
            ("Gateway:Clients:acme:Key", "key-of-the-tenant"),
            ("Gateway:Clients:acme:Tenant", "acme"),
            ("Gateway:Clients:other:Key", "key-of-the-stranger"),
            ("Gateway:Clients:other:Tenant", "other"),
            .. store.Settings,
            .. settings]);
        builder.Services.AddSingleton<IChatClient>(Model.Create());
        AITool[] tools =
        [
            AIFunctionFactory.Create(() => Model.Words(600), "lookup"),
            AIFunctionFactory.Create(() => "Refunded.", "refund").ApprovedBy(Addressee.Person, "Refund the order?"),
        ];
        GatewayHosting.AddAgentNet(builder, net => net
            .AddConfiguredModels()
            .AddAgent<Shop>()
            .AddAgent("support", services => services.GetRequiredService<IChatClient>().AsAIAgent(new string('i', 1500), tools: tools)));
        _app = builder.Build();
        _app.Use(SignInAndNoteAsync);
        _app.MapAgentNet();
        _app.MapAgentChat("/chat", "support");
    }

    public IServiceProvider Services => _app.Services;

    /// <summary>The routes, and the filters of lists with pages, that no request has used.</summary>
    public IEnumerable<string> Unused =>
        from endpoint in Get<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
        from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? []
        let parameters = endpoint.Metadata.GetOrderedMetadata<ApiParameter>().Select(parameter => parameter.Name).ToList()
        from use in UsesOf(method, endpoint, parameters.Contains("pageSize") ? parameters.Except(["pageSize", "pageToken"]) : [])
        where !_used.ContainsKey(use)
        select use;

    public static async Task<ShopNode> StartAsync(IStore store, params (string Key, string Value)[] settings)
    {
        var node = new ShopNode(store, settings);
        await node._app.StartNodeAsync();
        await node._app.UntilReadyAsync();

        // The registry begins as the store's copy, whose agents are disconnected until this node has started them. Some answers count the active agents.
        var registry = node.Get<AgentRegistry>();
        await Wait.UntilAsync(
            () => registry.View.Agents.Count(agent => !agent.IsWorker && registry.StatusOf(agent) == AgentStatus.Disconnected),
            disconnected => disconnected == 0);
        return node;
    }

    public T Get<T>()
        where T : notnull => Services.GetRequiredService<T>();

    /// <summary>Returns the answer, or "" for a stream.</summary>
    /// <param name="number">The number of the person of the first day.</param>
    public async Task<string> SendAsync(Request request, int number)
    {
        using var message = new HttpRequestMessage(new HttpMethod(request.Method), _app.Urls.First() + Fill(request.Path, number));
        if (request.Body is not null) message.Content = new StringContent(Fill(request.Body, number), Encoding.UTF8, MediaTypeNames.Application.Json);
        if (request.Words.Contains("person")) message.Headers.Add("X-User", $"{Day.Name}-{number}");
        else message.Headers.Authorization = new("Bearer", $"key-of-the-{request.Words.FirstOrDefault(word => word is "tenant" or "stranger") ?? "shop"}");
        message.Headers.Add("A2A-Version", "1.0");
        message.Headers.Add("Mcp-Session-Id", "session");
        message.Headers.Add("Accept", "application/json, text/event-stream");

        using var answer = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
        if (request.Method == "GET" && answer.Content.Headers.ContentType?.MediaType == MediaTypeNames.Text.EventStream)
        {
            using var timeout = new CancellationTokenSource(StreamTimeout);
            await answer.Content.CopyToAsync(Stream.Null, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return "";
        }

        var text = await answer.Content.ReadAsStringAsync();
        if (request.Status is { } status ? (int)answer.StatusCode != status : !answer.IsSuccessStatusCode || text.Contains("\"type\":\"error\""))
            throw new InvalidOperationException($"The answer is {(int)answer.StatusCode}: {text[..Math.Min(text.Length, 400)]}");
        if (request.Words.Contains("keep")) _kept[number] = JsonNode.Parse(text);
        return text;
    }

    public string Fill(string text, int number) => Placeholder().Replace(text, found => found.Groups[1].Value switch
    {
        "n" => $"{number}",
        "recently" => $"{DateTime.UtcNow.AddMinutes(-1):s}Z",
        "long-ago" => $"{DateTime.UtcNow.AddHours(1) - DayCopier.Age:s}Z",
        var path => $"{path.Split('.').Skip(1).Aggregate(_kept[number], (json, name) => int.TryParse(name, out var index) ? json![index] : json![name])}",
    });

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    // The address of one agent has the same routes as that of the network.
    private static IEnumerable<string> UsesOf(string method, RouteEndpoint endpoint, IEnumerable<string> parameters)
    {
        var route = $"{method} {endpoint.RoutePattern.RawText!.Replace("/a2a/agents/{agent}", "/a2a").TrimEnd('/')}";
        return [route, .. parameters.Select(name => $"{route}?{name}")];
    }

    private Task SignInAndNoteAsync(HttpContext http, RequestDelegate next)
    {
        if (http.Request.Headers["X-User"] is [{ } user]) http.User = new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, user)], "test"));
        if (http.GetEndpoint() is RouteEndpoint endpoint)
            foreach (var use in UsesOf(http.Request.Method, endpoint, http.Request.Query.Keys)) _used[use] = true;
        return next(http);
    }

    [GeneratedRegex(@"\{(n|recently|long-ago|kept[.\w]+)\}")]
    private static partial Regex Placeholder();
}
