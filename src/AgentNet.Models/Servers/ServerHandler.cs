using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Metering;

namespace AgentNet.Models.Servers;

/// <summary>Corrects requests and answers, so that OpenAI's library works with servers that deviate from OpenAI's protocol.</summary>
internal sealed class ServerHandler(ServerDialect dialect, HttpMessageHandler network) : DelegatingHandler(network)
{
    // The field that this model reads may differ from that of its server: a proxy may forward requests to other servers.
    private string _outputLimit = dialect.OutputLimit;
    private bool _refusesStreamOptions;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Content is null || !request.RequestUri!.AbsolutePath.EndsWith("/chat/completions", StringComparison.Ordinal))
        {
            if (request.Content is { } content && RequestFiles.AreInUse)
                request.Content = new ContentWithFiles(await content.ReadAsByteArrayAsync(cancellationToken), content.Headers.ContentType);
            var answer = await base.SendAsync(request, cancellationToken);
            if (answer.IsSuccessStatusCode && !dialect.IsOriginal && request.RequestUri!.AbsolutePath.EndsWith("/responses", StringComparison.Ordinal))
                answer.Content = await ResponsesRepair.RepairAsync(answer.Content, cancellationToken);
            return answer;
        }

        var question = JsonNode.Parse(await request.Content.ReadAsStreamAsync(cancellationToken))!.AsObject();
        RequestFit.Apply(question, dialect);
        RequestFit.SetLimit(question, _outputLimit);
        if (_refusesStreamOptions) question.Remove("stream_options");
        var response = await SendAsync(request, question, cancellationToken);
        for (var corrections = 0; corrections < 3 && await CorrectAsync(question, response, cancellationToken); corrections++)
        {
            response.Dispose();
            response = await SendAsync(request, question, cancellationToken);
        }

        if (response.IsSuccessStatusCode && !dialect.IsOriginal)
            response.Content = await RepairAsync(response.Content, isStreamed: question["stream"]?.GetValueKind() == JsonValueKind.True, cancellationToken);
        return response;
    }

    private Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, JsonObject question, CancellationToken cancellationToken)
    {
        request.Content = new ContentWithFiles(JsonSerializer.SerializeToUtf8Bytes(question), new MediaTypeHeaderValue("application/json", "utf-8"));
        return base.SendAsync(request, cancellationToken);
    }

    /// <summary>If the server has refused the limit of the answer or our request for its usage, corrects the request and returns true.</summary>
    private async Task<bool> CorrectAsync(JsonObject question, HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.StatusCode is not (HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity)) return false;

        await response.Content.LoadIntoBufferAsync(cancellationToken);
        var refusal = Refusal.Of((int)response.StatusCode, Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken)));
        if (refusal.Mentions("stream_options") && question.Remove("stream_options")) return _refusesStreamOptions = true;
        if (RequestFit.CorrectLimit(question, _outputLimit, refusal) is not { } field) return false;

        _outputLimit = field;
        return true;
    }

    private static async Task<HttpContent> RepairAsync(HttpContent content, bool isStreamed, CancellationToken cancellationToken)
    {
        if (isStreamed && content.Headers.ContentType?.MediaType != "application/json")
            return new StreamContent(new RepairedStream(await content.ReadAsStreamAsync(cancellationToken))) { Headers = { ContentType = new MediaTypeHeaderValue("text/event-stream") } };

        var answer = await JsonNode.ParseAsync(await content.ReadAsStreamAsync(cancellationToken), cancellationToken: cancellationToken) as JsonObject ?? throw new JsonException("The answer is not a JSON object.");
        var repair = new AnswerRepair();
        return isStreamed
            ? new StringContent($"data: {repair.RepairPart(answer).ToJsonString()}\n\ndata: {repair.End(isDone: true)!.ToJsonString()}\n\ndata: [DONE]\n\n", Encoding.UTF8, "text/event-stream")
            : new StringContent(repair.RepairWhole(answer).ToJsonString(), Encoding.UTF8, "application/json");
    }
}
