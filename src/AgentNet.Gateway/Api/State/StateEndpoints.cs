using System.Net.ServerSentEvents;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Http;
using AgentNet.State;

namespace AgentNet.Gateway.State;

/// <summary>Values, counters, sets and maps that all nodes share.</summary>
internal static class StateEndpoints
{
    private static readonly ApiParameter Consistency =
        ApiParameter.Text("consistency", "How many nodes must answer: majority, local or all. Reads also take stored.");
    private static readonly ApiParameter[] Writing = [Consistency, ApiParameter.Flag("durable", "Keeps the value when all nodes stop.")];

    // Only whole keys can be written by version, not fields or elements.
    private static readonly ApiParameter IfVersion = ApiParameter.Number("if", "The version that the key must still have; 0 if it must not exist.");

    public static void MapState(this IEndpointRouteBuilder api)
    {
        var state = api.MapTopic("state", Permission.Use).ForTenants().ProtectOwnKeys().MapGroup("/state");
        state.MapGet("", ListAsync)
            .WithQuery([ApiParameter.Text("prefix", "The beginning of the keys."), .. ApiParameter.Page])
            .WithSummary("Lists all keys in their order, or those that begin with ?prefix.");
        state.MapGet("/{key}", GetAsync)
            .WithQuery(Consistency)
            .WithSummary("Returns the value of a key. ?consistency is majority, local or all, here and in every write. With stored, a read also asks the database, which decides conditional writes.").ProducesProblem(StatusCodes.Status404NotFound);
        state.MapGet("/{key}/events", Watch)
            .WithSummary("Streams the value of a key and each change from then on: events 'changed', or 'missing' if the key does not exist.").Produces<StateResource>(contentType: "text/event-stream");
        state.MapDelete("/{key}", (string key, HttpContext http, SharedState all) => WriteAsync(key, http, all, write => write.IfVersion is { } version
                ? RequireAsync(write, async () => await write.State.TryDeleteAsync(key, version, write.Cancelled) ? 0 : null)
                : write.State.DeleteAsync(key, write.Consistency, write.Cancelled)))
            .WithQuery([.. Writing, IfVersion])
            .WithSummary("Deletes a key, which may be written again. With ?if=VERSION only if it still has this version.").ProducesProblem(StatusCodes.Status409Conflict);
        state.MapPost("/{key}/increment", (string key, HttpContext http, SharedState all) => WriteAsync(key, http, all, async write =>
                await write.State.IncrementAsync(key, (await GatewayJson.ReadAsync<IncrementBody>(http)).By, write.Consistency, write.Durable, http.RequestAborted)))
            .WithQuery(Writing)
            .WithSummary("Adds to a counter. No increment is lost, even if several nodes count at the same time.").Accepts<IncrementBody>("application/json");

        MapWrite(HttpMethods.Put, "/{key}", "Writes a value, any JSON. With ?durable=true, this write and all later ones of the key are answered only once they are stored. With ?if=VERSION, the value is written only if the key still has this version, or, for 0, if it does not exist: of several callers, one succeeds.", (all, write, value) => write.IfVersion is { } version
                ? RequireAsync(write, () => all.TrySetAsync(write.Key, value, version, write.Cancelled))
                : all.SetAsync(write.Key, value, write.Consistency, write.Durable, write.Cancelled))
            .WithQuery(IfVersion);
        MapWrite(HttpMethods.Post, "/{key}/add", "Adds an element, any JSON, to a set.", (all, write, element) =>
            all.AddAsync(write.Key, element, write.Consistency, write.Durable, write.Cancelled));
        MapWrite(HttpMethods.Post, "/{key}/remove", "Removes an element from a set.", (all, write, element) =>
            all.RemoveAsync(write.Key, element, write.Consistency, write.Cancelled));
        MapWrite(HttpMethods.Put, "/{key}/fields/{name}", "Writes one field of a map.", (all, write, value) =>
            all.SetFieldAsync(write.Key, write.Name, value, write.Consistency, write.Durable, write.Cancelled));
        state.MapDelete("/{key}/fields/{name}", (string key, string name, HttpContext http, SharedState all) =>
                WriteAsync(key, http, all, write => write.State.DeleteFieldAsync(key, name, write.Consistency, http.RequestAborted)))
            .WithQuery(Writing)
            .WithSummary("Deletes one field of a map.");

        RouteHandlerBuilder MapWrite(string method, string path, string summary, Func<SharedState, Write, JsonElement, Task> run) => state
            .MapMethods(path, [method], (string key, HttpContext http, SharedState all) => WriteAsync(key, http, all, async write =>
                await run(write.State, write, JsonElement.Parse((await GatewayJson.ReadAsync<RawJson>(http)).Utf8.Span))))
            .WithQuery(Writing)
            .WithSummary(summary).Accepts<JsonElement>("application/json");
    }

