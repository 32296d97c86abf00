using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Storage;
using AgentNet.Storage.Audit;

namespace AgentNet.Audit;

/// <summary>
/// Records who has changed what, and what was refused. The rows of all nodes form one chain: each contains the hash of the row before, so
/// <see cref="AuditVerifier"/> notices every change.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AuditLog(AuditStore store, Database database, TimeProvider clock, ILogger<AuditLog> logger) : BackgroundService
{
    private const int MaxWaiting = 10_000;
    private const int MaxLength = 200;
    private static readonly AuditEntry Overflow = new("audit.overflow", Outcome: "queue-full");
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _writing = new(1);
    private readonly Channel<bool> _hasRows = Channel.CreateBounded<bool>(1);
    private readonly Lock _lock = new();
    private OrderedDictionary<AuditEntry, AuditRow> _waiting = [];
    private bool _hasFailed;

    // The constructor is released, and can take no further services.
    internal BackgroundWriters? Writers { get; set; }

    /// <summary>Records a change or a refusal. It returns at once, and the row is written within a moment. Equal entries of that moment share a row.</summary>
    public void Record(AuditEntry entry)
    {
        entry = entry with { Target = Clean(Pseudonymize(entry.Target)), Client = Clean(entry.Client) };
        lock (_lock)
        {
            // While the database is away, a client that keeps asking must not fill the memory.
            if (_waiting.Count >= MaxWaiting && !_waiting.ContainsKey(entry)) entry = Overflow;
            if (_waiting.TryGetValue(entry, out var row)) row.Count++;
            else _waiting.Add(entry, AuditRow.Of(entry, clock.GetUtcNow()));
        }

        _hasRows.Writer.TryWrite(true);
    }

    /// <summary>Finds rows, the newest first, including what this node has recorded until now.</summary>
    public async Task<IReadOnlyList<AuditRecord>> FindAsync(FindAudit query, CancellationToken cancellationToken = default)
    {
        await WriteAsync(cancellationToken);
        return await store.FindAsync(query with { Target = Pseudonymize(query.Target) }, cancellationToken);
    }

    /// <summary>Verifies all rows, and the stored tasks. See <see cref="AuditVerifier"/>.</summary>
    public async Task<AuditReport> VerifyAsync(string? head = null, CancellationToken cancellationToken = default)
    {
        await WriteAsync(cancellationToken);
        return await AuditVerifier.VerifyAsync(store, head, cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await TryWriteAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (_hasFailed || await _hasRows.Reader.ReadAsync(stoppingToken))
        {
            await Task.Delay(WriteInterval, clock, stoppingToken);
            await TryWriteAsync(stoppingToken);
        }
    }

    private async Task TryWriteAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (Writers?.WatchAsync("the audit log", () => WriteAsync(cancellationToken)) ?? WriteAsync(cancellationToken));
            _hasFailed = false;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            if (!_hasFailed) logger.LogWarning("The audit log cannot be written. The node keeps the rows, and tries again until it succeeds: {Reason}", failure.Message);
            _hasFailed = true;
        }
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            OrderedDictionary<AuditEntry, AuditRow> rows;
            lock (_lock) (rows, _waiting) = (_waiting, []);
            if (rows.Count == 0) return;

            try
            {
                await store.AppendAsync(rows.Values, cancellationToken);
            }
            catch
            {
                lock (_lock)
                {
                    foreach (var (entry, row) in _waiting)
                        if (!rows.TryAdd(entry, row)) rows[entry].Count += row.Count;
                    _waiting = rows;
                }

                throw;
            }
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>
    /// Replaces the person in the name of a conversation by a hash, since the name must not remain when the conversation is forgotten. The
    /// hash still shows that two rows are about the same conversation.
    /// </summary>
    private string Pseudonymize(string target) => AgentId.IsConversation(target)
        ? $"{AgentId.PoolOf(target)}@{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{database.StoreId}\n{target}")).AsSpan(0, 8))}"
        : target;

    /// <summary>Shortens a text from a client, and replaces characters that PostgreSQL cannot store.</summary>
    private static string Clean(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text[..Math.Min(text.Length, MaxLength)].Replace('\0', '\uFFFD')));
}
