using AgentNet.Agents;
using AgentNet.Definitions;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>
/// Recovers the unfinished text of a stopped exchange from the events of its task. Its attempt stores that text too, but only when it learns of the
/// stop, and the next turn may begin before that.
/// </summary>
internal static class StoppedDraft
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the entries of an exchange, with its unfinished text if it has one.</summary>
    public static async Task<List<TranscriptEntry>> AddToAsync(List<TranscriptEntry> entries, TaskInfo task, ExchangeServices exchanges, CancellationToken stop)
    {
        var wasWriting = entries.Count == 1 || entries[^1].Messages is [var last] && last.Role != ChatRole.Assistant;
        if (!wasWriting || task is not { State: TaskState.Cancelled, AttemptCount: > 0 } || !ChatInput.Is(task.Request.Input)) return entries;
        if (await ReadAsync(task.Request.Id, entries, exchanges, stop) is not { Length: > 0 } text) return entries;

        var owner = ExchangeServices.OwnerOf(task.Request);
        await exchanges.Store.AddAsync(owner, task.Number, entries.Count, new TranscriptEntry([new ChatMessage(ChatRole.Assistant, text)]), stop);
        return await exchanges.Store.ReadAsync(owner, task.Number, 0, stop);
    }

    private static async Task<string> ReadAsync(string taskId, List<TranscriptEntry> entries, ExchangeServices exchanges, CancellationToken stop)
    {
        // The events exist already, so a test network must not take this for a wait of the agent.
        WaitObserver.Current = null;
        using var time = CancellationTokenSource.CreateLinkedTokenSource(stop);
        time.CancelAfter(ReadTimeout);
        var draft = new Draft();
        try
        {
            await foreach (var happened in await exchanges.Tasks.FollowAsync(EventId.EndOf(entries[^1].AfterTurn), time.Token))
            {
                if (happened.TaskId != taskId) continue;
                if (happened.Ended is not null) break;
                if (happened.Part?.ContentType != AnswerPart.ContentType) continue;

                var content = await exchanges.Payloads.Patient.ReadAsync(happened.Part, time.Token);
                var part = JsonSerializer.Deserialize<AnswerPart>(content.Span, AgentJson.Options)!;
                if (part.Offset == 0) draft.Clear();
                if (part.Index == entries.Count && part.Offset == draft.Length) draft.Append(part.Reasoning, part.Text);
            }
        }
        catch (Exception error) when (error is AgentNetException { Code: "events-expired" } or OperationCanceledException && !stop.IsCancellationRequested)
        {
            // The turn can do without the rest of the text.
        }

        return draft.After(new Draft()).Text;
    }
}
