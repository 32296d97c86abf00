using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Durable.Scheduling;
using AgentNet.Testing.Crashes;
using AgentNet.Testing.Runtime;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing;

/// <summary>A language model that gives the answers of a script, one for each request.</summary>
public sealed class ScriptedModel : IChatClient
{
    private readonly ConcurrentQueue<AIContent> _script = [];
    private readonly ConcurrentQueue<IReadOnlyList<ChatMessage>> _requests = [];
    private int _calls;

    /// <summary>The messages of each request so far, oldest first.</summary>
    public IReadOnlyList<IReadOnlyList<ChatMessage>> Requests => [.. _requests];

    /// <summary>Adds a text to the script.</summary>
    public ScriptedModel Reply(string text)
    {
        _script.Enqueue(new TextContent(text));
        return this;
    }

    /// <summary>Adds the call of a tool to the script.</summary>
    /// <param name="arguments">An object with a property for each argument.</param>
    public ScriptedModel CallTool(string name, object? arguments = null)
    {
        var fields = JsonSerializer.SerializeToElement(arguments ?? new { }, AgentJson.Options);
        if (fields.ValueKind != JsonValueKind.Object)
            throw new ArgumentException("Write the arguments as an object, such as new { input = 17 }.", nameof(arguments));

        var values = fields.EnumerateObject().ToDictionary(argument => argument.Name, argument => (object?)argument.Value);
        _script.Enqueue(new FunctionCallContent($"call-{Interlocked.Increment(ref _calls)}", name, values));
        return this;
    }

    Task<ChatResponse> IChatClient.GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken)
    {
        var next = Answer([.. messages], options);

        // A function loop marks the calls that it has handled.
        if (next is FunctionCallContent call) next = new FunctionCallContent(call.CallId, call.Name, call.Arguments);
        var reason = next is FunctionCallContent ? ChatFinishReason.ToolCalls : ChatFinishReason.Stop;
        return Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, [next])) { FinishReason = reason });
    }

    async IAsyncEnumerable<ChatResponseUpdate> IChatClient.GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var update in (await ((IChatClient)this).GetResponseAsync(messages, options, cancellationToken)).ToChatResponseUpdates()) yield return update;
    }

    object? IChatClient.GetService(Type serviceType, object? serviceKey) => serviceKey is null && serviceType.IsInstanceOfType(this) ? this : null;

    void IDisposable.Dispose()
    {
    }

    /// <summary>In a crash test, a repeated request gets its earlier answer, so that the rest of the script still fits.</summary>
    private AIContent Answer(List<ChatMessage> messages, ChatOptions? options)
    {
        _requests.Enqueue(messages);
        if (WaitObserver.Current is not Work { Trace: { } trace } || TaskContext.Current is not { } task) return TakeNext(messages);

        var hash = RequestHash.Of(messages, options?.Instructions);
        var request = new ScriptedRequest(hash, SourceLine.Find(), CodeScope.Current?.Step, StoredRequest.IsSending(task));
        return request.Answer = trace.Run.AddRequest(trace, request)?.Answer ?? TakeNext(messages);
    }

    private AIContent TakeNext(List<ChatMessage> messages)
    {
        if (_script.TryDequeue(out var next)) return next;

        var same = _requests.ToList().FindIndex(earlier => earlier != messages && RequestHash.Of(earlier) == RequestHash.Of(messages));
        var hint = same < 0 ? "" : $", which repeats request {same + 1}";
        throw new PermanentTaskException(
            "invalid-request", $"The scripted model has no answer for request {_requests.Count}{hint}. Add one with Reply or CallTool.");
    }
}
