using System.Diagnostics;
using AgentNet.Durable.Replay;

namespace AgentNet.Node.Updates;

/// <summary>Stops the effects that code has outside of its steps, as far as the library can see them: messages, shared state and HTTP.</summary>
internal sealed class Refusals : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public const string Code = "check-refused";

    private static readonly Lazy<IDisposable> Watching = new(() => DiagnosticListener.AllListeners.Subscribe(new Refusals()));

    /// <summary>From now on, every HttpClient sends only GET and HEAD for the code of a dry run. Requests to models are among the others.</summary>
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
        if (request?.Method.Method is not ("GET" or "HEAD")) throw Refuse($"sends a {request?.Method} request to {request?.RequestUri?.Host}");
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static AgentNetException Refuse(string deed)
    {
        DryRun.Running?.NoteRefusal(Explain(deed));
        return new AgentNetException(Code, Explain(deed));
    }
}
