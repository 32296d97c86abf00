using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using A2A;
using AgentNet.Caps;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Http;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>
/// Serves A2A over HTTP: as JSON-RPC, and with a path for each operation. It does not use the SDK's own mapping, since the official
/// JavaScript client fails with that.
/// </summary>
internal static class A2AEndpoints
{
    private const string Card = "/.well-known/agent-card.json";
    private const string Configs = "/tasks/{taskId}/pushNotificationConfigs";
    private static readonly string[] JsonParameters = ["pageSize", "historyLength", "includeArtifacts"];

    public static void AddA2A(this IServiceCollection services) => services
        .AddSingleton<AgentCards>().AddSingleton<AgentServer>().AddSingleton<A2AOperations>()
        .AddSingleton<TaskView>().AddSingleton<TaskUpdates>().AddSingleton<PushNotifications>();

    public static void MapA2A(this IEndpointRouteBuilder app)
    {
        app.MapGet(Card, GetCardAsync).ForPeople().ExcludeFromDescription();
        foreach (var path in new[] { AgentAddress.NetworkPath, AgentAddress.AgentPath })
        {
            app.MapGet($"{path}{Card}", GetCardAsync).ForPeople().ExcludeFromDescription();
            var agent = app.MapGroup(path).ExcludeFromDescription();
            agent.Requires(Permission.Read).RequireAccess();
            agent.MapPost("", AnswerRpcAsync).ForPeople();
            Map("POST", "/message:send", A2AMethods.SendMessage).ForPeople();
            Map("POST", "/message:stream", A2AMethods.SendStreamingMessage).ForPeople();
            Map("GET", "/tasks", A2AMethods.ListTasks).ForPeople();
            Map("GET", "/tasks/{id}", A2AMethods.GetTask).ForPeople();
            Map("POST", "/tasks/{id}:cancel", A2AMethods.CancelTask).ForPeople();
            Map("POST", "/tasks/{id}:subscribe", A2AMethods.SubscribeToTask).ForPeople();
            Map("GET", "/tasks/{id}:subscribe", A2AMethods.SubscribeToTask).ForPeople();
            Map("POST", Configs, A2AMethods.CreateTaskPushNotificationConfig);
            Map("GET", Configs, A2AMethods.ListTaskPushNotificationConfig);
            Map("GET", $"{Configs}/{{id}}", A2AMethods.GetTaskPushNotificationConfig);
            Map("DELETE", $"{Configs}/{{id}}", A2AMethods.DeleteTaskPushNotificationConfig);
            Map("GET", "/extendedAgentCard", A2AMethods.GetExtendedAgentCard).ForPeople();

            RouteHandlerBuilder Map(string verb, string operation, string method) =>
                agent.MapMethods(operation, [verb], (HttpContext http, A2AOperations operations) => AnswerHttpAsync(http, method, operations));
        }
    }

    private static async Task<IResult> GetCardAsync(HttpContext http, AgentCards cards, GatewayOptions options)
    {
        var client = (await http.AuthenticateAsync(AccessHandler.SchemeName)).Principal;
        try
        {
            var address = AgentAddress.Of(http, options);
            var described = await cards.DescribeAsync(address, A2AOperations.SeesSkills(client, address), http.RequestAborted);
            var card = JsonSerializer.SerializeToUtf8Bytes(described, A2AJson.Options);
            http.Response.Headers.CacheControl = "private, max-age=60";
            http.Response.Headers.Vary = "Authorization";
            return Results.Bytes(card, "application/json", entityTag: new EntityTagHeaderValue($"\"{Convert.ToHexStringLower(SHA256.HashData(card).AsSpan(0, 8))}\""));
        }
        catch (AgentNetException unknown)
        {
            return ProblemFilter.Answer(unknown.Problem);
        }
    }

