using System.Security.Cryptography;
using System.Text;
using AgentNet.Messages;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.EntityFrameworkCore;

/// <summary>Reads and writes the row of one commit. Of two attempts that add it, the primary key stops the second.</summary>
internal sealed class CommitLog
{
    private static readonly TimeSpan FirstCheck = TimeSpan.FromHours(1);

    private readonly DbContext _db;
    private readonly TaskContext _task;
    private readonly string _network;
    private readonly string _firstTaskId;

    public CommitLog(DbContext db, TaskContext task, string name)
    {
        (_db, _task) = (db, task);
        _network = task.Services.GetRequiredService<Database>().StoreId;
        _firstTaskId = task.FirstTaskId;
        Id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{_network}\0{task.IdempotencyKey}\0{name}")).AsSpan(0, 16));
    }

    public string Id { get; }

    public async Task<Found?> FindAsync()
    {
        var id = Id;
        if (await CommitRow.In(_db).SingleOrDefaultAsync(row => row.Id == id, _task.CancellationToken) is not { } found) return null;

        return new Found(found, found.Writer.IsNewerThan(_task.Token) || !(found.IsFence || await IsOfEarlierTaskAsync(found)));
    }

    /// <summary>Adds the row in the open transaction.</summary>
    /// <param name="result">Null for a fence.</param>
    /// <param name="replaced">The row that was found and is not final.</param>
    public async Task AddAsync(byte[]? result, CommitRow? replaced)
    {
        if (replaced is not null)
        {
            await CommitRow.In(_db)
                .Where(row => row.Id == replaced.Id && row.Epoch == replaced.Epoch && row.Number == replaced.Number && row.IsFence == replaced.IsFence)
                .ExecuteDeleteAsync(_task.CancellationToken);
        }

        var entry = _db.Add(new CommitRow
        {
            Id = Id,
            Network = _network,
            TaskId = _firstTaskId,
            Epoch = _task.Token.Epoch,
            Number = _task.Token.Number,
            Tree = _task.TreeNumber,
            IsFence = result is null,
            Result = result is null ? null : _task.Services.GetRequiredService<PayloadSeal>().TrySeal(Id, result) ?? result,
            CheckAt = (_task.Clock.GetUtcNow() + FirstCheck).ToUnixTimeMilliseconds(),
        });
        try
        {
            await _db.SaveChangesAsync(_task.CancellationToken);
        }
        finally
        {
            entry.State = EntityState.Detached;
        }
    }

    /// <summary>Returns the final row, or else writes a fence. That waits for a commit that is on its way, and fails if this one arrives.</summary>
    public async Task<CommitRow?> FindOrFenceAsync()
    {
        var found = await FindAsync();
        if (found is { IsFinal: true }) return found.Row;

        await using var transaction = await _db.Database.BeginTransactionAsync(_task.CancellationToken);
        await AddAsync(result: null, found?.Row);
        await transaction.CommitAsync(_task.CancellationToken);
        return null;
    }

    /// <summary>Whether the row is left from a deleted task, whose id this one has got.</summary>
    private async Task<bool> IsOfEarlierTaskAsync(CommitRow row)
    {
        // A store that was restored from a backup has lost attempts, so the tokens alone would mislead.
        if (row.Writer.Equals(_task.Token) || (row.Tree != 0 && row.Tree == _task.TreeNumber)) return false;

        using var allTenants = Tenant.UseTrusted("");
        var first = await _task.Services.GetRequiredService<TaskClient>()
            .FindAsync(new FindTasks { Ids = { _firstTaskId }, Limit = 1 }, _task.CancellationToken);
        return first is [{ Attempts: [var attempt, ..] }] && attempt.Token.IsNewerThan(row.Writer);
    }

    /// <param name="IsFinal">Whether the running attempt may not replace the row.</param>
    public sealed record Found(CommitRow Row, bool IsFinal);
}
