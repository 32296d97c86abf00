using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Events;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Api.Events;

/// <summary>Streams the events of tasks as server-sent events. A client that reconnects to any node gets the events that it missed.</summary>
internal static class EventEndpoints
{
    internal static readonly ApiParameter LastEventId =
        ApiParameter.Header("Last-Event-ID", "The last event that the client has. The stream continues after it.");

    public static void MapEvents(this IEndpointRouteBuilder api) => api.MapTopic("events", Permission.Use).ForTenants().MapGet("/events", FollowAsync)
        .ForPeople()
        .WithQuery(
            ApiParameter.Text("task", "Only events of this task and its sub-tasks."),
            ApiParameter.Text("agent", "Only events of this agent."),
            ApiParameter.Text("kind", "Kinds of events such as task-completed, separated by commas."),
            ApiParameter.Text("after", "The id of the last event that the client has."))
        .WithHeader(LastEventId)
        .WithSummary("Streams the events of tasks. ?task selects one task with its sub-tasks. Last-Event-ID or ?after resumes the stream after an event; 0 begins with the oldest event that is kept.")
        .Produces<EventResource>(contentType: "text/event-stream");

    /// <summary>Returns the last event that the client has; null for a new stream.</summary>
    internal static EventId? ReadLastEventId(HttpContext http, string otherwise = "")
    {
        var cursor = http.Request.Headers[LastEventId.Name].ToString() is { Length: > 0 } last ? last : otherwise;
        if (cursor == "") return null;
        return EventId.TryParse(cursor, out var id) ? id : throw Query.Invalid($"'{cursor}' is not the id of an event.");
    }

    internal static async IAsyncEnumerable<SseItem<string>> ToItemsAsync(
        IAsyncEnumerable<TaskEvent> events, Predicate<TaskEvent>? fits, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var happened in events.WithCancellation(stop))
            if (fits is null || fits(happened)) yield return new SseItem<string>(JsonSerializer.Serialize(EventResource.Of(happened), GatewayJson.Options), EventResource.KindOf(happened)) { EventId = $"{happened.Id}" };
    }

    private static async Task<IResult> FollowAsync(HttpContext http, TaskClient tasks)
    {
        var query = Query.Of(http);
        var begin = await tasks.GetPositionAsync(ReadLastEventId(http, query.Text("after")), http.RequestAborted);
        var (task, agent, kinds) = (query.Text("task"), query.Text("agent"), query.List("kind").ToHashSet());
        var events = await (task == "" ? tasks.FollowAsync(begin, http.RequestAborted) : tasks.FollowTaskAsync(task, begin, http.RequestAborted));
        return EventStream.Answer(http, stop => ToItemsAsync(events, Fits, stop));

        bool Fits(TaskEvent happened) =>
            (agent == "" || agent == (happened.Assigned?.AgentId ?? happened.Ended?.AgentId))
            && (kinds.Count == 0 || kinds.Contains(EventResource.KindOf(happened)));
    }
}