    private static async Task<IResult> AnswerRpcAsync(HttpContext http, A2AOperations operations)
    {
        JsonNode? id = null;
        try
        {
            var request = await ReadAsync(http);
            id = request["id"];
            if ($"{request["jsonrpc"]}" != "2.0" || request["method"] is not JsonValue method || request["params"] is not (JsonObject or null))
                throw new A2AException("This is not a request of JSON-RPC 2.0, which has 'jsonrpc', 'id', 'method', and an object as 'params'.", A2AErrorCode.InvalidRequest);

            return Answer(http, await operations.RunAsync($"{method}", request["params"]?.AsObject() ?? [], http), "application/json", result => Wrap("result", result));
        }
        catch (Exception refused) when (A2AError.Of(refused) is { } error)
        {
            RecordRefusal(http, refused);
            return Results.Json(Wrap("error", error.ToRpc()));
        }

        JsonObject Wrap(string name, JsonNode? content) => new() { ["jsonrpc"] = "2.0", ["id"] = id?.DeepClone(), [name] = content };
    }

    private static async Task<IResult> AnswerHttpAsync(HttpContext http, string method, A2AOperations operations)
    {
        try
        {
            var parameters = http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true } ? await ReadAsync(http) : [];
            foreach (var (name, value) in http.Request.Query) parameters[name] = JsonParameters.Contains(name) ? ReadValue(name, $"{value}") : $"{value}";
            foreach (var (name, value) in http.Request.RouteValues) parameters[name] = $"{value}";
            return Answer(http, await operations.RunAsync(method, parameters, http), A2AJson.ContentType, result => result);
        }
        catch (Exception refused) when (A2AError.Of(refused) is { } error)
        {
            RecordRefusal(http, refused);
            return Results.Json(error.ToHttp(), contentType: A2AJson.ContentType, statusCode: error.Status);
        }
    }

    private static void RecordRefusal(HttpContext http, Exception failure)
    {
        if (failure is not AgentNetException { Problem: var problem }) return;

        if (RequestAudit.IsRefusal(problem.Code)) RequestAudit.Record(http, problem.Code);
        if (RetryAdvice.ReadSeconds(problem, http.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow()) is { } seconds)
            http.Response.Headers.RetryAfter = $"{seconds}";
    }

    private static IResult Answer(HttpContext http, object? result, string contentType, Func<JsonNode?, JsonNode?> wrap)
    {
        return result switch
        {
            IResult refusal => refusal,
            IAsyncEnumerable<TaskUpdate> updates => EventStream.Answer(http, stop => WriteAsync(updates, stop)),
            _ => Results.Json(Write(result), A2AJson.Options, contentType),
        };

        JsonNode? Write(object? content) => wrap(content is null ? null : JsonSerializer.SerializeToNode(content, content.GetType(), A2AJson.Options));

        async IAsyncEnumerable<SseItem<string>> WriteAsync(IAsyncEnumerable<TaskUpdate> updates, [EnumeratorCancellation] CancellationToken stop)
        {
            await foreach (var update in updates.WithCancellation(stop))
            {
                yield return new SseItem<string>(Write(update.Content)!.ToJsonString(A2AJson.Options)) { EventId = update.Id?.ToString() };

                // The client answers the question with a message, which gets a new stream of the same task.
                if ((update.Content.Task?.Status ?? update.Content.StatusUpdate?.Status)?.State == A2AState.InputRequired) yield break;
            }
        }
    }

    private static async Task<JsonObject> ReadAsync(HttpContext http)
    {
        try
        {
            return await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted) as JsonObject
                ?? throw new A2AException("The body must be an object.", A2AErrorCode.InvalidRequest);
        }
        catch (JsonException wrong)
        {
            throw new A2AException($"The body is not JSON: {wrong.Message}", wrong, A2AErrorCode.ParseError);
        }
    }

    private static JsonNode? ReadValue(string name, string value)
    {
        try
        {
            return JsonNode.Parse(value);
        }
        catch (JsonException wrong)
        {
            throw new A2AException($"{name} is '{value}'. Use a number, or true or false.", wrong, A2AErrorCode.InvalidParams);
        }
    }
}
