using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Storage.Moving;

/// <summary>
/// Moves a store to another place, of any kind. The target is closed to nodes from its first table on. Once it is verified, the source is closed, and
/// only then the target is opened. So wherever the process dies, nodes can use at most one of them.
/// </summary>
internal sealed class StoreMover(Action<MoveProgress> report, CancellationToken cancellationToken)
{
    // A database needs a moment to notice that an earlier run was killed.
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Whether another store in the target is deleted. Otherwise it is refused.</summary>
    public bool Replaces { get; init; }

    /// <summary>Gets what a replica waits for.</summary>
    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <exception cref="AgentNetException">The store has not moved.</exception>
    public MoveResult Move(AgentNetOptions from, AgentNetOptions to)
    {
        using var sourceDatabase = new Database(from);
        using var targetDatabase = new Database(to);
        using var source = Open("source", () => OpenSource(sourceDatabase, from));
        using var target = Open("target", () => StoreTables.Of(targetDatabase));
        return Explain(() => Move(source, target));
    }

    /// <summary>Copies a backup, which stays as it is.</summary>
    public MoveResult Restore(IRowSource backup, Database to)
    {
        using var target = Open("target", () => StoreTables.Of(to));
        return Explain(() =>
        {
            MoveMark.Parse(backup.FindSetting(MoveMark.Setting))?.ThrowIfClosed();
            var mark = Describe(backup);
            mark = Begin(target, mark, () => CheckTarget(target, mark.StoreId, isRestore: true));
            var result = new StoreCopier(backup, target, report, cancellationToken).Run();
            target.Write((mark with { State = MoveState.Arrived }).Save());
            return result;
        });
    }

    /// <summary>Makes the copy that a move has left behind usable again. Returns the place that the store had moved to.</summary>
    public string Reopen(AgentNetOptions options)
    {
        using var database = new Database(options);
        using var store = Open("store", () => OpenSource(database, options));
        return Explain(() =>
        {
            if (store.FindSetting("id") is not null) LockSource(store);
            if (store.Mark is not { State: MoveState.Left } mark)
                throw new AgentNetException("invalid-request", $"No store has moved away from {store.Place}, so there is nothing to reopen.");

            store.Write(mark.Remove());
            return mark.OtherPlace;
        });
    }

    /// <summary>Runs a replica without its node, until a command on another one has moved or reopened the store.</summary>
    public void Assist(AgentNetOptions options)
    {
        using var database = new Database(options);
        using var store = Open("store", () => OpenSource(database, options));
        if (store is not ReplicaTables { IsReplica: true } replica)
            throw new AgentNetException("invalid-request", $"There is no replica in {store.Place}. Only a replicated store needs this command.");
        if (!Explain(replica.TryAssist)) throw NewInUseException(store);
    }

    private static StoreTables Open(string role, Func<StoreTables> open)
    {
        StoreTables? tables = null;
        try
        {
            tables = open();
            tables.FindSetting("id");
            return tables;
        }
        catch (DbException failure)
        {
            tables?.Dispose();
            throw new AgentNetException("store-unavailable", $"The {role} cannot be opened: {failure.Message}", failure);
        }
    }

