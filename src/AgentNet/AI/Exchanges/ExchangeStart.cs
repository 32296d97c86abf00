using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.AI.Exchanges;

/// <summary>What an attempt finds when it opens its exchange.</summary>
/// <param name="Info">The task. Of one that runs for the first time, it has only the request, the number and the time of submission.</param>
/// <param name="AloneAfter">A position after which the transcript had no other exchange, if that is known.</param>
internal sealed record ExchangeStart(TaskInfo Info, List<TranscriptEntry> Entries, long? AloneAfter = null)
{
    /// <summary>Asks the coordinator for the task, and writes the first entry if the sender has not.</summary>
    public static Task<ExchangeStart> ReadAsync(ExchangeServices exchanges, string taskId, ChatInput input, CancellationToken stop) =>
        Retry.WhileUnavailableAsync(
            async () =>
            {
                var task = await exchanges.Tasks.GetAsync(taskId, stop);
                var entries = await exchanges.Store.ReadAsync(ExchangeServices.OwnerOf(task.Request), task.Number, 0, stop);
                if (entries.Count == 0) entries.Add(await exchanges.BeginAsync(task, input, await exchanges.GetLastTurnAsync(stop), stop));
                return new ExchangeStart(task, entries);
            },
            stop);

    /// <summary>Reads a message that runs for the first time, usually with one query and without the coordinator.</summary>
    /// <param name="unreadAfter">The same query reads all exchanges after this position, if the agent needs them.</param>
    /// <returns>Null if the first entry is missing. Only the coordinator can tell whether the sender has died, or the thread was deleted.</returns>
    public static async Task<ExchangeStart?> ReadFirstRunAsync(ExchangeServices exchanges, RunAttempt run, long? unreadAfter, CancellationToken stop)
    {
        var task = Tenant.Current.Leave(new TaskInfo { Request = run.Task, Number = run.TaskNumber, SubmittedAt = run.SubmittedAt });
        var (store, owner) = (exchanges.Store, ExchangeServices.OwnerOf(task.Request));
        await store.WaitForBeginningAsync(task.Number, stop);
        var recent = unreadAfter < task.Number ? await Retry.WhileUnavailableAsync(() => store.ReadAfterAsync(owner, unreadAfter.Value, stop), stop) : null;
        var entries = recent?[task.Number].ToList() ?? await ReadOwnAsync();

        // A sender on another node writes the entry at this moment.
        if (entries.Count == 0) entries = await ReadOwnAsync();
        var isAlone = recent?.All(exchange => exchange.Key == task.Number) == true;
        return entries.Count == 0 ? null : new ExchangeStart(task, entries, isAlone ? unreadAfter : null);

        Task<List<TranscriptEntry>> ReadOwnAsync() => Retry.WhileUnavailableAsync(() => store.ReadAsync(owner, task.Number, 0, stop), stop);
    }
}
