using System.Diagnostics;
using System.Net;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace AgentNet.Client;

/// <summary>Sends requests to a node. When it dies, freezes or cannot work, they are sent to the next one.</summary>
internal sealed class NodeConnection(HttpClient http, AgentNetHttpClientOptions options, NodeDirectory nodes, ILogger? logger = null)
{
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    // As long as no node has answered, the address is probably wrong or no node was started, so requests are not repeated.
    private bool _hasAnswered;

    /// <summary>The node that answered last.</summary>
    public Uri? Node { get; private set; }

    /// <summary>Returns the response of a node, whatever its status is.</summary>
    public async Task<HttpResponseMessage> SendAsync(NodeRequest request, CancellationToken cancellationToken)
    {
        var (tried, failure, clock, pause) = (new List<Uri>(), (Exception?)null, Stopwatch.StartNew(), MinPause);
        while (true)
        {
            if (FindNode(tried) is not { } node)
            {
                if (!_hasAnswered || clock.Elapsed >= options.RetryFor) throw NoNode(failure);

                tried.Clear();
                await Task.Delay(pause, cancellationToken);
                pause = TimeSpan.FromTicks(Math.Min(2 * pause.Ticks, MaxPause.Ticks));
                continue;
            }

            try
            {
                using var message = request.ToMessage(node, options.ApiKey);
                var response = await SendWhileAliveAsync(node, message, request.IsStream, cancellationToken);
                (Node, _hasAnswered) = (node, true);
                if (response.StatusCode == HttpStatusCode.TooManyRequests && !IsFinal(response))
                {
                    using (response) await Task.Delay(response.Headers.RetryAfter?.Delta ?? MinPause, cancellationToken);
                }
                else if (request.MayRepeat && CannotWork(response) && clock.Elapsed < options.RetryFor)
                {
                    using (response) tried.Add(node);
                }
                else
                {
                    return response;
                }
            }
            catch (HttpRequestException insecure) when (insecure is { HttpRequestError: HttpRequestError.SecureConnectionError, InnerException: AuthenticationException })
            {
                throw new AgentNetHttpException("certificate-untrusted",
                    $"There is no secure connection to {node}: {insecure.InnerException.Message} If its certificate is not trusted, {nodes.ExplainTrust}", cause: insecure);
            }
            catch (HttpRequestException lost) when (request.MayRepeat || lost.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)
            {
                logger?.LogWarning("{Node} does not answer: {Reason}", node, lost.GetBaseException().Message);
                (failure, Node) = (lost, null);
                tried.Add(node);
            }
            catch (HttpRequestException lost)
            {
                throw new AgentNetHttpException("no-answer", $"{node} did not answer, and may or may not have carried out the request ({lost.Message}). Check that before you repeat it.", cause: lost);
            }
        }
    }

    /// <summary>Reads the response, or throws if the node has refused the request.</summary>
    public async Task<T?> ReadAsync<T>(NodeRequest request, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        using var response = await SendAcceptedAsync(request, cancellationToken);
        if (response.StatusCode == HttpStatusCode.NoContent) return default;

        try
        {
            return JsonSerializer.Deserialize(await response.Content.ReadAsByteArrayAsync(cancellationToken), type);
        }
        catch (JsonException)
        {
            throw OtherServer(response);
        }
    }

    public async Task<HttpResponseMessage> SendAcceptedAsync(NodeRequest request, CancellationToken cancellationToken)
    {
        var response = await SendAsync(request, cancellationToken);
        await ThrowIfRefusedAsync(response, cancellationToken);
        return response;
    }

