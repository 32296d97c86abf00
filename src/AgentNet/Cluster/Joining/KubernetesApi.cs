using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using Akka.Discovery.KubernetesApi;

namespace AgentNet.Joining;

/// <summary>Lists pods, with the service account of this pod. It is a single request, so the large official client is not loaded.</summary>
internal sealed class KubernetesApi(KubernetesDiscoverySettings settings) : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(8);

    private readonly Lazy<HttpClient> _http = new(() => Connect(settings), LazyThreadSafetyMode.PublicationOnly);

    /// <exception cref="HttpRequestException">The message says what is wrong and what to do. The status code is null if there was no answer.</exception>
    public async Task<JsonArray> ListPodsAsync(string query)
    {
        try
        {
            var http = _http.Value;
            using var request = new HttpRequestMessage(HttpMethod.Get, $"/api/v1/{FindScope()}pods?{query}");

            // Kubernetes replaces the token before it expires.
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", (await File.ReadAllTextAsync(settings.ApiTokenPath)).Trim());
            using var response = await http.SendAsync(request);
            var body = await response.Content.ReadAsStringAsync();
            return response.IsSuccessStatusCode
                ? JsonNode.Parse(body)?["items"] as JsonArray ?? []
                : throw new HttpRequestException(Explain(response.StatusCode, body), null, response.StatusCode);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            throw new HttpRequestException($"The service account of this pod cannot be read: {missing.Message} Set automountServiceAccountToken: true.");
        }
        catch (Exception silence)
            when (silence is HttpRequestException { StatusCode: null, InnerException: not null } or OperationCanceledException or JsonException)
        {
            var reason = silence is OperationCanceledException ? silence.Message : silence.GetBaseException().Message;
            throw new HttpRequestException(
                $"The Kubernetes API at {_http.Value.BaseAddress} cannot be used: {reason.TrimEnd('.')}. Check that network policies let this pod reach it.");
        }
    }

    public void Dispose()
    {
        if (_http.IsValueCreated) _http.Value.Dispose();
    }

    private static HttpClient Connect(KubernetesDiscoverySettings settings)
    {
        var host = Environment.GetEnvironmentVariable(settings.ApiServiceHostEnvName);
        if (string.IsNullOrWhiteSpace(host) || !ushort.TryParse(Environment.GetEnvironmentVariable(settings.ApiServicePortEnvName), out var port))
        {
            throw new HttpRequestException(
                $"{settings.ApiServiceHostEnvName} or {settings.ApiServicePortEnvName} is not set, so this node does not run in Kubernetes. "
                + "Choose another AgentNet:Discovery.");
        }

        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(settings.ApiCaPath);
        return new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = new UriBuilder("https", host, port).Uri,
            Timeout = RequestTimeout,
        };
    }

    private static string Explain(HttpStatusCode status, string body)
    {
        var advice = status switch
        {
            HttpStatusCode.Forbidden => " Give its service account a Role and a RoleBinding to list pods, as k8s/overlays/production/rbac.yaml does.",
            HttpStatusCode.Unauthorized => " Its token is no longer valid. Check that its service account exists, and replace the pod.",
            _ => "",
        };
        return $"Kubernetes refuses to list pods for this node (HTTP {(int)status}): {ReadMessage(body).TrimEnd('.')}.{advice}";
    }

    private static string ReadMessage(string body)
    {
        try
        {
            return $"{(JsonNode.Parse(body) as JsonObject)?["message"] ?? "no reason given"}";
        }
        catch (JsonException)
        {
            // Proxies answer with pages of their own.
            return "no reason given";
        }
    }

    private string FindScope()
    {
        if (settings.AllNamespaces) return "";
        if (!string.IsNullOrWhiteSpace(settings.PodNamespace)) return $"namespaces/{settings.PodNamespace}/";
        return $"namespaces/{(File.Exists(settings.PodNamespacePath) ? File.ReadAllText(settings.PodNamespacePath).Trim() : "default")}/";
    }
}
