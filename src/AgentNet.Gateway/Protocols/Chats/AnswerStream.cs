using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using AgentNet.Common;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Sends a run as server-sent events. Closing the connection does not stop the answer.</summary>
internal sealed class AnswerStream(AnswerRun run, IAnswerEncoder encoder) : IResult
{
    private bool _isComplete;

    /// <summary>Returns a source that is cancelled when the client must read the rest of its answer at another node.</summary>
    public static CancellationTokenSource CreateLimit(HttpContext http) => CancellationTokenSource.CreateLinkedTokenSource(
        http.RequestServices.GetRequiredService<NodeDrain>().End, http.RequestServices.GetRequiredService<NodeFitness>().StoreLost);

    public async Task ExecuteAsync(HttpContext http)
    {
        var log = http.RequestServices.GetRequiredService<ILogger<AnswerStream>>();
        using var limit = CreateLimit(http);
        await EventStream.Answer(http, stop => ReadAsync(log, stop), limit.Token).ExecuteAsync(http);

        // After a clean end of the stream, clients would take half an answer for the whole.
        if (!_isComplete) http.Abort();
    }

    private static SseItem<string> Format(object encoded) => new(encoded as string ?? JsonSerializer.Serialize(encoded, GatewayJson.Options));

    private async IAsyncEnumerable<SseItem<string>> ReadAsync(ILogger log, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var events = run.EncodeAsync(encoder, stop).GetAsyncEnumerator(stop);
        Problem? problem = null;
        while (await ReadNextAsync() is { } next) yield return next;

        foreach (var last in problem is null ? [] : encoder.Fail(problem)) yield return Format(last);
        _isComplete = true;

        async Task<SseItem<string>?> ReadNextAsync()
        {
            try
            {
                return await events.MoveNextAsync() ? Format(events.Current) : null;
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                log.LogWarning(failure, "The stream of exchange {Exchange} has ended early. Its client can resume it.", run.View.Id);
                problem = new Problem("stream-interrupted", "The connection to the answer was lost. Reload the chat to see the rest.");
                return null;
            }
        }
    }
}
