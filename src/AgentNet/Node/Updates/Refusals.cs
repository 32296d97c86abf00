using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Durable.Replay;

namespace AgentNet.Node.Updates;

/// <summary>Stops the effects that code has outside of its steps, as far as the library can see them: messages, shared state and HTTP.</summary>
internal sealed class Refusals : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public const string Code = "check-refused";

    private static readonly Lazy<IDisposable> Watching = new(() => DiagnosticListener.AllListeners.Subscribe(new Refusals()));

    /// <summary>From now on, every HttpClient only reads for the code of a dry run. Requests to models are refused.</summary>
    public static void WatchHttp() => _ = Watching.Value;

    public static void RefuseMessage(object message, Action<object> answer) => answer(new Status.Failure(Refuse("sends a message")));

    public static void RefuseState(object message, Action<object> answer) => answer(new Status.Failure(Refuse("uses shared state")));

    public static string Explain(string deed) => $"The code {deed} outside of a step, which a check does not allow.";

    public void OnNext(DiagnosticListener listener)
    {
        if (listener.Name == "HttpHandlerDiagnosticListener") listener.Subscribe(this, _ => DryRun.Running is not null);
    }

    public void OnNext(KeyValuePair<string, object?> happened)
    {
        if (DryRun.Running is null || happened.Key is not ("System.Net.Http.HttpRequestOut.Start" or "System.Net.Http.Request")) return;

        // The type of the event is not public.
        var request = happened.Value?.GetType().GetProperty("Request")?.GetValue(happened.Value) as HttpRequestMessage;
        if (request?.Method.Method is not ("GET" or "HEAD") && !IsMcpRead(request))
            throw Refuse($"sends a {request?.Method} request to {request?.RequestUri?.Host}");
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    /// <summary>MCP sends everything by POST. Its handshake and its lists change nothing but a session, which ends with DELETE.</summary>
    private static bool IsMcpRead(HttpRequestMessage? request)
    {
        if (request?.Method == HttpMethod.Delete) return request.Headers.Contains("Mcp-Session-Id");
        if (request is not { Method.Method: "POST", Content: { Headers.ContentType.MediaType: "application/json" } content }) return false;

        return AgentJson.TryParse(content.ReadAsStringAsync().GetAwaiter().GetResult()) is JsonObject call && $"{call["jsonrpc"]}" == "2.0"
            && $"{call["method"]}" is "initialize" or "notifications/initialized" or "server/discover" or "ping"
                or "tools/list" or "prompts/list" or "prompts/get" or "resources/list" or "resources/templates/list" or "resources/read";
    }

    private static AgentNetException Refuse(string deed)
    {
        DryRun.Running?.NoteRefusal(Explain(deed));
        return new AgentNetException(Code, Explain(deed));
    }
}
