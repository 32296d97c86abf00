using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Encodings.Web;
using AgentNet.Gateway.Connections;
using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>Sends the requests of one session with a person's token. It repeats only a refused request, since the tool may be running already.</summary>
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

            var (status, challenge) = (response.StatusCode, BearerChallenge.Of(response));
            response.Dispose();
            try
            {
                _used = _used.Add(challenge.LacksScope
                    ? await FindWiderTokenAsync(token, challenge.Scopes, isRepeated, cancellationToken)
                    : await FindNewTokenAsync(token, status, isRepeated, cancellationToken));
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                Refusal = failure;
            }
        }
    }

    private async Task<string> FindNewTokenAsync(string rejected, HttpStatusCode status, bool isRepeated, CancellationToken cancellationToken)
    {
        if (status == HttpStatusCode.Forbidden) throw Forbidden();
        if (isRepeated)
            throw new PermanentTaskException("connection-failed", $"'{account.Connection}' also refuses a new token. Check its Scopes and Resource.");

        return await tokens.FindAsync(account with { Rejected = rejected }, cancellationToken) ?? throw new ConsentNeededException(account);
    }

    /// <summary>The person may have consented since this session began. Otherwise they are asked, and their token stays, since it serves other tools.</summary>
    private async Task<string> FindWiderTokenAsync(string token, string[] scopes, bool isRepeated, CancellationToken cancellationToken)
    {
        if (!isRepeated && await tokens.FindOtherAsync(account, token, cancellationToken) is { } other) return other;
        if (tokens.FindLink(account) is null) throw Forbidden();

        throw new ConsentNeededException(account) { Scopes = scopes };
    }

    private PermanentTaskException Forbidden() => new("tool-failed", $"'{account.Connection}' does not allow this for the person's account (HTTP 403).");
}
