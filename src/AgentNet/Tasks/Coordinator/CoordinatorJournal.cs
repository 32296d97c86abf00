using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Sealing;
using AgentNet.Storage.Postgres;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Mapping;

namespace AgentNet.Storage;

/// <summary>Writes the coordinator's rows in Akka's journal, and reads them for event streams that begin in the past.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class CoordinatorJournal(Database database)
{
    public const string PersistenceId = "coordinator";

    private const int TurnsAtOnce = 100;

    private CancellationToken _serverChanged;

    public string StoreId => database.StoreId;

    /// <inheritdoc cref="Database.ServerChanged"/>
    internal CancellationToken ServerChanged => database.ServerChanged;

    /// <summary>Whether this node knows that no server accepts writes.</summary>
    internal bool IsUnavailable => database.ServerProblem is not null;

    /// <summary>The last turn that the database has confirmed to a coordinator on this node.</summary>
    internal long LastWrittenTurn { get; private set; }

    /// <summary>The longest id of an agent that the journal takes. Akka.Persistence.Sql gives PostgreSQL a column of 255 characters.</summary>
    internal int MaxAgentIdLength => database.IsPostgres ? 255 - SystemNames.AgentJournalPrefix.Length : int.MaxValue;

    private Batcher<long, List<Turn>> SharedReads => field ??= new(ReadAllAsync);

    /// <summary>Returns the next stored turns after this one, up to a gap. With 0, it begins after the last gap.</summary>
    public async Task<List<Turn>> ReadAsync(long after, CancellationToken cancellationToken = default)
    {
        var rows = await database.ReadAsync(async db =>
        {
            var all = db.GetTable<JournalRow>().Where(row => row.PersistenceId == PersistenceId && !row.IsDeleted);
            if (after == 0)
                after = await all.Where(row => !all.Any(last => last.SequenceNumber == row.SequenceNumber - 1)).MaxAsync(row => row.SequenceNumber, cancellationToken) - 1;

            // The turns of a large batch have a megabyte each.
            var (page, bytes) = (new List<byte[]>(), 0);
            var next = all.Where(row => row.SequenceNumber > after).OrderBy(row => row.SequenceNumber).Take(TurnsAtOnce).Select(row => row.Message);
            await foreach (var message in next.AsAsyncEnumerable().WithCancellation(cancellationToken))
            {
                page.Add(message);
                if ((bytes += message.Length) >= BytesPerPage) break;
            }

            return page;
        });
        var turns = rows.ConvertAll(row => TextSeal.Open(Turn.Parser.ParseFrom(row)));
        return [.. turns.TakeWhile((turn, index) => turn.Sequence == turns[0].Sequence + index)];
    }

    /// <summary>Like <see cref="ReadAsync"/>, but readers of the same moment share the turns. Under overload, all streams are behind.</summary>
    internal Task<List<Turn>> ReadSharedAsync(long after, CancellationToken cancellationToken) => SharedReads.SendAsync(after, cancellationToken);

    /// <summary>
    /// Writes an empty turn in place of the last one that the database has lost, so that the next turns get numbers that no client has seen.
    /// Fails if that turn exists: another coordinator has written it.
    /// </summary>
    public void Skip(long lostTurn) => database.Write([Insert([new Turn { Sequence = lostTurn }]), LostWrites.Record(database.Clock.GetUtcNow())]);

    /// <summary>Called by a coordinator that has read the journal. Its turns follow those of that server, and no other one may get them.</summary>
    internal void BeginEpoch(CancellationToken serverChanged) => _serverChanged = serverChanged;

    /// <summary>Writes turns. Fails if one of them exists: another coordinator has written it.</summary>
    internal async Task WriteAsync(IReadOnlyList<Turn> turns, CancellationToken cancellationToken)
    {
        var insert = Insert(database.Seal?.Texts is { } seal ? [.. turns.Select(seal.Seal)] : turns);
        if (_serverChanged.IsCancellationRequested) throw PostgresConnector.NewServerChangedException();

        await database.WriteHereAsync([insert], cancellationToken);
        LastWrittenTurn = turns[^1].Sequence;
    }

    /// <summary>Prepares a snapshot for the store.</summary>
    internal void Seal(CoordinatorSnapshot snapshot) => database.Seal?.Texts?.Seal(snapshot);

    /// <summary>Returns the turns after each of these. A turn is parsed once, if several positions need it.</summary>
    internal async Task<List<Turn>[]> ReadAllAsync(List<long> positions)
    {
        var (found, page) = (new Dictionary<long, List<Turn>>(), new List<Turn>());
        foreach (var after in positions.Distinct().Order())
        {
            if (!page.Exists(turn => turn.Sequence == after + 1)) page = await ReadAsync(after);
            found[after] = page.FindAll(turn => turn.Sequence > after);
        }

        return [.. positions.Select(after => found[after])];
    }

    private Statement Insert(IReadOnlyList<Turn> turns) => Insert(turns, database.Clock.GetUtcNow().UtcTicks);

    private static Statement Insert(IReadOnlyList<Turn> turns, long now) =>
        $"""
        INSERT INTO journal(persistence_id, sequence_number, message, manifest, identifier, created, deleted, writer_uuid)
        VALUES {turns.Select(object[] (turn) => [PersistenceId, turn.Sequence, turn.Write(), ProtobufSerializer.TurnManifest, ProtobufSerializer.Id, now, false, ""])}
        """;

    [Table("journal")]
    private sealed class JournalRow
    {
        [Column("persistence_id")] public string PersistenceId { get; init; } = "";
        [Column("sequence_number")] public long SequenceNumber { get; init; }
        [Column("deleted")] public bool IsDeleted { get; init; }
        [Column("message")] public byte[] Message { get; init; } = [];
    }
}
