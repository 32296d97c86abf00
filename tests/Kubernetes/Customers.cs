using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace KubernetesTests;

/// <summary>Orders and chats through the Ingress, at a fixed rate. No request is repeated, and the user signs in only once.</summary>
internal sealed class Customers : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        // The Ingress's cookie for affinity would hide that another pod cannot read the login.
        UseCookies = false,
        AllowAutoRedirect = false,
        SslOptions =
        {
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(Machine.Authority) },
            },
        },
    })
    { BaseAddress = new Uri("https://shop.example.com") };

    private string _apiKey = "";
    private int _count;

    public enum Outcome
    {
        Served,
        Refused,
        Cut,
        SignedOut,
        Lost,
    }

    /// <summary>Returns false while the Ingress has no route.</summary>
    public async Task<bool> TrySignInAsync(string apiKey)
    {
        try
        {
            using var login = (await _http.GetAsync("/login")).EnsureSuccessStatusCode();
            _http.DefaultRequestHeaders.Add("Cookie", login.Headers.GetValues("Set-Cookie").Single(cookie => cookie.StartsWith(".AspNetCore")).Split(';')[0]);
            _apiKey = apiKey;
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    /// <summary>Sends requests while something happens, and returns what became of each.</summary>
    public async Task<ILookup<Outcome, string>> DuringAsync(Func<Task> happen)
    {
        var requests = new ConcurrentQueue<Task<(Outcome Outcome, string Detail)>>();
        await using (new Timer(_ => Send(), null, TimeSpan.Zero, Interval)) await happen();
        return (await Task.WhenAll(requests)).ToLookup(request => request.Outcome, request => request.Detail);

        void Send()
        {
            requests.Enqueue(OrderAsync());
            requests.Enqueue(ChatAsync());
        }
    }

    public async Task<(Outcome, string)> OrderAsync()
    {
        var id = $"order-{Interlocked.Increment(ref _count)}";
        var (status, text) = await SendAsync("/v1/tasks", new { id, capability = "order", input = id });
        return (int)status is >= 200 and < 300 ? await FollowAsync($"/v1/tasks/{id}") : (Outcome.Refused, $"{id}: {status} {text}");
    }

    public void Dispose() => _http.Dispose();

    private async Task<(Outcome, string)> ChatAsync()
    {
        var id = $"chat-{Interlocked.Increment(ref _count)}";
        var message = new { id = "1", role = "user", parts = new[] { new { type = "text", text = "Hello" } } };
        var (status, text) = await SendAsync("/chat/ai-sdk", new { id, messages = new[] { message } });
        if (status is HttpStatusCode.Unauthorized or HttpStatusCode.Found) return (Outcome.SignedOut, id);
        if (status != HttpStatusCode.OK) return (Outcome.Refused, $"{id}: {status} {text}");
        if (text.Contains(Shop.LastWord) && text.Contains("\"finish\"")) return (Outcome.Served, id);

        var stored = await FollowAsync($"/chat/threads/{id}");
        return stored is (Outcome.Served, _) ? (Outcome.Cut, $"{id}: {text[Math.Max(0, text.Length - 200)..]}") : stored;
    }

    private async Task<(Outcome, string)> FollowAsync(string path)
    {
        var text = "";
        for (var end = DateTime.UtcNow + Wait.DefaultLimit; !text.Contains("\"completed\""); (_, text) = await SendAsync(path))
        {
            if (DateTime.UtcNow > end) return (Outcome.Lost, $"{path}: {text}");
            await Task.Delay(2 * Interval);
        }

        return (Outcome.Served, path);
    }

    private async Task<(HttpStatusCode Status, string Text)> SendAsync(string path, object? body = null)
    {
        HttpStatusCode status = 0;
        try
        {
            using var limit = new CancellationTokenSource(Wait.DefaultLimit);
            using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, path);
            if (body is not null) request.Content = JsonContent.Create(body);
            if (path.StartsWith("/v1/")) request.Headers.Add("Authorization", $"Bearer {_apiKey}");
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            status = response.StatusCode;
            return (status, await response.Content.ReadAsStringAsync(limit.Token));
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
        {
            return (status, failure.Message);
        }
    }
}
