using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Sealing;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>Puts content into payloads: small payloads contain it, larger ones refer to a row in the store.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PayloadStore(Database database, PayloadSeal? seal)
{
    internal const int MaxInlineSize = 16 << 10;
    internal const int MaxSize = 64 << 20;

    // Larger content has statements of its own, for which other tasks do not wait.
    private const int MaxSharedSize = 256 << 10;

    private readonly PayloadGroupReader _reads = new(database);

    public PayloadStore(Database database)
        : this(database, seal: null)
    {
    }

    /// <summary>The same store for running work: while the database is unavailable, it waits instead of failing.</summary>
    public PayloadStore Patient => IsPatient ? this : field ??= new(database, seal) { IsPatient = true, Groups = Groups };

    /// <summary>Shared by histories, transcripts, inputs and results, so that their writes of the same moment have one commit.</summary>
    internal PayloadGroupWriter Groups { get; private init; } = new(database);

    private bool IsPatient { get; init; }

    /// <summary>Stores content, which is deleted with its owner, a task. Equal content gets the same name, so a repeated request equals the first.</summary>
    public ValueTask<Payload> SaveAsync(string owner, ReadOnlyMemory<byte> content, string contentType = "", CancellationToken cancellationToken = default) =>
        SaveAsync(owner, content => Convert.ToHexStringLower(SHA256.HashData(content.Span)), content, contentType, cancellationToken);

    /// <summary>
    /// Stores what an agent remembers. Each call stores a new copy, whose name begins with the time, so that it can be deleted while the
    /// agent still remembers equal content elsewhere.
    /// </summary>
    public ValueTask<Payload> SaveMemoryAsync(string agentId, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) =>
        SaveAsync(OwnerOf(agentId), _ => Guid.CreateVersion7().ToString("n"), content, "", cancellationToken);

    /// <summary>Stores what a worker remembers while its task sleeps. The name grows with each attempt, see <see cref="DeleteEarlierMemoryAsync"/>.</summary>
    internal ValueTask<Payload> SaveMemoryAsync(AttemptId attempt, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        SaveAsync(attempt.TaskId, _ => $"memory {attempt.Token.Epoch:d19}.{attempt.Token.Number:d19}", content, "", cancellationToken);

    /// <summary>Deletes what workers remembered at earlier attempts of the same task.</summary>
    internal Task DeleteEarlierMemoryAsync(StoredPayload memory, CancellationToken cancellationToken) =>
        database.WriteAsync([$"DELETE FROM payloads WHERE owner = {memory.Owner} AND hash >= 'memory ' AND hash < {memory.Hash}"], cancellationToken);

    /// <summary>The owner of an agent's memory in the store. The id of a pool's agent may also be the id of a task, so it gets a prefix that no task has.</summary>
    internal static string OwnerOf(string agentId) => AgentId.IsConversation(agentId) ? agentId : SystemNames.AgentOwnerPrefix + agentId;

    /// <summary>Returns the time at which memory was stored, or null if an earlier version stored it, which named it by its content.</summary>
    internal static DateTimeOffset? TimeOf(string name) => name.Length == 32
        ? DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(name.AsSpan(0, 12), NumberStyles.HexNumber, CultureInfo.InvariantCulture))
        : null;

    /// <summary>Reads the content of a payload. A missing payload reads as JSON's null.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(Payload? payload, CancellationToken cancellationToken = default)
    {
        if (payload is null || payload.BodyCase == Payload.BodyOneofCase.None) return "null"u8.ToArray();
        if (payload.TryRead(out var content)) return content;
        if (payload.BodyCase == Payload.BodyOneofCase.Inline) throw NewSealedException(payload.SealedFor, payload.Inline.Span);

        return await FindAsync(payload.Stored, cancellationToken)
            ?? throw new PermanentTaskException("payload-missing", $"The payload {payload.Stored.Hash} of '{payload.Stored.Owner}' is no longer in the store.");
    }

    public async Task<T?> ReadAsync<T>(Payload? payload, CancellationToken cancellationToken = default) =>
        (T?)AgentJson.Read((await ReadAsync(payload, cancellationToken)).Span, typeof(T));

    /// <summary>Returns the content that an owner has stored under this name, or null.</summary>
    public async Task<byte[]?> FindAsync(string owner, string name, CancellationToken cancellationToken = default)
    {
        // Each step of a task is found in this way. As an expression, the query would take several times as long.
        var content = await UseAsync(
            () => database.ReadAsync(db => db.ReadValueAsync<byte[]?>(
                $"SELECT content FROM payloads WHERE owner = {owner} AND hash = {name}", cancellationToken)),
            cancellationToken);
        return Open(owner, content);
    }

    internal Task<bool> ExistsAsync(StoredPayload payload) => database.ReadAsync(async db => 0 < await db.ReadValueAsync<long>(
        $"SELECT COUNT(*) FROM payloads WHERE owner = {payload.Owner} AND hash = {payload.Hash}", CancellationToken.None));

    /// <summary>Decrypts the content of a row, if it is encrypted.</summary>
    internal static byte[]? Open(string owner, byte[]? content) =>
        SealKey.IsSealed(content) ? SealKey.TryOpenPayload(owner, content) ?? throw NewSealedException(owner, content) : content;

    /// <summary>Stores content under a name, unless that name exists already. Returns the stored content.</summary>
    public async Task<byte[]> AddAsync(string owner, string name, byte[] content, CancellationToken cancellationToken = default)
    {
        await InsertAsync(owner, name, content, cancellationToken);
        return await FindAsync(owner, name, cancellationToken) ?? content;
    }

    /// <summary>
    /// Deletes the input of a task that was refused and does not exist. If another client has stored an input under the same id, that task may be
    /// accepted at this moment, so the `PayloadCleaner` checks both later.
    /// </summary>
    public Task DeleteRefusedAsync(string taskId, CancellationToken cancellationToken = default) => database.WriteAsync(
        [Statement.MustChange($"DELETE FROM payload_owners WHERE owner = {taskId} AND writes = 1"), $"DELETE FROM payloads WHERE owner = {taskId}"],
        cancellationToken);

    /// <summary>Deletes content that was replaced by newer content. Other payloads of the same owner with equal content lose it too, since they share its row.</summary>
    public async Task DeleteAsync(Payload? payload, CancellationToken cancellationToken = default)
    {
        if (payload?.Stored is not { Owner: var owner, Hash: var hash }) return;
        await UseAsync(() => database.WriteAsync([$"DELETE FROM payloads WHERE owner = {owner} AND hash = {hash}"], cancellationToken), cancellationToken);
    }

    /// <summary>Creates a payload that contains its content, whatever its size. A large input moves to the store when its task is submitted.</summary>
    public static Payload ToInline(ReadOnlyMemory<byte> content, string contentType = "") => Payload.OfBytes(content, contentType);

    /// <summary>Encrypts a small payload, if the network does so. Others stay as they are.</summary>
    [return: NotNullIfNotNull(nameof(payload))]
    internal Payload? Seal(string owner, Payload? payload)
    {
        if (payload is not { BodyCase: Payload.BodyOneofCase.Inline, SealedFor: "" } || seal?.TrySeal(owner, payload.Inline.Span) is not { } content) return payload;

        var result = ToInline(content, payload.ContentType);
        result.SealedFor = owner;
        return result;
    }

    /// <summary>Returns owners that are not checked yet, and for which nothing was stored since this time.</summary>
    internal async Task<List<(string Owner, long At)>> FindWritesAsync(DateTimeOffset before, int limit, CancellationToken cancellationToken)
    {
        var time = before.ToUnixTimeMilliseconds();
        var rows = await database.ReadAsync(db => db.GetTable<PayloadOwnerRow>().Where(row => row.WrittenAt < time).OrderBy(row => row.Owner).Take(limit).ToListAsync(cancellationToken));
        return rows.ConvertAll(row => (row.Owner, row.WrittenAt));
    }

    /// <summary>Marks an owner as checked, and deletes its payloads if it does not exist. Does nothing if more was stored for it since.</summary>
    internal Task SettleWriteAsync(string owner, long at, bool exists, CancellationToken cancellationToken)
    {
        // Each write begins with the same row, so it happens entirely before or after this.
        var settle = Statement.MustChange($"DELETE FROM payload_owners WHERE owner = {owner} AND written_at = {at}");
        return database.WriteAsync(exists ? [settle] : [settle, $"DELETE FROM payloads WHERE owner = {owner}"], cancellationToken);
    }

    private async ValueTask<Payload> SaveAsync(string owner, Func<ReadOnlyMemory<byte>, string> createName, ReadOnlyMemory<byte> content, string contentType, CancellationToken cancellationToken)
    {
        if (content.Length <= MaxInlineSize) return Seal(owner, ToInline(content, contentType));
        if (content.Length > MaxSize)
            throw new AgentNetException("payload-too-large", $"The payload has {content.Length} bytes, and at most {MaxSize} are allowed. Pass a reference to the data instead.");

        var stored = new StoredPayload { Owner = owner, Hash = createName(content), Size = content.Length };
        await InsertAsync(owner, stored.Hash, content.ToArray(), cancellationToken);
        return new Payload { Stored = stored, ContentType = contentType };
    }

    /// <summary>Adds content in a transaction that also adds its owner, or in one of a running task.</summary>
    internal Statement Insert(string owner, string name, byte[] content) =>
        $"INSERT INTO payloads(owner, hash, content) VALUES ({owner}, {name}, {ToStored(owner, content)}) ON CONFLICT DO NOTHING";

    /// <summary>Encrypts the content of a row, if the network does so.</summary>
    internal byte[] ToStored(string owner, byte[] content) => seal?.TrySeal(owner, content) ?? content;

    /// <summary>
    /// Comes first in each write of payloads. Their owner may be refused, or deleted at this moment: the PayloadCleaner checks later whether it exists.
    /// </summary>
    internal Statement NoteWrite(string owner) =>
        $"""
        INSERT INTO payload_owners(owner, written_at, writes) VALUES ({owner}, {database.Clock.GetUtcNow().ToUnixTimeMilliseconds()}, 1)
        ON CONFLICT (owner) DO UPDATE SET written_at = excluded.written_at, writes = payload_owners.writes + 1
        """;

    private async Task InsertAsync(string owner, string name, byte[] content, CancellationToken cancellationToken)
    {
        if (content.Length <= MaxSharedSize && await Groups.TryAddAsync([new(owner, name, ToStored(owner, content), MustBeNew: false)], cancellationToken))
            return;

        var insert = Insert(owner, name, content);
        await UseAsync(() => database.WriteAsync([NoteWrite(owner), insert], cancellationToken), cancellationToken);
    }

    private async Task<byte[]?> FindAsync(StoredPayload stored, CancellationToken cancellationToken)
    {
        if (stored.Size is 0 or > MaxSharedSize) return await FindAsync(stored.Owner, stored.Hash, cancellationToken);

        var rows = await UseAsync(() => _reads.ReadAsync(stored.Owner, stored.Hash, $"{stored.Hash}0", cancellationToken), cancellationToken);
        return Open(stored.Owner, rows.Find(row => row.Hash == stored.Hash)?.Content);
    }

    private static AgentNetException NewSealedException(string owner, ReadOnlySpan<byte> content) => new(
        "payload-sealed", $"A payload of '{owner}' cannot be decrypted: it was changed, or AgentNet:Seal:Keys lacks the key {SealKey.NameOf(content)}.");

    private Task<T> UseAsync<T>(Func<Task<T>> action, CancellationToken cancellationToken) =>
        IsPatient ? Retry.WhileUnavailableAsync(action, cancellationToken) : action();
}
