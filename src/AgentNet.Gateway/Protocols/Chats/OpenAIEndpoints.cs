using AgentNet.AI.Exchanges;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Serves the agent as a model of OpenAI's API.</summary>
internal static class OpenAIEndpoints
{
    public static void MapOpenAI(this ChatRoutes routes)
    {
        routes.Map("GET", "/openai/v1/models", request => Task.FromResult(ListModels(request)), Refuse);
        routes.Map("POST", "/openai/v1/chat/completions", CompleteAsync, Refuse);
    }

    private static IResult ListModels(ChatRequest request) =>
        GatewayJson.Answer(new { @object = "list", data = (object[])[new { id = request.Agent, @object = "model", created = 0, owned_by = "agentnet" }] });

    private static IResult Refuse(HttpContext http, Problem problem, int status)
    {
        // The official clients repeat a request after most errors. Without an id, each repetition would be a new message.
        var isRefusedForNow = problem.Code is Problem.QueueFull or Problem.NodeBusy
            || (status == StatusCodes.Status429TooManyRequests && problem.Code != Problem.CapReached);
        if (!isRefusedForNow) http.Response.Headers["x-should-retry"] = "false";
        return GatewayJson.Answer(OpenAIEncoder.ErrorOf(problem, status), status);
    }

    private static async Task<IResult> CompleteAsync(ChatRequest request)
    {
        var body = await request.ReadBodyAsync();
        if (body.Text("model") is { Length: > 0 } model && model != request.Agent)
            throw new AgentNetException("unknown-agent", $"This chat has only the model '{request.Agent}'.");
        if (body.Items("messages") is not [.., var last] || last.Text("role") is not ("user" or "assistant")) throw NewMessage.Missing();

        PageContext.ReportSetup(request, body);
        var isStreamed = body.Flag("stream") == true;
        var (run, thread) = await (last.Text("role") == "user" ? BeginAsync(request, body, last, isStreamed) : ContinueAsync(request, body));
        var earlier = thread is null ? null : await thread.FindOpenQuestionAsync(except: run.View.Id);

        var includesUsage = body.Field("stream_options").Flag("include_usage") == true;
        var encoder = new OpenAIEncoder(run.View, request.Agent, request.Get<TimeProvider>().GetUtcNow(), includesUsage) { OpenQuestion = earlier?.Question };
        return isStreamed ? new AnswerStream(run, encoder) : await CollectAsync(request, run, encoder);
    }

    /// <summary>Answers a request that ends with the assistant's message, which asks for the rest of it.</summary>
    private static async Task<(AnswerRun Run, ChatThread? Thread)> ContinueAsync(ChatRequest request, JsonElement body)
    {
        if (!body.Items("messages").Exists(message => message.Text("role") == "user")) throw NewMessage.Missing();

        var thread = await OpenAIThreads.FindAsync(request, body, messageId: "");
        return await thread.ReadAsync(limit: 1) is [{ IsCutOff: true } last]
            ? (await thread.SendAsync(OpenAIRepeats.ContinuationOf(last)), thread)
            : throw NewMessage.Missing();
    }

    private static async Task<(AnswerRun Run, ChatThread? Thread)> BeginAsync(ChatRequest request, JsonElement body, JsonElement last, bool isStreamed)
    {
        var key = request.Header("X-Message-Id") ?? (IdempotencyKey.Of(request.Http.Request) is { Length: > 0 } header ? header : null);
        var message = Read(last, NewMessage.CheckId(key ?? Guid.NewGuid().ToString("N")), request);

        // Open WebUI also asks the model for titles, tags and follow-ups. Its default prompts for these begin like the one that adds documents to a message.
        var isAside = request.Header("X-OpenWebUI-Task") is not null
            || (!isStreamed && message.Text.StartsWith("### Task:", StringComparison.Ordinal) && !OpenAIAnswers.HasDocuments(message.Text));
        var thread = isAside ? null : await OpenAIThreads.FindAsync(request, body, message.MessageId!);
        var run = thread is null ? await ChatThread.SendAsideAsync(request, message) : await SendAsync(request, thread, body, message, hasId: key is not null);
        return (run, thread);
    }

    private static async Task<AnswerRun> SendAsync(ChatRequest request, ChatThread thread, JsonElement body, ChatMessage message, bool hasId)
    {
        request.Http.Response.Headers["X-Thread-Id"] = thread.Id;
        if (await thread.ReadAsync(limit: 1) is not [var last]) return await thread.SendAsync(message);
        if (await OpenAIRepeats.FindAsync(request, body, thread, message, hasId, last) is { } repeated) return repeated;
        if (message.Contents.Any(content => content is not TextContent)) return await thread.SendAsync(message);

        if (await thread.FindOpenQuestionAsync() is not var (asking, question) || OpenAIAnswers.Read(question, message.Text) is not { } answer)
            return await thread.SendAsync(message);
        if (OpenAIAnswers.HasSeen(request, body, question)) return await thread.AnswerAsync([new(question.Id, answer)]);

        // Either way, the client gets the question.
        return asking.TaskId == last.TaskId ? thread.Continue(last) : await thread.SendAsync(message);
    }

    private static async Task<IResult> CollectAsync(ChatRequest request, AnswerRun run, OpenAIEncoder encoder)
    {
        ExchangeUpdate? last = null;
        using var limit = AnswerStream.CreateLimit(request.Http);
        await Waiting.ForAsync(Timeout.InfiniteTimeSpan, ReadAsync, limit.Token, request.Http.RequestAborted);
        return last switch
        {
            _ when run.View.Error is { Code: Problem.CapReached } reached => Refuse(request.Http, reached.ToProblem(), StatusCodes.Status429TooManyRequests),
            _ when run.View.Error is { } error => Refuse(request.Http, error.ToProblem(), StatusCodes.Status502BadGateway),
            ExchangeUpdate.Ended or ExchangeUpdate.Paused => GatewayJson.Answer(encoder.Complete(run.KnownSteps, last)),
            _ => throw new AgentNetException("stream-interrupted", "The node stops, or has lost its store. The answer continues on another one."),
        };

        async Task ReadAsync(CancellationToken stop)
        {
            await foreach (var update in run.ReadAsync(stop)) run.View.Apply(last = update);
        }
    }

    private static ChatMessage Read(JsonElement message, string id, ChatRequest request)
    {
        var read = new NewMessage(request);
        if (message.Text("content") is { } text) read.AddText(text);
        foreach (var part in message.Items("content"))
        {
            var type = part.Text("type") ?? "";
            var value = part.Field(type);
            if (type == "text") read.AddText(value.AsText());
            else if (type == "image_url") read.AddDataUrl(value.Field("url"), null, null);
            else if (type == "file") read.AddDataUrl(value.Field("file_data"), null, value.Text("filename"));
            else if (type == "input_audio") read.AddBase64(value.Field("data"), $"audio/{value.Text("format")?.Replace("mp3", "mpeg")}", null);
            else throw NewMessage.UnknownPart();
        }

        return read.Build(id);
    }
}