    public async Task ThrowIfRefusedAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.IsSuccessStatusCode) return;

        using (response) throw await ReadRefusalAsync(response, cancellationToken);
    }

    public AgentNetHttpException OtherServer(HttpResponseMessage response) => new(
        "no-node", $"{response.RequestMessage!.RequestUri} answered with status {(int)response.StatusCode}, but it is not a node. {nodes.ExplainOtherServer}", response.StatusCode);

    /// <summary>
    /// Returns events as they happen, until the call is cancelled. When the node stops or dies, they continue at another one: after the last event,
    /// or with the current state if events have no ids.
    /// </summary>
    /// <param name="begin">Called once the stream is open, so that no event is missed. Its result is returned first.</param>
    public async IAsyncEnumerable<SseItem<T>> FollowAsync<T>(
        NodeRequest request, JsonTypeInfo<T> type, Func<Task<T?>>? begin, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var headers = new Dictionary<string, string?>(request.Headers);
        while (true)
        {
            using var response = await SendAcceptedAsync(request with { IsStream = true, Headers = headers }, cancellationToken);
            if (begin is not null && !headers.ContainsKey("Last-Event-ID") && await begin() is { } first) yield return new SseItem<T>(first);

            await using var content = new WatchedStream(await response.Content.ReadAsStreamAsync(cancellationToken), options.LongestSilence);
            await foreach (var happened in ReadEventsAsync(content, type, cancellationToken))
            {
                yield return happened;
                if (happened.EventId is { } id) headers["Last-Event-ID"] = id;
            }

            await LeaveNodeAsync(cancellationToken);
        }
    }

    /// <summary>Returns the events of one response, which end when the node stops or dies.</summary>
    public static async IAsyncEnumerable<SseItem<T>> ReadEventsAsync<T>(Stream content, JsonTypeInfo<T> type, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var events = SseParser.Create(content, (_, json) => JsonSerializer.Deserialize(json, type)!).EnumerateAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await HasNextAsync()) yield return events.Current;

        async Task<bool> HasNextAsync()
        {
            try
            {
                return await events.MoveNextAsync();
            }
            catch (IOException)
            {
                return false;
            }
        }
    }

    /// <summary>Switches to the next node, after a stream has ended too early because its node stops or has died.</summary>
    public Task LeaveNodeAsync(CancellationToken cancellationToken)
    {
        Node = nodes.Find().SkipWhile(node => node != Node).Skip(1).FirstOrDefault();
        return Task.Delay(MinPause, cancellationToken);
    }

    private static bool CannotWork(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout;

    // A node says when to repeat a request, unless only the end of other tasks would help. A proxy may not say it. A cap can refuse for hours, so only
    // the second of the node's limit of requests is waited for.
    private static bool IsFinal(HttpResponseMessage response) =>
        response.Headers.RetryAfter?.Delta is not { TotalSeconds: <= 1 } && response.Content.Headers.ContentType?.MediaType == "application/problem+json";

    private Uri? FindNode(List<Uri> tried) => Node is { } last && !tried.Contains(last) ? last : nodes.Find().Except(tried).FirstOrDefault();

    private AgentNetHttpException NoNode(Exception? failure) => new("no-node", nodes.ExplainSilence(failure?.GetBaseException().Message), cause: failure) { IsTransient = true };

    private async Task<AgentNetHttpException> ReadRefusalAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        Refusal? refusal = null;
        try
        {
            refusal = JsonSerializer.Deserialize(await response.Content.ReadAsByteArrayAsync(cancellationToken), ApiJson.Default.Refusal);
        }
        catch (JsonException)
        {
            // The response does not come from a node.
        }

        if (refusal is not { Code: { } code, Detail: { } detail }) return OtherServer(response);

        // The client knows where its key is set, but only the node knows what a token lacks.
        var isAboutKey = code == "sign-in-required" && !detail.StartsWith("The token", StringComparison.Ordinal);
        return new AgentNetHttpException(code, isAboutKey ? nodes.ExplainSignIn : detail, response.StatusCode);
    }

    /// <summary>Waits for the answer as long as the node is alive, and gives up on a frozen node.</summary>
    private async Task<HttpResponseMessage> SendWhileAliveAsync(Uri node, HttpRequestMessage message, bool isStream, CancellationToken cancellationToken)
    {
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var answer = http.SendAsync(message, isStream ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead, giveUp.Token);
        while (true)
        {
            try
            {
                return await answer.WaitAsync(options.HealthCheckAfter, cancellationToken);
            }
            catch (TimeoutException) when (!answer.IsCompleted)
            {
                if (await IsAliveAsync(node, cancellationToken)) continue;

                await giveUp.CancelAsync();
                throw new HttpRequestException("The node runs, but does not respond.");
            }
            catch (OperationCanceledException tooLate) when (!cancellationToken.IsCancellationRequested)
            {
                throw new HttpRequestException(tooLate.GetBaseException().Message, tooLate);
            }
            catch (SocketException closed)
            {
                // HttpClient lets this one through if the node dies just after it has accepted the connection.
                throw new HttpRequestException(HttpRequestError.ConnectionError, closed.Message, closed);
            }
        }
    }

    private async Task<bool> IsAliveAsync(Uri node, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.HealthCheckAfter);
        try
        {
            using var message = new NodeRequest(HttpMethod.Get, "/health/live").ToMessage(node, apiKey: null);
            using var response = await http.SendAsync(message, limit.Token);
            return true;
        }
        catch (Exception lost) when (lost is HttpRequestException or SocketException)
        {
            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
