using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.Durable.Recording;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>
/// Keeps transcripts as payloads of their conversations, so that they are sealed, backed up and forgotten with them. An exchange outside of a
/// conversation belongs to its task. The position of an exchange is the number of its task. Entries are only added, and the first writer wins.
/// </summary>
internal sealed class TranscriptStore(Database database, PayloadStore payloads)
{
    private const string Prefix = "exchange ";
    private const string SaltName = $"{Prefix}salt";

    private readonly PayloadGroupReader _reads = new(database);
    private readonly ConcurrentDictionary<long, Task> _beginnings = [];

    /// <summary>Whether a payload is a part of a transcript, which the memory of its agent does not refer to.</summary>
    public static bool Owns(string name) => name.StartsWith(Prefix, StringComparison.Ordinal) || MessageFiles.IsId(name);

    public static string OpeningNameOf(string hash) => $"{Prefix}opening {hash}";

    /// <summary>An opening is left out if its conversation was forgotten meanwhile.</summary>
    public async Task BeginAsync(string owner, long position, TranscriptEntry first, CancellationToken cancellationToken)
    {
        var row = ToRow(owner, position, 0, first) with { Follows = first.Opening?.Name };
        var place = row with { Name = PositionNameOf(first.TaskId!), Content = payloads.ToStored(owner, JsonSerializer.SerializeToUtf8Bytes(position)) };
        var writing = TryAddAsync([row, place], cancellationToken);
        _beginnings[position] = writing;
        try
        {
            if (!await writing) await database.WriteAsync([Require(row), Insert(row), Insert(place)], cancellationToken);
        }
        finally
        {
            _beginnings.TryRemove(new(position, writing));
        }
    }

    /// <summary>Returns the position of an exchange by the stored id of its task, which may have expired.</summary>
    public async Task<long?> FindPositionAsync(string owner, string taskId, CancellationToken cancellationToken) =>
        await payloads.FindAsync(owner, PositionNameOf(taskId), cancellationToken) is { } found ? JsonSerializer.Deserialize<long>(found) : null;

    /// <summary>Returns the positions of those of these tasks that have an exchange, in the order of the ids.</summary>
    public async Task<List<long>> FindPositionsAsync(string owner, IEnumerable<string> taskIds, CancellationToken cancellationToken)
    {
        var names = taskIds.Select(PositionNameOf).ToList();
        var rows = await database.ReadAsync(db => db.ReadListAsync<PayloadRow>(
            $"SELECT owner, hash, content FROM payloads WHERE owner = {owner} AND hash IN ({names})", cancellationToken));
        return [.. rows.OrderBy(row => names.IndexOf(row.Hash)).Select(row => JsonSerializer.Deserialize<long>(PayloadStore.Open(owner, row.Content)))];
    }

    public Task<byte[]?> FindSaltAsync(string owner, CancellationToken cancellationToken) => payloads.FindAsync(owner, SaltName, cancellationToken);

    /// <summary>Stores a random value that is deleted with the conversation. Returns the one of the first writer, and whether that is this one.</summary>
    public async Task<(byte[] Salt, bool IsNew)> AddSaltAsync(string owner, CancellationToken cancellationToken)
    {
        var salt = JsonSerializer.SerializeToUtf8Bytes(Guid.NewGuid());
        return await TryAddAsync([new(owner, SaltName, payloads.ToStored(owner, salt), MustBeNew: true)], cancellationToken)
            ? (salt, true)
            : (await payloads.AddAsync(owner, SaltName, salt, cancellationToken), false);
    }

    /// <summary>Does nothing if the conversation was forgotten meanwhile.</summary>
    public Task AddAsync(string owner, long position, int index, TranscriptEntry entry, CancellationToken cancellationToken) =>
        AddAsync(ToRow(owner, position, index, entry) with { Follows = NameOf(position, 0) }, cancellationToken);

    /// <summary>Returns an entry as a value that a history can store with its own commit.</summary>
    public NamedValue ToValue(string owner, long position, int index, TranscriptEntry entry) =>
        new(NameOf(position, index), Write(entry), MustBeNew: false) { Owner = owner, Follows = NameOf(position, 0) };

    /// <summary>Stores where a member of a team has undone a call. Does nothing if the team has no such exchange.</summary>
    public Task AddMemberAsync(ExchangeAddress team, ExchangeAddress member, CancellationToken cancellationToken)
    {
        var content = payloads.ToStored(team.Owner, JsonSerializer.SerializeToUtf8Bytes(member));
        var row = new PayloadGroupWriter.Row(team.Owner, MemberNameOf(team.Position, member.Position), content, MustBeNew: false);
        return AddAsync(row with { Follows = NameOf(team.Position, 0) }, cancellationToken);
    }

