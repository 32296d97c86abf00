using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization;
using AgentNet.Gateway.Workers;
using AgentNet.Security;
using AgentNet.Workers;

namespace AgentNet.Gateway.Outbound.Uplink;

/// <summary>
/// Talks to the other network as any worker does: see docs/agents/workers.md. A refused request throws an <see cref="AgentNetException"/>. If the same request may
/// succeed later, it throws an <see cref="HttpRequestException"/>, whose message says what to do.
/// </summary>
internal sealed class UplinkClient : IDisposable
{
    private const int SecondsToWait = 10;
    private const int LargeBody = 1 << 20;

    // After an interruption, connections can be dead without an error, so each request has a limit. Large reports need more time.
    private const double SlowestBytesPerSecond = 20_000;
    private static readonly TimeSpan TimeToAnswer = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    // The other network may have a newer version.
    private static readonly JsonSerializerOptions Json = new(GatewayJson.Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip };

    private readonly UplinkOptions _options;
    private readonly HttpClient _http;
    private TaskCompletionSource _nextAnswer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public UplinkClient(UplinkOptions options)
        : this(options, new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = !options.Url!.IsLoopback,
            ConnectTimeout = TimeToAnswer,
            Expect100ContinueTimeout = TimeToAnswer,
            PooledConnectionLifetime = ConnectionLifetime,
            SslOptions = { CertificateChainPolicy = options.CertificateAuthority is { } file ? ReadAuthority(file) : null },
        })
    {
    }

    internal UplinkClient(UplinkOptions options, HttpMessageHandler connections)
    {
        (_options, _http) = (options, new HttpClient(connections) { Timeout = Timeout.InfiniteTimeSpan });
        if (options.Key is { } key) _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
    }

    public static FetchedTask Read(JsonElement task) => task.Deserialize<FetchedTask>(Json)!;

    public async Task IntroduceAsync(WorkerBody worker, CancellationToken cancellationToken)
    {
        var known = await SendAsync(HttpMethod.Post, "/v1/agents", Write(worker), TimeToAnswer, cancellationToken);
        if (known is not { ValueKind: JsonValueKind.Object } agent || !agent.TryGetProperty("id", out var id) || $"{id}" != worker.Id) throw NoNode();
    }

    public Task LeaveAsync(string id, CancellationToken cancellationToken) => SendAsync(HttpMethod.Delete, $"/v1/agents/{id}", null, TimeToAnswer, cancellationToken);

    /// <summary>Returns the next task, or null if there is none.</summary>
    /// <param name="mayWait">Whether to wait for a task for some seconds.</param>
    public Task<JsonElement?> FetchAsync(string id, bool mayWait, CancellationToken cancellationToken)
    {
        var wait = mayWait ? SecondsToWait : 0;
        return SendAsync(HttpMethod.Get, $"/v1/work?agent={id}&wait={wait}", null, TimeToAnswer + TimeSpan.FromSeconds(wait), cancellationToken);
    }

    /// <summary>Sends a report on a task, and repeats it until the other network has accepted or refused it.</summary>
    public async Task ReportAsync(string token, string verb, object report, CancellationToken cancellationToken)
    {
        var body = report as RawJson ?? Write(report);
        var time = TimeToAnswer + TimeSpan.FromSeconds(body.Utf8.Length / SlowestBytesPerSecond);
        while (true)
        {
            try
            {
                await SendAsync(HttpMethod.Post, $"/v1/work/{Uri.EscapeDataString(token)}/{verb}", body, time, cancellationToken);
                return;
            }
            catch (HttpRequestException)
            {
                // There can be many reports, so they wait until a request for tasks shows that the other network is back.
                var next = _nextAnswer.Task;
                await Task.Delay(TryAgainAfter, cancellationToken);
                await Task.WhenAny(next, Task.Delay(LongestPause, cancellationToken));
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private static X509ChainPolicy ReadAuthority(string file)
    {
        try
        {
            return Authority.Read(file);
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new AgentNetException("invalid-setting", $"'AgentNet:Uplink:CertificateAuthority' cannot be read: {wrong.Message}", wrong);
        }
    }

    private static RawJson Write(object body) => new(JsonSerializer.SerializeToUtf8Bytes(body, GatewayJson.Options));

    /// <summary>Returns the answer, or null if it is empty.</summary>
    private async Task<JsonElement?> SendAsync(HttpMethod method, string path, RawJson? body, TimeSpan time, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        try
        {
            using var request = new HttpRequestMessage(method, $"{_options.Url!.AbsoluteUri.TrimEnd('/')}{path}");
            if (body is not null) request.Content = new ReadOnlyMemoryContent(body.Utf8) { Headers = { ContentType = new("application/json") } };

            // Lets the node refuse a large body before it is sent. Otherwise it would close the connection in the middle, and the report would be repeated.
            request.Headers.ExpectContinue = body?.Utf8.Length > LargeBody;
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            if (response.StatusCode == HttpStatusCode.RequestEntityTooLarge) throw new AgentNetException("payload-too-large", $"{_options.Url} does not accept {body?.Utf8.Length} bytes. Pass a reference to the data instead.");

            var content = await ReadAsync(response, limit);
            if (!response.IsSuccessStatusCode) throw Explain(response, content);

            Interlocked.Exchange(ref _nextAnswer, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            return content;
        }
        catch (JsonException)
        {
            throw NoNode();
        }
        catch (HttpRequestException insecure) when (insecure.InnerException is AuthenticationException reason)
        {
            throw new HttpRequestException($"There is no secure connection to {_options.Url} ({reason.GetBaseException().Message.TrimEnd('.')}). If its certificate is not trusted, name the authority in AgentNet:Uplink:CertificateAuthority.", insecure);
        }
        catch (Exception lost) when (lost is IOException or SocketException or HttpRequestException { InnerException: not null })
        {
            throw new HttpRequestException($"{_options.Url} does not answer ({lost.GetBaseException().Message.TrimEnd('.')}).", lost);
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException($"{_options.Url} does not answer (no response within {time.TotalSeconds:0} s).", late);
        }
    }

    /// <summary>Reads an answer of any size, as long as more of it arrives.</summary>
    private static async Task<JsonElement?> ReadAsync(HttpResponseMessage response, CancellationTokenSource limit)
    {
        await using var content = await response.Content.ReadAsStreamAsync(limit.Token);
        using var all = new MemoryStream();
        var buffer = new byte[81_920];
        while (await content.ReadAsync(buffer, limit.Token) is > 0 and var count)
        {
            all.Write(buffer, 0, count);
            limit.CancelAfter(TimeToAnswer);
        }

        return all.Length == 0 ? null : JsonElement.Parse(all.GetBuffer().AsSpan(0, (int)all.Length));
    }

    private Exception Explain(HttpResponseMessage response, JsonElement? content)
    {
        var status = response.StatusCode;
        if (status == HttpStatusCode.Unauthorized)
            return new HttpRequestException($"{_options.Url} {(_options.Key is null ? "requires a key. Set AgentNet:Uplink:Key" : "does not accept the key in AgentNet:Uplink:Key. Correct it")}.", null, status);
        if (content is not { ValueKind: JsonValueKind.Object } problem || !problem.TryGetProperty("code", out var code) || !problem.TryGetProperty("detail", out var detail)) return NoNode();

        // A key or its permissions may be corrected meanwhile.
        return status is >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError and not (HttpStatusCode.Forbidden or HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests)
            ? new AgentNetException($"{code}", $"{detail}")
            : new HttpRequestException($"{_options.Url} refuses this: {detail}", null, status);
    }

    /// <summary>A proxy may answer for nodes that are away, so a later request may succeed.</summary>
    private HttpRequestException NoNode() => new($"{_options.Url} is not the address of a node. Correct AgentNet:Uplink:Url.");
}
