using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace AgentNet.EntityFrameworkCore;

/// <summary>Wakes the relay after a commit of a context that has added entries. The relay also polls, so a commit that this misses is only late.</summary>
internal sealed class CommitInterceptor(Action wake) : SaveChangesInterceptor, IDbTransactionInterceptor
{
    // A pooled context has a new lease each time that it is rented.
    private static readonly ConditionalWeakTable<DbContext, StrongBox<int>> Leases = [];

    public static void Watch(DbContext db) => Leases.GetOrCreateValue(db).Value = db.ContextId.Lease;

    /// <summary>Whether a relay of this process serves the context.</summary>
    public static bool IsIn(DbContext db) =>
        db.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors?.OfType<CommitInterceptor>().Any() == true;

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        if (!IsWatched(eventData.Context, out var db) || db.Database.CurrentTransaction is not null) return result;

        if ((db.Database.GetEnlistedTransaction() ?? Transaction.Current) is { } ambient) ambient.TransactionCompleted += (_, _) => wake();
        else wake();
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (IsWatched(eventData.Context, out _)) wake();
    }

    public Task TransactionCommittedAsync(DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    private static bool IsWatched(DbContext? context, out DbContext db)
    {
        db = context!;
        return context is not null && Leases.TryGetValue(context, out var lease) && lease.Value == context.ContextId.Lease;
    }
}