    public async Task<List<ExchangeAddress>> ReadMembersAsync(ExchangeAddress team, CancellationToken cancellationToken)
    {
        var rows = await _reads.ReadAsync(team.Owner, MemberNameOf(team.Position, 0), MemberNameOf(team.Position + 1, 0), cancellationToken);
        return rows.ConvertAll(row => JsonSerializer.Deserialize<ExchangeAddress>(PayloadStore.Open(team.Owner, row.Content))!);
    }

    /// <summary>Stores the text of an <see cref="Opening"/>. Without a title, it returns false if the conversation does not exist.</summary>
    public async Task<bool> TryAddOpeningAsync(string owner, Opening opening, string text, CancellationToken cancellationToken)
    {
        var row = new PayloadGroupWriter.Row(owner, opening.Name, payloads.ToStored(owner, JsonSerializer.SerializeToUtf8Bytes(text)), MustBeNew: false);
        if (opening.Title is null)
        {
            if (await ReadBeforeAsync(owner, long.MaxValue, limit: 1, cancellationToken) is not { Count: 1 } newest) return false;
            row = row with { Follows = NameOf(newest.Single().Key, 0) };
        }

        await AddAsync(row, cancellationToken);
        return await FindOpeningAsync(owner, opening, cancellationToken) is not null;
    }

    /// <summary>Returns null if the conversation was forgotten.</summary>
    public async Task<string?> FindOpeningAsync(string owner, Opening opening, CancellationToken cancellationToken) =>
        await payloads.FindAsync(owner, opening.Name, cancellationToken) is { } found ? JsonSerializer.Deserialize<string>(found) : null;

    /// <summary>Waits while this node writes the first entry of an exchange. An agent that misses the entry would write it again.</summary>
    public Task WaitForBeginningAsync(long position, CancellationToken cancellationToken) =>
        _beginnings.TryGetValue(position, out var beginning) ? beginning.WaitAsync(cancellationToken) : Task.CompletedTask;

    /// <summary>Returns the entries of one exchange, from an index on.</summary>
    public async Task<List<TranscriptEntry>> ReadAsync(string owner, long position, int from, CancellationToken cancellationToken)
    {
        await WaitForBeginningAsync(position, cancellationToken);
        return (await ReadAsync(owner, NameOf(position, from), NameOf(position + 1, 0), cancellationToken)).ConvertAll(row => row.Entry);
    }

    /// <summary>Returns the exchanges after a position, oldest first.</summary>
    public async Task<ILookup<long, TranscriptEntry>> ReadAfterAsync(string owner, long position, CancellationToken cancellationToken) =>
        Group(await ReadAsync(owner, NameOf(position + 1, 0), NameOf(long.MaxValue, 0), cancellationToken));

    /// <summary>Returns the newest exchanges before a position, oldest first.</summary>
    public async Task<ILookup<long, TranscriptEntry>> ReadBeforeAsync(string owner, long position, int limit, CancellationToken cancellationToken)
    {
        var end = NameOf(position, 0);
        var firsts = await database.ReadAsync(db => db.ReadListAsync<string>(
            $"""
            SELECT hash FROM payloads WHERE owner = {owner} AND hash >= {NameOf(0, 0)} AND hash < {end} AND hash LIKE '%.00000'
            ORDER BY hash DESC LIMIT {limit}
            """,
            cancellationToken));
        return Group(firsts.Count == 0 ? [] : await ReadAsync(owner, firsts[^1], end, cancellationToken));
    }

    /// <summary>Returns the first entry of the oldest exchange from a position on, or null.</summary>
    public async Task<TranscriptEntry?> FindNextAsync(string owner, long position, CancellationToken cancellationToken)
    {
        var rows = await database.ReadAsync(db => db.ReadListAsync<PayloadRow>(
            $"""
            SELECT owner, hash, content FROM payloads WHERE owner = {owner} AND hash >= {NameOf(position, 0)} AND hash < {NameOf(long.MaxValue, 0)}
            ORDER BY hash LIMIT 1
            """,
            cancellationToken));
        return rows is [var row] ? JsonSerializer.Deserialize<TranscriptEntry>(Open(owner, row), ChatInput.Json) : null;
    }