    private static async Task<StatePageResource> ListAsync(HttpContext http, SharedState state)
    {
        var query = Query.Of(http);
        var (page, next) = query.Page(await state.ListAsync(query.Text("prefix"), http.RequestAborted), entry => entry.Key);
        return new StatePageResource([.. page.Select(entry => new StateResource(entry.Key, entry.Kind, entry.IsDurable))], next);
    }

    private static async Task<StateResource> GetAsync(string key, HttpContext http, SharedState state) =>
        StateResource.Of(await state.FindAsync(key, ConsistencyOf(Query.Of(http)), http.RequestAborted)
            ?? throw new AgentNetException("unknown-key", $"There is nothing under '{key}'."));

    private static IResult Watch(string key, HttpContext http, SharedState state)
    {
        _ = Query.Of(http);
        return EventStream.Answer(http, stop => ToItemsAsync(state.WatchAsync(key, stop)));
    }

    private static async IAsyncEnumerable<SseItem<string>> ToItemsAsync(IAsyncEnumerable<StateEntry?> changes)
    {
        await foreach (var entry in changes)
            yield return entry is null ? new("{}", "missing") : new(JsonSerializer.Serialize(StateResource.Of(entry), GatewayJson.Options), "changed");
    }

    /// <summary>Runs a write, and answers with the key as this node knows it afterwards.</summary>
    private static async Task<StateResource> WriteAsync(string key, HttpContext http, SharedState state, Func<Write, Task> run)
    {
        var query = Query.Of(http);
        var write = new Write(
            state.As(http.User.Identity?.Name ?? ""), key, $"{http.GetRouteValue("name")}", ConsistencyOf(query), query.Flag("durable"),
            query.Text("if") == "" ? null : query.Number("if", 0), http.RequestAborted);
        await run(write);

        // Reading the key now could return what another client has written since.
        if (write.Version is { } version) return new StateResource(key) { Version = version == 0 ? null : version };

        var entry = await state.FindAsync(key, StateConsistency.Local, http.RequestAborted);
        return entry is null ? new StateResource(key) : StateResource.Of(entry);
    }

    private static async Task RequireAsync(Write write, Func<Task<long?>> tryWrite)
    {
        write.Version = await tryWrite();
        if (write.Version is not null) return;

        var present = (await write.State.FindAsync(write.Key, cancellationToken: write.Cancelled))?.Version;
        throw new AgentNetException("state-changed", present is null
            ? $"'{write.Key}' does not exist now. To create it, use the version 0."
            : $"'{write.Key}' has version {present} now, and not {write.IfVersion}. Read it again before you decide.");
    }

    /// <summary>Reads ?consistency. "quorum" is another word for majority.</summary>
    private static StateConsistency ConsistencyOf(Query query) =>
        query.Text("consistency") == "quorum" ? StateConsistency.Majority : query.Words<StateConsistency>("consistency").FirstOrDefault();

    private sealed record Write(SharedState State, string Key, string Name, StateConsistency Consistency, bool Durable, long? IfVersion, CancellationToken Cancelled)
    {
        /// <summary>The version after a conditional write; 0 if it has deleted the key.</summary>
        public long? Version { get; set; }
    }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record IncrementBody(long By = 1);

/// <summary>Keys without their values.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StatePageResource(IReadOnlyList<StateResource> Keys, string? NextPageToken);
