using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage.Sqlite;

/// <summary>Lets writes that wait for each other share a transaction, so that they wait for the disk only once. Each still succeeds or fails on its own.</summary>
internal sealed class SqliteWriteQueue(SqliteWriter writer) : IDisposable
{
    // The first write of a transaction waits for all others in it.
    private static readonly TimeSpan TimeToJoin = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentQueue<Write> _waiting = [];
    private readonly SemaphoreSlim _turn = new(1);
    private bool _isDisposed;

    /// <summary>Runs statements in their order, in one transaction. SQLite may block the thread meanwhile.</summary>
    /// <inheritdoc cref="Database.WriteAsync"/>
    public Task<int> WriteAsync(IReadOnlyList<Statement> statements, CancellationToken cancellationToken)
    {
        var write = new Write(statements, cancellationToken);
        _waiting.Enqueue(write);
        _ = TakeTurnAsync();
        return write.Task;
    }

    /// <summary>Closes the connection, after the transaction that is running.</summary>
    public void Dispose()
    {
        _turn.Wait();
        try
        {
            _isDisposed = true;
            writer.Dispose();
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task TakeTurnAsync()
    {
        await _turn.WaitAsync();
        try
        {
            // An earlier turn may have taken all writes.
            if (TakeNext() is { } first) await WriteAsync([first], isOpen: true);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <param name="isOpen">Whether writes that wait are added to these.</param>
    private async Task WriteAsync(List<Write> writes, bool isOpen)
    {
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (await writer.TryCommitAsync(transaction => TryRun(transaction, writes, isOpen)))
            {
                foreach (var write in writes) write.SetResult(write.Changed);
                return;
            }

            if (writes is [var unmet]) unmet.SetResult(0);
        }
        catch (Exception failure)
        {
            if (writes is [var failed]) failed.SetException(failure);
        }

        // Nothing was written, although most of these are probably fine.
        if (writes.Count > 1)
            foreach (var write in writes) await WriteAsync([write], isOpen: false);
    }

    /// <returns>False if a condition was not met.</returns>
    private bool TryRun(SqliteTransaction transaction, List<Write> writes, bool isOpen)
    {
        var began = Stopwatch.GetTimestamp();
        for (var index = 0; index < writes.Count; index++)
        {
            if (writer.Run(transaction.Connection!, transaction, writes[index].Statements) is not { } changed) return false;

            writes[index].Changed = changed;
            if (isOpen && Stopwatch.GetElapsedTime(began) < TimeToJoin && TakeNext() is { } next) writes.Add(next);
        }

        return true;
    }

    private Write? TakeNext()
    {
        while (_waiting.TryDequeue(out var write))
        {
            if (!write.Cancellation.IsCancellationRequested) return write;
            write.SetCanceled(write.Cancellation);
        }

        return null;
    }

    private sealed class Write(IReadOnlyList<Statement> statements, CancellationToken cancellation) : TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public IReadOnlyList<Statement> Statements => statements;

        public CancellationToken Cancellation => cancellation;

        public int Changed { get; set; }
    }
}
