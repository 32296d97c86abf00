using AgentNet.Exchanges;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Chats;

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
        if (body.Items("messages") is not [.., var last] || last.Text("role") != "user") throw NewMessage.Missing();

        PageContext.ReportTools(request, body);
        var isStreamed = body.Flag("stream") == true;
        var key = request.Header("X-Message-Id") ?? (IdempotencyKey.Of(request.Http.Request) is { Length: > 0 } header ? header : null);
        var message = Read(last, NewMessage.CheckId(key ?? Guid.NewGuid().ToString("N")), request);

        // Open WebUI also asks the model for titles, tags and follow-ups. Its default prompts for these begin alike.
        var isAside = request.Header("X-OpenWebUI-Task") is not null || (!isStreamed && message.Text.StartsWith("### Task:", StringComparison.Ordinal));
        var run = isAside
            ? await ChatThread.SendAsideAsync(request, message)
            : await SendAsync(request, body, message, hasId: key is not null);

        var includesUsage = body.Field("stream_options").Flag("include_usage") == true;
        var encoder = new OpenAIEncoder(run.View, request.Agent, request.Get<TimeProvider>().GetUtcNow(), includesUsage);
        return isStreamed ? new AnswerStream(run, encoder) : await CollectAsync(request, run, encoder);
    }

    private static async Task<AnswerRun> SendAsync(ChatRequest request, JsonElement body, ChatMessage message, bool hasId)
    {
        var thread = await OpenAIThreads.FindAsync(request, body, message.MessageId!);
        request.Http.Response.Headers["X-Thread-Id"] = thread.Id;
        if (hasId && await thread.FindRepeatedAsync(message.MessageId, message.Text) is { } known) return thread.Follow(known);

        if (message.Contents.Any(content => content is not TextContent) || await thread.ReadAsync(limit: 1) is not [var last])
            return await thread.SendAsync(message);

        // A client without ids repeats its request when the connection is lost.
        if (!hasId && last.State == ExchangeState.Running && ChatThread.TextOf(last) == message.Text) return thread.Follow(last);

        // Only the message right after a question answers it: a later "yes" may mean something else.
        if ((await thread.ShowAsync(last)).Questions is not [var question, ..]) return await thread.SendAsync(message);

        var answer = question.Choices is [_, ..] choices ? choices.FirstOrDefault(choice => IsChosen(choice, message.Text)) : message.Text;
        if (answer is null) return await thread.SendAsync(message);

        return HasSeen(request, body, question) ? await thread.AnswerAsync([(question.Id, answer)]) : thread.Continue(last);
    }

    /// <summary>A repeated or regenerated "yes" must not approve the next call. Its client gets the new question instead.</summary>
    private static bool HasSeen(ChatRequest request, JsonElement body, QuestionView question) =>
        request.Header("X-Stainless-Retry-Count") is null or "0"
        && (body.Items("messages") is not [.., var asked, _] || asked.Text("role") != "assistant"
            || asked.AllText().Contains(question.Text.Trim(), StringComparison.Ordinal));

    private static bool IsChosen(string choice, string text) =>
        choice.Equals(text.Trim(), StringComparison.OrdinalIgnoreCase) || choice.Equals(text.Trim().TrimEnd('.', '!'), StringComparison.OrdinalIgnoreCase);

    private static async Task<IResult> CollectAsync(ChatRequest request, AnswerRun run, OpenAIEncoder encoder)
    {
        ExchangeUpdate? last = null;
        await Waiting.ForAsync(request.Http, Timeout.InfiniteTimeSpan, async stop =>
        {
            await foreach (var update in run.ReadAsync(stop)) run.View.Apply(last = update);
        });
        return last switch
        {
            ExchangeUpdate.Ended { Problem: { Code: Problem.CapReached } reached } => Refuse(request.Http, reached, StatusCodes.Status429TooManyRequests),
            ExchangeUpdate.Ended { State: ExchangeState.Failed } failed => Refuse(request.Http, AnswerRun.ProblemOf(failed), StatusCodes.Status502BadGateway),
            ExchangeUpdate.Ended or ExchangeUpdate.Paused => GatewayJson.Answer(encoder.Complete(run.KnownSteps, last)),
            _ => throw new AgentNetException("stream-interrupted", "The node stops. The answer continues on another one."),
        };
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
