using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Encodings.Web;
using AgentNet.Gateway.Connections;
using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>Sends the requests of one session with a person's token. After a 401 it repeats only that request, since the tool may be running already.</summary>
internal sealed class BearerHandler(HttpMessageHandler inner, AccessTokenFinder tokens, AccessTokenRequest account, string first) : DelegatingHandler(inner)
{
    // The last one is current.
    private ImmutableList<string> _used = [first];

    /// <summary>Why the session has failed. The MCP client may wrap or replace the exception.</summary>
    public Exception? Refusal { get; private set; }

    /// <summary>Removes the tokens from a text of the server, which will be stored and shown to a model. JSON may have escaped them.</summary>
    public string Hide(string text) => _used
        .SelectMany(token => (string[])[token, JavaScriptEncoder.Default.Encode(token)])
        .Aggregate(text, (rest, token) => rest.Replace(token, "(hidden)", StringComparison.Ordinal));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (var isRepeated = false; ; isRepeated = true)
        {
            if (Refusal is not null) throw Refusal;

            var token = _used[^1];
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
            var response = await base.SendAsync(request, cancellationToken);

            // Other methods only open a stream or end the session.
            if (request.Method != HttpMethod.Post || response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)) return response;

            var status = response.StatusCode;
            response.Dispose();
            if (status == HttpStatusCode.Forbidden)
                Refusal = new PermanentTaskException("tool-failed", $"'{account.Connection}' does not allow this for the person's account (HTTP 403).");
            else if (isRepeated)
                Refusal = new PermanentTaskException("connection-failed", $"'{account.Connection}' also refuses a new token. Check its Scopes and Resource.");
            else if (await tokens.FindAsync(account with { Rejected = token }, cancellationToken) is { } next)
                _used = _used.Add(next);
            else
                Refusal = new ConsentNeededException(account);
        }
    }
}
