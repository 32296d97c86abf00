using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.Client;

namespace AgentNet;

/// <summary>Returns the events of tasks, and their results while they are written.</summary>
public sealed partial class AgentNetHttpClient
{
    /// <summary>Submits a task, and returns its events until it has ended.</summary>
    public IAsyncEnumerable<RemoteTaskEvent> StreamAsync(
        string capability, object? input = null, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default)
    {
        var submission = CreateSubmission(capability, input, options);
        var request = new NodeRequest(HttpMethod.Post, "/v1/tasks?stream=true", JsonSerializer.SerializeToUtf8Bytes(submission, ApiJson.Default.Submission));
        return ReadToEndAsync(submission.Id, request, begin: null, cancellationToken);
    }

    /// <summary>Returns the events of a task from now on until it has ended. If it has already ended, only its end is returned.</summary>
    public IAsyncEnumerable<RemoteTaskEvent> FollowAsync(string taskId, CancellationToken cancellationToken = default)
    {
        return ReadToEndAsync(taskId, new NodeRequest(HttpMethod.Get, $"/v1/events?task={Uri.EscapeDataString(taskId)}"), FindEndAsync, cancellationToken);

        async Task<RemoteTaskEvent?> FindEndAsync() => await GetTaskAsync(taskId, cancellationToken) is { HasEnded: true } task
            ? new RemoteTaskEvent($"task-{task.State}", task.Id, task.FinishedAt, task.Capability, task.AgentId, task.State, task.Progress, task.Result, task.Problem, RetryAt: null)
            : null;
    }

    /// <summary>Returns the events of all tasks, until the call is cancelled.</summary>
    /// <param name="after">The <see cref="RemoteTaskEvent.Id"/> of the last event that the program has seen. "0" begins with the oldest stored event, and null with the next one.</param>
    public IAsyncEnumerable<RemoteTaskEvent> ReadEventsAsync(string? after = null, CancellationToken cancellationToken = default) => ReadAsync(
        new NodeRequest(HttpMethod.Get, "/v1/events") { Headers = after is null ? [] : new Dictionary<string, string?> { ["Last-Event-ID"] = after } }, begin: null, cancellationToken);

    /// <summary>Sends a message to an agent that remembers the thread, and returns the answer while it is written.</summary>
    /// <param name="conversation">An agent and the name of the user who talks to it, such as writer@alice.</param>
    /// <param name="capability">The capability to use, if the agent has several.</param>
    public async IAsyncEnumerable<ChatPart> ChatAsync(
        string conversation, string message, string? capability = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var agent = (await Connection.ReadAsync(new NodeRequest(HttpMethod.Get, $"/v1/agents/{Escape(conversation.Split('@')[0])}"), ApiJson.Default.TalkingAgent, cancellationToken))!;
        var fitting = agent.Capabilities.Where(one => capability is null || one.Name == capability).ToList();
        if (fitting.Count != 1)
            throw new AgentNetHttpException("unknown-capability", $"{agent.Name} offers {string.Join(", ", agent.Capabilities.Select(one => one.Name))}. Name one of them.");

        await foreach (var part in StreamTextAsync(fitting[0].Name, fitting[0].ToInput(message), new RemoteTaskOptions { Agent = conversation }, cancellationToken: cancellationToken))
            yield return part;
    }

    /// <summary>Submits a task whose result is a text, and returns the text while it is written.</summary>
    internal async IAsyncEnumerable<ChatPart> StreamTextAsync(
        string capability, object input, RemoteTaskOptions options, Func<JsonElement, string>? format = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var (id, shown) = ("", "");
        await foreach (var happened in StreamAsync(capability, input, options, cancellationToken))
        {
            id = happened.TaskId;
            if (happened.Kind == "task-restarted" && shown != "")
            {
                shown = "";
                yield return new ChatPart("", StartsOver: true);
            }

            if (happened is not { Kind: "task-partial", Content: { ValueKind: JsonValueKind.String } part }) continue;

            shown += part.GetString();
            yield return new ChatPart(part.GetString()!) { Member = happened.Member };
        }

        // The result completes the parts: some may have been lost while another node took over, and some agents send none.
        var result = await WaitAsync<JsonElement>(id!, cancellationToken);
        var answer = format?.Invoke(result) ?? (result.ValueKind == JsonValueKind.String ? result.GetString()! : result.GetRawText());
        if (!answer.StartsWith(shown, StringComparison.Ordinal)) yield return new ChatPart(answer, StartsOver: true);
        else if (answer.Length > shown.Length) yield return new ChatPart(answer[shown.Length..]);
    }

    /// <param name="begin">Returns the end of the task if it had already ended before the first event.</param>
    private async IAsyncEnumerable<RemoteTaskEvent> ReadToEndAsync(
        string taskId, NodeRequest request, Func<Task<RemoteTaskEvent?>>? begin, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The events of sub-tasks are in the stream too.
        await foreach (var happened in ReadAsync(request, begin, cancellationToken))
        {
            if (happened.TaskId != taskId) continue;

            yield return happened;
            if (happened.State is not null) yield break;
        }
    }

    private async IAsyncEnumerable<RemoteTaskEvent> ReadAsync(NodeRequest request, Func<Task<RemoteTaskEvent?>>? begin, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var happened in Connection.FollowAsync(request, ApiJson.Default.RemoteTaskEvent, begin, cancellationToken))
            yield return happened.Data with { Id = happened.EventId };
    }
}
