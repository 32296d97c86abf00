using LinqToDB.Data;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// Changes the schema without holding up the running nodes. While a change waits for a lock, as during a dump, all queries of that table wait behind
/// it. So it gives up soon, and tries again when the sessions that held the lock have let go.
/// </summary>
internal static class SchemaLocks
{
    /// <summary>It is shorter than PostgreSQL's wait before it ends a deadlock, so that the change gives way, and not a running node.</summary>
    public static readonly SqlPart Limit = new("SET LOCAL lock_timeout = '500ms'");

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <param name="change">Runs a transaction that has the <see cref="Limit"/>.</param>
    /// <param name="report">Gets a sentence about each session that it waits for.</param>
    public static void Run(Database database, Action change, Action<string> report, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                change();
                return;
            }
            catch (PostgresException busy) when (busy.SqlState is PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.DeadlockDetected)
            {
                WaitForHolders(database, report, cancellationToken);
            }
        }
    }

    private static void WaitForHolders(Database database, Action<string> report, CancellationToken cancellationToken)
    {
        var changes = Tables.FindMissing(database.Read(PostgresCatalog.Read), database.Schema.Name);
        var holders = database.Read(db => FindHolders(db, database.Schema.Name, changes));
        var isReported = false;
        do
        {
            cancellationToken.WaitHandle.WaitOne(PollInterval);
            cancellationToken.ThrowIfCancellationRequested();

            // Short transactions come and go all the time.
            holders = [.. holders.Intersect(database.Read(db => FindHolders(db, database.Schema.Name, changes)))];
            if (!isReported) holders.DistinctBy(holder => holder.Process).ToList().ForEach(holder => report(holder.Describe()));
            isReported = true;
        }
        while (holders.Count > 0);
    }

    private static List<Holder> FindHolders(DataConnection db, string schema, List<SchemaChange> changes) => db.ReadList(
        row => new Holder(row.GetString(0), row.GetBoolean(1), row.GetInt32(2), row.GetString(3), row.GetString(4), row.GetString(5)),
        $"""
        SELECT relname::text, mode = 'AccessShareLock', COALESCE(pid, 0), virtualtransaction, COALESCE(application_name, ''), COALESCE(usename::text, '')
        FROM pg_locks JOIN pg_class ON pg_class.oid = relation JOIN pg_namespace ON pg_namespace.oid = relnamespace LEFT JOIN pg_stat_activity USING (pid)
        WHERE granted AND nspname::text = {schema} AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
        """).FindAll(holder => changes.Exists(change => change.LockedTable == holder.Table && !(holder.OnlyReads && change.CreatesIndex)));

    private sealed record Holder(string Table, bool OnlyReads, int Process, string Transaction, string Application, string User)
    {
        public string Describe() =>
            $"The table '{Table}' must be changed, and the session {Process} of PostgreSQL holds a lock on it (application '{Application}', user '{User}'). "
            + $"The change waits until that transaction ends. To end it now: SELECT pg_terminate_backend({Process})";
    }
}
