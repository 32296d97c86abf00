using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Messaging;
using AgentNet.Signals;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Signals;

/// <summary>Signals, which wake tasks that wait for them.</summary>
internal static class SignalEndpoints
{
    public static void MapSignals(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("signals", Permission.Use).ForTenants();
        api.MapPost("/signals/{name}/{key}", SendAsync)
            .WithQuery(
                ApiParameter.Text("id", "An id of your choice. Sending the same again under the same id has no effect."),
                ApiParameter.Flag("forAll", "Wakes all tasks that wait for the signal, or begin to while it is kept."),
                ApiParameter.Text("keepFor", "How long to keep the signal for tasks that do not wait for it yet, such as 2d."))
            .WithHeader(IdempotencyKey.Header).AuditOnlyRefusals()
            .WithSummary("Sends a signal to the task that has waited for it the longest, or with ?forAll=true to all. The body is its content, any JSON. If no task waits for it, it is kept.")
            .Accepts<JsonElement>(isOptional: true, "application/json", "*/*").Produces<SentSignal>().ProducesProblem(StatusCodes.Status409Conflict);
        api.MapGet("/signals", ListAsync)
            .WithQuery(ApiParameter.Page)
            .WithSummary("Lists the signals that are kept, in the order of their ids, without their contents.");
        api.MapGet("/signals/waiting", ListWaitingAsync)
            .WithQuery(ApiParameter.Page)
            .WithSummary("Lists the tasks that sleep until they get a signal, in the order of their submission.");
        api.MapDelete("/signals/{id}", async (string id, SignalClient signals, CancellationToken stop) =>
            {
                await signals.DeleteAsync(id, stop);
                return new DeletedResource(1);
            })
            .WithSummary("Deletes a signal that is kept.").ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static async Task<SentSignal> SendAsync(string name, string key, HttpContext http, SignalClient signals)
    {
        var query = Query.Of(http);
        JsonElement? content = http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true }
            ? JsonElement.Parse((await GatewayJson.ReadAsync<RawJson>(http)).Utf8.Span)
            : null;
        var id = query.Text("id") is { Length: > 0 } given ? given : IdempotencyKey.Of(http.Request);
        return await signals.SendAsync(name, key, content, id, query.Flag("forAll"), query.Duration("keepFor"), http.RequestAborted);
    }

    private static async Task<SignalPageResource> ListAsync(HttpContext http, SignalClient signals)
    {
        var query = Query.Of(http);
        var page = await signals.ListAsync(query.Text("pageToken"), query.PageSize(), http.RequestAborted);
        return new SignalPageResource(page, page.Count < query.PageSize() ? null : page[^1].Id);
    }

    private static async Task<WaitingTaskPageResource> ListWaitingAsync(HttpContext http, SignalClient signals)
    {
        var query = Query.Of(http);
        var page = await signals.ListWaitingAsync(query.Number("pageToken", 0), query.PageSize(), http.RequestAborted);
        return new WaitingTaskPageResource(page, page.Count < query.PageSize() ? null : $"{page[^1].Number}");
    }
}

/// <summary>Kept signals. <see cref="NextPageToken"/> is null on the last page.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SignalPageResource(IReadOnlyList<KeptSignal> Signals, string? NextPageToken);

/// <summary>Tasks that wait for signals. <see cref="NextPageToken"/> is null on the last page.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WaitingTaskPageResource(IReadOnlyList<WaitingTask> Tasks, string? NextPageToken);
