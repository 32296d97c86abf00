using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>
/// Recovers the unfinished text of a stopped exchange from its writer, or else from the events of its task. Its attempt stores that text too, but only
/// when it learns of the stop, and the next turn may begin before that.
/// </summary>
internal static class StoppedDraft
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the entries of an exchange, with its unfinished text if it has one.</summary>
    public static async Task<List<TranscriptEntry>> AddToAsync(List<TranscriptEntry> entries, TaskInfo task, ExchangeServices exchanges, CancellationToken stop)
    {
        var wasWriting = entries.Count == 1 || entries[^1].Call is not null
            || (entries[^1].Messages is [var last] && (last.Role != ChatRole.Assistant || last.AuthorName is not null));
        if (!wasWriting || task is not { State: TaskState.Cancelled, AttemptCount: > 0 } || !ChatInput.Is(task.Request.Input)) return entries;

        var draft = await ReadPartsAsync(task.Request.Id, entries[^1].AfterTurn, exchanges, stop);
        foreach (var part in await exchanges.Live.FindDraftsAsync(task.Number, stop)) draft.Add(part);
        var owner = ExchangeServices.OwnerOf(task.Request);
        if (draft.Index == entries.Count && draft.ToPart() is { Text: not "" } written)
        {
            var message = new ChatMessage(ChatRole.Assistant, written.Text) { AuthorName = written.Member == "" ? null : written.Member };
            await exchanges.Store.AddAsync(owner, task.Number, entries.Count, new TranscriptEntry([message]), stop);
        }

        // A writer without a draft may have stored it meanwhile.
        return await exchanges.Store.ReadAsync(owner, task.Number, 0, stop) is { Count: > 0 } stored ? stored : entries;
    }

    private static async Task<LatestDraft> ReadPartsAsync(string taskId, long afterTurn, ExchangeServices exchanges, CancellationToken stop)
    {
        // The events exist already, so a test network must not take this for a wait of the agent.
        WaitObserver.Current = null;
        using var time = CancellationTokenSource.CreateLinkedTokenSource(stop);
        time.CancelAfter(ReadTimeout);
        var draft = new LatestDraft();
        try
        {
            var begin = await exchanges.Tasks.GetPositionAsync(EventId.EndOf(afterTurn), time.Token);
            await foreach (var happened in await exchanges.Tasks.FollowTaskAsync(taskId, begin, time.Token))
            {
                if (happened.TaskId != taskId) continue;
                if (happened.Ended is not null) break;
                if (happened.Part?.ContentType != AnswerPart.ContentType) continue;

                var content = await exchanges.Payloads.Patient.ReadAsync(happened.Part, time.Token);
                draft.Add(AnswerPart.Read(content.Span, happened.Part));
            }
        }
        catch (Exception error) when (error is AgentNetException { Code: "events-expired" } or OperationCanceledException && !stop.IsCancellationRequested)
        {
            // The turn can do without the rest of the text.
        }

        return draft;
    }
}
