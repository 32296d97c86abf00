using System.Data;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Durable;
using AgentNet.Durable.Values;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.EntityFrameworkCore;

/// <summary>
/// One call of <c>CommitOnceAsync</c>. It returns a result only if the work is committed, and passes on a failure only if no attempt has committed
/// the work or still can. While it can tell neither, it postpones the task.
/// </summary>
internal sealed class Commit<T>(DbContext db, TaskContext task, string name, Func<Task<T>> work, IsolationLevel isolation)
{
    private static readonly TimeSpan Postponement = TimeSpan.FromSeconds(5);

    private readonly CommitLog _log = new(db, task, name);

    /// <summary>Whether another attempt, or a commit whose answer was lost, may have done the work.</summary>
    private bool _mayBeDone = task.MayHaveRunBefore;

    public async Task<T> RunAsync()
    {
        CheckContext();
        var use = CommitNames.Take(task, _log.Id, name);
        try
        {
            // As a step, it is left out of a replay. Inside another step it must not be one, since a step that contains steps is not retried.
            return await (task.TaskHistory is { CurrentStep: null } ? task.Steps.EachAsync($"commit {name}", CommitAsync) : CommitAsync());
        }
        catch
        {
            use.Release();
            throw;
        }
    }

    private void CheckContext()
    {
        if (db.Database.CurrentTransaction is not null || System.Transactions.Transaction.Current is not null)
            throw new InvalidOperationException($"The commit '{name}' begins its own transaction. Call it outside of yours, and outside of another commit.");
        if (db.ChangeTracker.HasChanges())
            throw new InvalidOperationException($"The context has unsaved changes before the commit '{name}'. Make them inside its work, which a replay leaves out.");
    }

    /// <summary>A build that cannot commit must not use up an approval, or end a task whose work an earlier build has committed.</summary>
    private void CheckSetup()
    {
        try
        {
            CommitRow.RequireTable(db);

            // Only the cleaner erases stored results when a person is forgotten.
            if (!task.Services.GetServices<ITaskEraser>().OfType<ICommitCleaner>().Any(cleaner => cleaner.Serves(db)))
                throw new InvalidOperationException($"Nothing cleans the commit log. Call AddCommitLog<{db.GetType().Name}>() in AddAgentNet.");
        }
        catch (InvalidOperationException missing) when (task.MayHaveRunBefore)
        {
            throw Postpone(missing, "this build cannot commit");
        }
    }

    private async Task<T> CommitAsync()
    {
        if (task.TaskHistory is { } history) await history.HaltIfDryAsync($"the commit '{name}'");

        CheckSetup();
        var tracked = new TrackedEntities(db);
        var strategy = db.Database.CreateExecutionStrategy();
        try
        {
            return await strategy.ExecuteAsync(() => TryAsync(tracked));
        }
        catch (Exception failure) when (_mayBeDone && failure is not TaskPostponedException && !task.CancellationToken.IsCancellationRequested)
        {
            if (await SettleAsync() is { } committed) return Read(committed);
            throw;
        }
    }

    private async Task<T> TryAsync(TrackedEntities tracked)
    {
        var found = await _log.FindAsync();
        if (found is { IsFinal: true }) return Read(found.Row);

        // This attempt may replace the fence of one that was frozen, which must then not go on as if the work had failed.
        if (task.TaskHistory is { } history) await history.ShutOutEarlierAttemptsAsync();
        try
        {
            await using var transaction = await db.Database.BeginTransactionAsync(isolation, task.CancellationToken);
            var result = await OpenTransaction.RunAsync(task.TaskHistory, name, work);
            await db.SaveChangesAsync(task.CancellationToken);

            // The row comes last, so that a frozen attempt holds its key only for a moment.
            var content = Write(result);
            _mayBeDone = true;
            await _log.AddAsync(content, replaced: found?.Row);
            await transaction.CommitAsync(CancellationToken.None);
            return result;
        }
        catch
        {
            tracked.Restore();
            throw;
        }
    }

    /// <summary>Returns the row of the work if it is committed. Otherwise it makes sure that no earlier attempt can still commit it.</summary>
    private async Task<CommitRow?> SettleAsync()
    {
        try
        {
            return await db.Database.CreateExecutionStrategy().ExecuteAsync(_log.FindOrFenceAsync);
        }
        catch (Exception unknown) when (!task.CancellationToken.IsCancellationRequested)
        {
            throw Postpone(unknown, "the database cannot tell whether it is done. If the table of the commit log is missing, apply its migration");
        }
    }

    private byte[] Write(T result)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(result, AgentJson.Options);
        if (content.Length > PayloadStore.MaxSize)
            throw new AgentNetException("payload-too-large", $"The result of the commit '{name}' has more than {PayloadStore.MaxSize} bytes. Return an id instead.");

        // Otherwise only a crash would show it.
        if ((ResultJson.FindUnstored(result, typeof(T)) ?? ResultJson.Compare(result, content, typeof(T)).Unreadable) is { } loss)
            throw new AgentNetException("result-unreadable", $"The commit '{name}' is rolled back, since its result cannot be read back: {loss}");
        return content;
    }

    private T Read(CommitRow row)
    {
        // Only an attempt that has been replaced can find a row without a result, and nothing that it does counts.
        if (row.Result is null) throw new TaskPostponedException(Postponement, $"A newer attempt has taken over the commit '{name}'.");

        try
        {
            return (T)ResultJson.Read(PayloadStore.Open(row.Id, row.Result), typeof(T))!;
        }
        catch (Exception unreadable) when (ResultJson.IsMismatch(unreadable) || unreadable is AgentNetException)
        {
            throw Postpone(unreadable, "it is done, and this version cannot read its result. Run a version that can");
        }
    }

    private TaskPostponedException Postpone(Exception cause, string why)
    {
        task.Services.GetRequiredService<ILogger<CommitRow>>().LogWarning(cause, "Task {TaskId} waits at the commit '{Name}': {Why}.", task.TaskId, name, why);
        return new TaskPostponedException(Postponement, $"The task waits at the commit '{name}': {why}. {cause.GetBaseException().Message}");
    }
}
