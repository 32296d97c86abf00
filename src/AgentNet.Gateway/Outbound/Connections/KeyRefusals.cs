using System.Net;
using AgentNet.Gateway.Connections;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>Turns a 401 into an exception that the clients of MCP and A2A neither retry nor take for a sign of another protocol.</summary>
internal sealed class KeyRefusals(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <summary>Returns what to tell the operator if a server has refused the key, and null for any other failure.</summary>
    public static string? Describe(Exception? failure, string connection) => failure switch
    {
        null => null,
        KeyRefusedException { Advice: { } advice } => advice,
        KeyRefusedException or HttpRequestException { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden } =>
            $"'{connection}' refuses access (HTTP {(int?)(failure as HttpRequestException)?.StatusCode ?? 401}): its key is missing, wrong or expired. "
            + $"Set {ConnectionOptions.Section}:{connection}:Key, and restart the nodes. If users sign in there by OAuth, set As=person.",
        _ => Describe(failure.InnerException, connection),
    };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A GET only probes for an agent card or a stream, which a server may refuse whatever the key.
        var response = await base.SendAsync(request, cancellationToken);
        if (response.StatusCode != HttpStatusCode.Unauthorized || request.Method == HttpMethod.Get) return response;

        response.Dispose();
        throw new KeyRefusedException();
    }

    /// <param name="advice">Replaces the advice to set a key.</param>
    internal sealed class KeyRefusedException(string? advice = null) : Exception("The server answered with HTTP 401.")
    {
        public string? Advice => advice;
    }
}