    private static T Explain<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception failure) when (failure is DbException or IOException or UnauthorizedAccessException or SocketException)
        {
            throw new AgentNetException("copy-failed", $"{failure.Message.TrimEnd('.')}. Correct that, and run the same command again.", failure);
        }
    }

    private static AgentNetException NewInUseException(StoreTables store) =>
        new("store-in-use", $"A node or another move uses the store in {store.Place}. Stop all nodes, and run the command again.");

    /// <summary>Returns the mark for a new copy of the source.</summary>
    private static MoveMark Describe(IRowSource source)
    {
        var id = source.FindSetting("id") ?? throw new AgentNetException("store-unavailable", $"There is no store in {source.Place}.");
        var format = MoveMark.Parse(source.FindSetting(MoveMark.Setting)) is { State: MoveState.Left } left
            ? left.Format
            : int.Parse(source.FindSetting("format") ?? $"{Formats.Oldest}", CultureInfo.InvariantCulture);
        if (format > Database.NewestFormat)
        {
            throw new AgentNetException(
                "store-format", $"The store has format {format}, and this build reads {Database.NewestFormat}. Use the tool of the release that wrote it.");
        }

        RefuseUnknownTables(source);
        return new MoveMark(MoveState.Arriving, Guid.NewGuid().ToString("n"), id, source.Place, format);
    }

    private static void RefuseUnknownTables(IRowSource place)
    {
        var unknown = place.ReadTables().SelectMany(table => Tables.Columns.Contains(table.Key)
            ? table.Value.Except(Tables.Columns[table.Key]).Select(column => $"{table.Key}.{column}")
            : [table.Key]).ToList();
        if (unknown.Count == 0) return;

        throw new AgentNetException(
            "store-format",
            $"The store in {place.Place} has tables or columns that this build cannot copy: {string.Join(", ", unknown)}. "
            + "Use the tool of the release that wrote them. If they are your own, remove them from the store first.");
    }

    /// <summary>Returns whether an earlier run has finished this move.</summary>
    private static bool CheckSource(StoreTables source, StoreTables target)
    {
        if (source.Mark is { State: MoveState.Left } left && target.Mark is { State: not MoveState.Left } reached && reached.MoveId == left.MoveId)
            return reached.State == MoveState.Arrived;

        source.Mark?.ThrowIfClosed();
        if (source.FindSetting("id") is not { } id)
        {
            throw new AgentNetException(
                "store-unavailable", $"There is no store in {source.Place}. Name it with --from, or give the command the settings of a node.");
        }

        // Even --replace must not delete work that only the target has.
        if (target.Mark is null or { State: MoveState.Arrived } && target.FindSetting("id") == id && target.ReadJournalCounter() > source.ReadJournalCounter())
        {
            throw new AgentNetException(
                "store-exists",
                $"There is a newer copy of this store in {target.Place}, on which nodes have worked since. Start the nodes on that copy. "
                + "To give up its work, move to another database or schema.");
        }

        // The standby could take over with a copy that lacks the mark.
        if (source.FindSetting("standby-lease") is null) return false;

        throw new AgentNetException(
            "store-in-use", $"The store in {source.Place} has a standby region. Stop its nodes too, and run `agentnet standby disable` first.");
    }

    private StoreTables OpenSource(Database database, AgentNetOptions options) =>
        options.IsReplicated ? new ReplicaTables(database, options, Log, cancellationToken) : StoreTables.Of(database);

    private MoveResult Move(StoreTables source, StoreTables target)
    {
        if (source.Place == target.Place)
            throw new AgentNetException("invalid-request", $"The source and the target are both {source.Place}. Name another place with --from or --to.");

        // A mistake is refused before anything waits or changes. All is checked again under the locks.
        var done = new MoveResult(source.Place, target.Place, new Dictionary<string, long>(), KeptRows: 0);
        if (CheckSource(source, target)) return done;

        CheckTarget(target, Describe(source).StoreId, isRestore: false);
        LockSource(source);
        if (CheckSource(source, target)) return done;

        // A node that was cut off from the database has lost its lock. If it returns, it exits for lack of its row.
        if (source.ReadTables().ContainsKey("nodes")) source.Write([$"DELETE FROM nodes"]);
        var mark = Describe(source);
        mark = Begin(target, mark, () => CheckTarget(target, mark.StoreId, isRestore: false));
        var result = new StoreCopier(source, target, report, cancellationToken).Run();
        source.Write((mark with { State = MoveState.Left, OtherPlace = target.Place }).Save());
        target.Write((mark with { State = MoveState.Arrived }).Save());
        return result;
    }

    /// <summary>Locks the target, and gives it its tables and its mark. Returns that mark, which has the id of an unfinished move if there is one.</summary>
    private MoveMark Begin(StoreTables target, MoveMark mark, Action check)
    {
        check();
        Lock(target);
        target.Create(() =>
        {
            check();
            if (target.Mark is { State: MoveState.Arriving } earlier && earlier.StoreId == mark.StoreId) mark = mark with { MoveId = earlier.MoveId };
            else foreach (var table in Tables.Names) StoreCopier.Clear(target, table);
            target.Write(mark.Save());
        });
        Lock(target);
        return mark;
    }

    /// <summary>Refuses a target that has a store, unless it is an unfinished copy of this one, or the copy that this one has left behind.</summary>
    private void CheckTarget(StoreTables target, string storeId, bool isRestore)
    {
        var mark = target.Mark;
        var id = mark?.StoreId ?? target.FindSetting("id");
        var isOwnCopy = id == storeId && (mark?.State == MoveState.Arriving || (mark?.State == MoveState.Left && !isRestore));
        if (id is null || isOwnCopy || (Replaces && target is PostgresTables))
        {
            RefuseUnknownTables(target);
            return;
        }

        var tasks = target.ReadTables().ContainsKey("tasks") ? target.Count("tasks") : 0;
        var advice = target is not PostgresTables ? "Choose another folder, or move its agentnet.db elsewhere."
            : isRestore ? "Name another database or schema."
            : "Choose another database or schema. If a node has created that store by mistake, stop the node and add --replace, which deletes the store.";
        throw new AgentNetException(
            "store-exists",
            $"There is {(id == storeId ? "a copy of this store" : "another store")} in {target.Place}, with {tasks} ended or sleeping tasks. {advice}");
    }

    private void LockSource(StoreTables store)
    {
        if (store is SqliteTables { IsReplica: true } and not ReplicaTables)
        {
            throw new AgentNetException(
                "store-in-use",
                $"There is a replica in {store.Place}, and the others may have newer data. Run the command with the settings of its node, and with --to. "
                + "If the others are lost, delete the subfolder 'replica' first.");
        }

        Lock(store);
    }

    private void Lock(StoreTables store)
    {
        for (var clock = Stopwatch.StartNew(); !store.TryLock(); cancellationToken.WaitHandle.WaitOne(LockInterval))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (clock.Elapsed > LockTimeout) throw NewInUseException(store);
        }
    }
}
