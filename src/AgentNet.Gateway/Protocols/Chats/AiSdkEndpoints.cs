using AgentNet.Exchanges;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>The two routes of the AI SDK's DefaultChatTransport.</summary>
internal static class AiSdkEndpoints
{
    public static void MapAiSdk(this ChatRoutes routes)
    {
        routes.Map("POST", "/ai-sdk", SendAsync, Refuse);
        routes.Map("GET", "/ai-sdk/{thread}/stream", ResumeAsync, Refuse);
    }

    public static IResult Stream(ChatRequest request, AnswerRun run, Dictionary<string, bool>? decisions = null, HashSet<string>? knownResults = null)
    {
        request.Http.Response.Headers["x-vercel-ai-ui-message-stream"] = "v1";
        return new AnswerStream(run, new AiSdkEncoder(run.View, request.Options.AiSdkVersion, decisions ?? []) { KnownResults = knownResults ?? [] });
    }

    // The client uses the body as the message of its error.
    private static IResult Refuse(HttpContext http, Problem problem, int status) => Results.Text(problem.Message, "text/plain; charset=utf-8", statusCode: status);

    private static async Task<IResult> SendAsync(ChatRequest request)
    {
        var body = await request.ReadBodyAsync();
        var thread = ChatThread.NamedBy(request, body, "id");

        // Pages that send only the new message call it "message".
        var messages = body.Field("message") is { ValueKind: JsonValueKind.Object } only ? [only] : body.Items("messages");
        var isRegenerated = body.Text("trigger") == "regenerate-message";
        var named = isRegenerated || body.Text("messageId") is not { } id ? -1 : messages.FindLastIndex(message => message.Text("id") == id);
        var last = named >= 0 ? messages[named] : messages.LastOrDefault();
        if (last.Text("role") == "assistant") return await ApproveAsync(request, thread, last);
        if (last.Text("role") != "user") throw NewMessage.Missing();

        var text = last.AllText("parts");
        var messageId = NewMessage.CheckId(last.Text("id"));
        if (body.Text("replaces") is { } replaced) return Stream(request, await thread.ReplaceAsync(await thread.GetAsync(replaced), text, ReadLast));

        // A request that names an answer which is replaced already was sent twice, or comes from another tab. It gets the newest answer.
        var shown = isRegenerated && body.Text("messageId") is { } answerId ? await thread.FindAsync(answerId) : null;
        var known = shown is { ReplacedBy: null, Input: [var sent] } && sent.MessageId == messageId ? shown : await thread.FindSentAsync(messageId);
        if (known is null) return Stream(request, await thread.SendAsync(ReadLast()));

        var repeated = shown?.ReplacedBy is null ? await thread.RepeatAsync(known, text, isRegenerated, ReadLast) : null;
        return Stream(request, repeated ?? thread.Follow(known));

        ChatMessage ReadLast() => Read(last, messageId, request);
    }

    private static async Task<IResult> ApproveAsync(ChatRequest request, ChatThread thread, JsonElement message)
    {
        var parts = message.Items("parts");
        var responded = parts.FindAll(part => part.Text("state") == "approval-responded" && part.Field("approval").Flag("approved") is not null);
        if (responded.Count == 0) throw NewMessage.Missing();

        var run = await thread.AnswerAsync([.. responded.Select(AnswerOf)]);

        // The client adds the stream to the message that it has.
        run.KnownSteps = parts.Count(part => part.Text("type") == "step-start");

        // The stream repeats the results of the last step. A call that was denied earlier must stay so.
        var decided = responded.Concat(parts.Where(part => part.Text("state") == "output-denied"));
        var ended = parts.Where(part => part.Text("state") is "output-available" or "output-error").Select(CallIdOf);
        return Stream(request, run, decided.DistinctBy(CallIdOf).ToDictionary(CallIdOf, IsApproved), [.. ended]);

        static string CallIdOf(JsonElement part) => part.Text("toolCallId") ?? "";
        static bool IsApproved(JsonElement part) => part.Field("approval").Flag("approved") == true;

        // A page edits a call by changing the input of its part.
        static GivenAnswer AnswerOf(JsonElement part) =>
            new(part.Field("approval").Text("id"), ChatThread.AnswerOf(IsApproved(part)), part.Field("approval").Text("reason")) { Echo = part.Field("input") };
    }

    private static async Task<IResult> ResumeAsync(ChatRequest request)
    {
        var thread = new ChatThread(request, request.PathValue("thread"));
        var recent = await thread.ReadAsync();

        // Messages are answered in order, so the oldest running exchange is the one that writes now.
        var open = recent.FirstOrDefault(exchange => exchange.State == ExchangeState.Running)
            ?? recent.LastOrDefault(exchange => exchange.State == ExchangeState.Paused);
        return open is null ? Results.NoContent() : Stream(request, thread.Follow(open));
    }

    private static ChatMessage Read(JsonElement message, string id, ChatRequest request)
    {
        var read = new NewMessage(request);
        List<JsonElement> data = [];
        foreach (var part in message.Items("parts"))
        {
            if (part.Text("type") == "text") read.AddText(part.Text("text"));
            else if (part.Text("type") == "file") read.AddDataUrl(part.Field("url"), part.Text("mediaType"), part.Text("filename"));
            else if (part.Text("type")?.StartsWith("data-", StringComparison.Ordinal) == true) data.Add(part);
            else throw NewMessage.UnknownPart();
        }

        PageContext.AddTo(read, request, ("data", data));
        return read.Build(id);
    }
}
