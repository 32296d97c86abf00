using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>The routes that a page needs beside its protocol: threads, transcripts, files, questions, stopping and resuming.</summary>
internal static class ThreadEndpoints
{
    private const string AgUi = "ag-ui";
    private const string AiSdk = "ai-sdk";

    public static void MapThreads(this ChatRoutes routes)
    {
        routes.Map("GET", "/threads", ListAsync);
        Map("GET", "", ReadAsync);
        Map("DELETE", "", DeleteAsync);
        Map("GET", "/files/{file}", GetFileAsync);
        Map("POST", "/questions/{question}", AnswerAsync);
        Map("GET", "/exchanges/{exchange}", GetAsync);
        Map("GET", "/exchanges/{exchange}/stream", ResumeAsync);
        Map("POST", "/exchanges/{exchange}/stop", StopAsync);

        void Map(string method, string path, Func<ChatRequest, ChatThread, Task<IResult>> handle) =>
            routes.Map(method, "/threads/{thread}" + path, request => handle(request, new ChatThread(request, request.PathValue("thread"))));
    }

    private static async Task<IResult> ListAsync(ChatRequest request)
    {
        var query = new Query(request.Http, "order", "pageSize", "pageToken");
        var (size, token, isNewestFirst) = (query.PageSize(), query.Text("pageToken"), ConversationPageToken.IsNewestFirst(query));
        if (!isNewestFirst && token != "" && !ThreadId.IsValid(token)) throw Query.Invalid("pageToken must be the nextPageToken of the page before.");

        var found = await (isNewestFirst ? ListNewestAsync(request, token, size + 1) : ChatThread.ListAsync(request, token, size + 1));
        var titles = await request.Get<TranscriptClient>().FindTitlesAsync(found.Take(size).Select(thread => $"{request.Pool}@{thread.Id}"), request.Aborted);
        var waiting = await ChatThread.FindWaitingAsync(request);
        var threads = found.Zip(titles, (thread, title) => new { thread.Id, thread.LastAt, title, isWaiting = IsWaiting(thread.Id) }).ToList();
        var nextPageToken = found.Count <= size ? null : isNewestFirst ? ConversationPageToken.Of(found[size - 1]) : found[size - 1].Id;
        return GatewayJson.Answer(new { threads, nextPageToken });

        bool? IsWaiting(string id) => waiting.Contains(TranscriptClient.OwnerOf($"{request.Pool}@{id}")) ? true : null;
    }

    private static async Task<List<(string Id, DateTimeOffset LastAt)>> ListNewestAsync(ChatRequest request, string token, int limit)
    {
        var start = $"{request.Pool}@";
        var after = ConversationPageToken.Read(token) is var (id, lastAt) ? (start + id, lastAt) : default((string, DateTimeOffset)?);
        var found = await request.Get<ConversationClient>().FindNewestAsync(request.Pool, after, limit, request.Aborted);
        return found.ConvertAll(one => (one.Id[start.Length..], one.LastAt));
    }

    /// <summary>Returns a page of exchanges. With ?wait, that is when it differs from ?version.</summary>
    private static async Task<IResult> ReadAsync(ChatRequest request, ChatThread thread)
    {
        var query = new Query(request.Http, "format", "pageSize", "pageToken", "version", "wait");
        var format = query.Text("format") == "" ? null : FormatOf(query);
        var size = (int)query.Number("pageSize", ChatThread.PageSize, min: 1, max: TranscriptClient.MaxLimit);
        var (before, known, wait) = (query.Number("pageToken", 0), query.Text("version"), query.Wait(request.Get<GatewayOptions>()));
        if (wait is not null && (known == "" || before != 0)) throw Query.Invalid("wait needs the version of the newest page, and no pageToken.");

        await Waiting.ForAsync(request.Http, wait, stop => ThreadPage.WaitForChangeAsync(request, thread, size, known, stop));
        var page = await ThreadPage.ReadAsync(thread, before, size);
        var (exchanges, nextPageToken) = (page.Exchanges, page.Earlier is null ? null : $"{page.Earlier}");
        return format is null ? GatewayJson.Answer(new { exchanges, page.Version, nextPageToken }) : GatewayJson.Answer(new
        {
            messages = exchanges.Where(exchange => exchange.ReplacedBy is null)
                .SelectMany(exchange => format == AgUi ? AgUiMessages.Of(exchange) : AiSdkMessages.Of(exchange)),
            exchanges = exchanges.Select(one => new { one.Id, one.SentAt, one.State, one.Questions, one.Error, one.IsCutOff, one.ReplacedBy }),
            page.Version,
            nextPageToken,
        });
    }

    private static async Task<IResult> DeleteAsync(ChatRequest request, ChatThread thread)
    {
        await request.Get<ConversationClient>().ForgetAsync(thread.Conversation, request.Aborted);
        return Results.NoContent();
    }

    private static async Task<IResult> GetFileAsync(ChatRequest request, ChatThread thread) =>
        FileAnswer.Of(request.Http, await request.Get<TranscriptClient>().GetFileAsync(thread.Conversation, request.PathValue("file"), request.Aborted));

    private static async Task<IResult> AnswerAsync(ChatRequest request, ChatThread thread)
    {
        var body = await request.ReadBodyAsync();
        var answer = body.AsAnswer()
            ?? throw new AgentNetException(
                "invalid-request",
                """Send { "answer": "yes" }, with an edit { "answer": "yes", "arguments": { "amount": 50 } }, or for a form { "value": { "amount": 80 } }.""");
        var run = await thread.AnswerAsync([new(request.PathValue("question"), answer, body.Text("reason")) { Edits = body.AsEdits(), Body = body }]);
        return GatewayJson.Answer(new { exchange = run.View.Id });
    }

    /// <summary>Returns an exchange. With ?wait, a paused one is returned when it continues or its questions change.</summary>
    private static async Task<IResult> GetAsync(ChatRequest request, ChatThread thread)
    {
        var wait = new Query(request.Http, "wait").Wait(request.Get<GatewayOptions>());
        var exchange = await thread.GetAsync(request.PathValue("exchange"));
        if (wait is null || exchange.State != ExchangeState.Paused) return GatewayJson.Answer(await thread.ShowAsync(exchange));

        await Waiting.ForAsync(request.Http, wait, stop => thread.WaitWhilePausedAsync(exchange, stop));
        return GatewayJson.Answer(await thread.ShowAsync(await thread.GetAsync(exchange.TaskId)));
    }

    private static async Task<IResult> ResumeAsync(ChatRequest request, ChatThread thread)
    {
        var format = FormatOf(new Query(request.Http, "format"));
        var exchange = await thread.GetAsync(request.PathValue("exchange"));
        return format == AgUi ? AgUiEndpoint.Resume(thread, exchange) : AiSdkEndpoints.Stream(request, thread.Follow(exchange));
    }

    private static async Task<IResult> StopAsync(ChatRequest request, ChatThread thread)
    {
        await thread.StopAsync(await thread.GetAsync(request.PathValue("exchange")));
        return Results.NoContent();
    }

    private static string FormatOf(Query query) =>
        query.Text("format") is (AgUi or AiSdk) and var format ? format : throw Query.Invalid($"Set format to {AgUi} or {AiSdk}.");
}
