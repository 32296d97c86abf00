using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Reads a run of AG-UI: a new message, answers to interrupts, or a repeated request that resumes an answer.</summary>
internal static class AgUiEndpoint
{
    private const int MaxRunIdLength = 200;

    public static void MapAgUi(this ChatRoutes routes) => routes.Map("POST", "/ag-ui", RunAsync, Refuse);

    /// <summary>Resumes an answer for a client that has sent no history.</summary>
    public static IResult Resume(ChatThread thread, Exchange exchange)
    {
        var run = thread.Follow(exchange);
        return new AnswerStream(run, new AgUiEncoder(run.View, thread.Id, exchange.TaskId, exchange.IsBegunByCode ? [] : [InputOf(thread, exchange)]));
    }

    // The client parses the body of an error only if its type is exactly application/json.
    private static IResult Refuse(HttpContext http, Problem problem, int status) => GatewayJson.Answer(new { problem.Code, problem.Message }, status);

    private static async Task<IResult> RunAsync(ChatRequest request)
    {
        var body = await request.ReadBodyAsync();
        var thread = ChatThread.NamedBy(request, body, "threadId", body.Text("runId"));
        if (thread.RequestId is not { Length: > 0 and <= MaxRunIdLength } runId)
            throw new AgentNetException("invalid-request", $"The request needs a runId of 1 to {MaxRunIdLength} characters.");

        var history = body.Items("messages");
        var resume = body.Items("resume");
        var named = body.Field("forwardedProps").Text("exchange");
        var last = history.LastOrDefault(one => one.Text("role") == "user");

        // The client for .NET gives messages no ids, and removes the answer when it resolves an interrupt.
        var messageId = last.Text("id") ?? (resume.Count == 0 ? runId : null);
        var isFinal = history is [.., var final] && final.Text("role") == "user"
            && (messageId is not null || resume.TrueForAll(entry => entry.Text("status") == "cancelled"));
        var mayRepeat = last.ValueKind != JsonValueKind.Undefined && named is null
            && resume.TrueForAll(entry => isFinal && entry.Text("status") == "cancelled");
        var known = isFinal || mayRepeat ? await thread.FindSentAsync(messageId) : null;
        await RestoreFilesAsync(thread, history);

        AnswerRun? run = null;
        if (isFinal && body.Field("forwardedProps").Text("replaces") is { } replaced)
        {
            run = await thread.ReplaceAsync(await thread.GetAsync(replaced), last.AllText(), ReadLast);
        }
        else if (isFinal && known is null)
        {
            var message = ReadLast();
            await AnswerAsync(thread, resume, stopsIfCancelled: false);
            run = await thread.SendAsync(message);
        }
        else if (mayRepeat && known is not null)
        {
            // A client regenerates an answer by removing its messages. With the id of the first run or an idempotency key, it only repeats that request.
            var isRemoved = (known.State == ExchangeState.Stopped && resume.Count == 0 && thread.ExpectsRegeneration)
                || (request.Get<GatewayOptions>().ReplaceByHistory && AgUiMessages.AnswerOf(thread.Show(known)).Any());
            var isNewRun = runId != known.RequestId && IdempotencyKey.Of(request.Http.Request) == "";
            run = await thread.RepeatAsync(known, last.AllText(), regenerates: isFinal && isRemoved && isNewRun, ReadLast);
        }

        var old = run is null ? null : known?.TaskId;
        run ??= await AnswerAsync(thread, resume, stopsIfCancelled: true)
            ?? thread.Continue(named is null ? known ?? throw NewMessage.Missing() : await thread.GetAsync(named));
        return new AnswerStream(run, new AgUiEncoder(run.View, thread.Id, runId, history, old));

        ChatMessage ReadLast() => Read(last, body, request).Build(messageId!);
    }

    private static JsonElement InputOf(ChatThread thread, Exchange exchange) =>
        JsonSerializer.SerializeToElement(AgUiMessages.InputOf(thread.Show(exchange).Message!), GatewayJson.Options);

    /// <summary>A snapshot returns the history to the client. Messages whose files were skipped are taken from the transcript, with links.</summary>
    private static async Task RestoreFilesAsync(ChatThread thread, List<JsonElement> history)
    {
        var missing = history.Index().Where(message => message.Item.Items("content").Exists(part => part.Field("source").Text("value") == ""))
            .DistinctBy(message => message.Item.Text("id") ?? "").ToDictionary(message => message.Item.Text("id") ?? "", message => message.Index);
        for (long? before = 0; before is not null && missing.Count > 0;)
        {
            (var page, before) = await thread.ReadPageAsync(before.Value, TranscriptClient.MaxLimit);
            foreach (var exchange in page)
                if (exchange is { IsBegunByCode: false, Input: [{ MessageId: { } id }] } && missing.Remove(id, out var index))
                    history[index] = InputOf(thread, exchange);
        }
    }

    /// <summary>Answers interrupts. The client must cancel them to send a new message, so they stay open in that case.</summary>
    private static async Task<AnswerRun?> AnswerAsync(ChatThread thread, List<JsonElement> resume, bool stopsIfCancelled)
    {
        var answers = resume.Where(entry => entry.Text("status") != "cancelled").Select(AnswerOf).ToList();
        if (answers.Count > 0) return await thread.AnswerAsync(answers);
        if (resume.Count == 0 || !stopsIfCancelled) return null;

        var (exchange, isOpen) = await thread.FindQuestionAsync(resume[0].Text("interruptId"));
        if (isOpen) await thread.StopAsync(exchange);
        return thread.Continue(exchange);
    }

    private static GivenAnswer AnswerOf(JsonElement entry)
    {
        var payload = entry.Field("payload");
        var answer = (payload.Flag("approved") ?? payload.AsFlag()) is { } approved
            ? ChatThread.AnswerOf(approved)
            : payload.AsAnswer() ?? payload.AsText();
        return entry.Text("status") == "resolved" && answer is not null
            ? new GivenAnswer(entry.Text("interruptId"), answer, payload.Text("reason")) { Echo = payload.AsEdits(), Body = payload }
            : throw new AgentNetException(
                "invalid-request", """An interrupt is 'cancelled', or 'resolved' with a payload such as { "approved": true } or { "answer": "..." }.""");
    }

    private static NewMessage Read(JsonElement message, JsonElement body, ChatRequest request)
    {
        var read = new NewMessage(request);
        if (message.Text("content") is { } text) read.AddText(text);
        foreach (var part in message.Items("content"))
        {
            var source = part.Field("source");
            var name = part.Field("metadata").Text("filename") ?? part.Text("filename");
            switch (part.Text("type"), source.Text("type"))
            {
                case ("text", _):
                    read.AddText(part.Text("text"));
                    break;
                case ("image" or "audio" or "video" or "document", "data"):
                    read.AddBase64(source.Field("value"), source.Text("mimeType"), name);
                    break;
                case ("image" or "audio" or "video" or "document", _):
                    read.AddDataUrl(source.Field("value"), source.Text("mimeType"), name);
                    break;

                // Clients before version 1.0.
                case ("binary", _) when part.Field("data") is { ValueKind: JsonValueKind.String } data:
                    read.AddBase64(data, part.Text("mimeType"), name);
                    break;
                case ("binary", _):
                    read.AddDataUrl(part.Field("url"), part.Text("mimeType"), name);
                    break;
                default:
                    throw NewMessage.UnknownPart();
            }
        }

        PageContext.ReportSetup(request, body);
        PageContext.AddTo(read, request, ("context", body.Field("context")), ("state", body.Field("state")));
        return read;
    }
}
