using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Models;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

/// <summary>Answers chat requests without a network, under any address.</summary>
internal sealed class FakeServer(Func<JsonObject, HttpResponseMessage> answer) : HttpMessageHandler
{
    public List<JsonObject> Requests { get; } = [];

    /// <summary>The answers to requests for other paths, such as "/v1/models".</summary>
    public Dictionary<string, Func<string>> Pages { get; } = [];

    /// <summary>Answers requests to the Responses API. By default the server does not have it.</summary>
    public Func<JsonObject, HttpResponseMessage>? Responses { get; init; }

    public List<string> Authorizations { get; } = [];

    /// <summary>Creates a client for this server, in the same way as for a configured model.</summary>
    public IChatClient CreateClient(
        string endpoint = "http://localhost:11434/v1", string model = "small", string effort = "default", string protocol = "auto") =>
        ModelHosting.CreateClient("test", new ModelOptions { Endpoint = new Uri(endpoint), Name = model, ReasoningEffort = effort, Protocol = protocol }, this);

    /// <summary>Creates a server that streams these events for every request.</summary>
    public static FakeServer Streaming(params string[] events) => new(_ => Stream(events));

    public static HttpResponseMessage Stream(params IEnumerable<string> events) =>
        new(HttpStatusCode.OK) { Content = new StringContent(string.Concat(events.Select(one => $"data: {one}\n\n")), Encoding.UTF8, "text/event-stream") };

    public static HttpResponseMessage Events(string events) =>
        new(HttpStatusCode.OK) { Content = new StringContent(events, Encoding.UTF8, "text/event-stream") };

    public static HttpResponseMessage Refuse(string message, string? param = null, string? code = null, int status = 400) =>
        Reply(status, JsonSerializer.Serialize(new { error = new { message, type = "invalid_request_error", param, code } }));

    public static HttpResponseMessage Reply(int status, string json) => new((HttpStatusCode)status) { Content = new StringContent(json, Encoding.UTF8, "application/json") };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath;
        if ((path.EndsWith("/chat/completions") ? answer : path.EndsWith("/responses") ? Responses : null) is not { } reply)
            return Pages.TryGetValue(path, out var page) ? Reply(200, page()) : Reply(404, "{}");

        var question = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsObject();
        Requests.Add(question);
        Authorizations.Add($"{request.Headers.Authorization}");
        return reply(question);
    }
}
