namespace AgentNet.Gateway.Http;

/// <summary>The header Idempotency-Key, with which a client can safely repeat a request.</summary>
internal static class IdempotencyKey
{
    public static ApiParameter Header { get; } = ApiParameter.Header(
        "Idempotency-Key",
        "The id of the task, batch, run, signal or durable message, if the request names none. A repeated request with the same key is done only once.");

    /// <summary>Returns the key, or "" if there is none. The draft of the header requires quotes, as for strings of RFC 9651, but many clients omit them: both are the same key.</summary>
    public static string Of(HttpRequest request) => Read(request.Headers[Header.Name].ToString().Trim());

    internal static string Read(string header)
    {
        if (!header.StartsWith('"')) return header;

        var key = new System.Text.StringBuilder();
        for (var index = 1; index < header.Length && header[index] != '"'; index++)
            key.Append(header[index] == '\\' && index + 1 < header.Length ? header[++index] : header[index]);
        return key.ToString();
    }
}
