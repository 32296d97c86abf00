using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>What only people read of a history: prompts and stack traces. They share the commit of the next result, or are written within a second.</summary>
internal sealed partial class TaskHistory
{
    /// <summary>Returns the ids of the parts of prompts that earlier attempts have stored in the history.</summary>
    public HashSet<string> FindPromptParts()
    {
        lock (Lock) return [.. _stored.Entries.SelectMany(entry => entry.Request?.Parts ?? []).Select(part => part.Id)];
    }

    /// <param name="shared">Values of the conversation that the entry refers to.</param>
    public void AddDetails(HistoryEntry entry, IReadOnlyList<NamedValue>? shared = null)
    {
        lock (Lock)
            if (End.Admits(CurrentScope)) Recorder.Append(entry, shared: shared);
    }

    /// <summary>Adds the usage of a request, which is stored with its answer. Returns false after the end of the attempt.</summary>
    public bool TryAddUsage(RecordStep record)
    {
        lock (Lock)
        {
            if (End.IsRunning) Recorder.Append(new HistoryEntry { Usage = record });
            return End.IsRunning;
        }
    }

    /// <summary>Returns the usage of the last earlier attempt that has stored any. Its reservations have confirmed that of all before it.</summary>
    public List<RecordStep> FindLastUsage()
    {
        lock (Lock)
        {
            var last = _stored.Entries.LastOrDefault(entry => entry.Usage is not null)?.Usage.Attempt;
            return last is null ? [] : [.. _stored.Entries.Select(entry => entry.Usage).Where(record => last.Equals(record?.Attempt))];
        }
    }

    /// <summary>Marks the step that runs on this thread as failed, although it returns a result.</summary>
    public void ReportFailure(Exception error) => CurrentScope.Step?.Reported = error;
}