    /// <summary>Returns the first entry of each of these conversations, unless it is larger than this, is damaged, or its key is missing.</summary>
    public async Task<Dictionary<string, TranscriptEntry>> ReadFirstAsync(string[] owners, int maxBytes, CancellationToken cancellationToken)
    {
        var rows = await database.ReadAsync(db => db.ReadListAsync<PayloadRow>(
            $"""
            SELECT column1 AS owner, (
                SELECT CASE WHEN length(content) <= {maxBytes} THEN content END FROM payloads
                WHERE owner = column1 AND hash >= {NameOf(0, 0)} AND hash < {NameOf(long.MaxValue, 0)} ORDER BY hash LIMIT 1) AS content
            FROM (VALUES {new SqlRows(owners.Distinct().Select(object[] (owner) => [owner]))}) owners
            """,
            cancellationToken));
        var firsts = new Dictionary<string, TranscriptEntry>();
        foreach (var row in rows)
        {
            if ((SealKey.IsSealed(row.Content) ? SealKey.TryOpenPayload(row.Owner, row.Content) : row.Content) is not { } stored) continue;

            try
            {
                if (JsonSerializer.Deserialize<TranscriptEntry>(EntryPacking.Unpack(stored), ChatInput.Json) is { Messages: not null } first)
                    firsts.Add(row.Owner, first);
            }
            catch (Exception damaged) when (damaged is InvalidDataException or JsonException)
            {
                // Reading that conversation reports the damage. The others must still be listed.
            }
        }

        return firsts;
    }

    /// <summary>
    /// Returns the JSON of the entries of these exchanges, one after the other. A <see cref="Delta"/> has offsets into it, so an entry must never change,
    /// and those after a gap are left out.
    /// </summary>
    public async Task<Dictionary<long, byte[]>> ReadContentAsync(string owner, long first, long last, CancellationToken cancellationToken)
    {
        var rows = await _reads.ReadAsync(owner, NameOf(first, 0), NameOf(last + 1, 0), cancellationToken);
        return rows.GroupBy(PositionOf).ToDictionary(exchange => exchange.Key, exchange =>
        {
            using var content = new MemoryStream();
            foreach (var row in exchange.TakeWhile((row, index) => row.Hash == NameOf(exchange.Key, index))) content.Write(Open(owner, row));
            return content.ToArray();
        });
    }

    // The digits have a fixed width, so that names sort alike in every collation.
    private static string NameOf(long position, int index) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{position:d19}.{index:d5}");

    private static string MemberNameOf(long team, long member) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}member {team:d19}.{member:d19}");

    private static long PositionOf(PayloadRow row) => long.Parse(row.Hash.AsSpan(Prefix.Length, 19), CultureInfo.InvariantCulture);

    private static byte[] Open(string owner, PayloadRow row) => EntryPacking.Unpack(PayloadStore.Open(owner, row.Content)!);

    private static string PositionNameOf(string taskId) => $"{Prefix}of {TaskIds.Hash(Encoding.UTF8.GetBytes(taskId))}";

    private static ILookup<long, TranscriptEntry> Group(List<(long Position, TranscriptEntry Entry)> rows) =>
        rows.ToLookup(row => row.Position, row => row.Entry);

    private static Statement Insert(PayloadGroupWriter.Row row) =>
        $"INSERT INTO payloads(owner, hash, content) VALUES ({row.Owner}, {row.Name}, {row.Content}) ON CONFLICT DO NOTHING";

    private Statement Require(PayloadGroupWriter.Row row) => row.Follows is null
        ? payloads.NoteWrite(row.Owner)
        : Statement.MustChange($"UPDATE payloads SET owner = owner WHERE owner = {row.Owner} AND hash = {row.Follows}");

    private async Task AddAsync(PayloadGroupWriter.Row row, CancellationToken cancellationToken)
    {
        if (!await TryAddAsync([row], cancellationToken)) await database.WriteAsync([Require(row), Insert(row)], cancellationToken);
    }

    private PayloadGroupWriter.Row ToRow(string owner, long position, int index, TranscriptEntry entry) =>
        new(owner, NameOf(position, index), payloads.ToStored(owner, Write(entry)), MustBeNew: false);

    private byte[] Write(TranscriptEntry entry)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(entry, ChatInput.Json);
        return database.Format >= Feature.ConversationLog ? EntryPacking.Pack(json) : json;
    }

    /// <summary>Waits for a write that has begun, since an exchange that is stopped must know the index of its next entry.</summary>
    private Task<bool> TryAddAsync(PayloadGroupWriter.Row[] rows, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return payloads.Groups.TryAddAsync(rows, CancellationToken.None);
    }

    private async Task<List<(long Position, TranscriptEntry Entry)>> ReadAsync(string owner, string first, string end, CancellationToken cancellationToken)
    {
        var rows = await _reads.ReadAsync(owner, first, end, cancellationToken);
        return rows.ConvertAll(row => (PositionOf(row), JsonSerializer.Deserialize<TranscriptEntry>(Open(owner, row), ChatInput.Json)!));
    }
}
