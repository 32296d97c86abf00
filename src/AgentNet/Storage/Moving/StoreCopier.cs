using System.Data.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Storage.Postgres;
using AgentNet.Storage.Replication;

namespace AgentNet.Storage.Moving;

/// <summary>
/// Copies the rows of a store as they are, so it needs no keys and keeps the format. It stores no position: the rows that the target has stay if they
/// equal the first ones of the source. So it also continues correctly if nodes have changed the source since an interruption.
/// </summary>
internal sealed class StoreCopier(IRowSource source, StoreTables target, Action<MoveProgress> report, CancellationToken cancellationToken)
{
    internal const int BatchRows = 20_000;

    private const long BatchBytes = 32 << 20;
    private const int LongName = 2000;
    private const string Settings = "settings";

    // These settings describe a place, its servers or its nodes, and stay there.
    private static readonly string[] LocalSettings = ["format", MoveMark.Setting, PostgresSchema.LockSetting, DeploymentStore.Setting, ReplicaLock.Setting];
    private static readonly string[] LocalPrefixes = [PostgresSchema.TableSetting, LostWrites.MarkPrefix, WriteLease.SettingsPattern.TrimEnd('%')];

    private MoveProgress _progress;

    /// <summary>Deletes all rows of a table, except the settings that belong to the place.</summary>
    public static void Clear(StoreTables place, string table)
    {
        if (table != Settings)
        {
            place.Clear(table);
            return;
        }

        var deletions = new List<Statement>();
        place.Read(Settings, ["name"], row =>
        {
            if (row[0] is string name && !IsLocal(name)) deletions.Add($"DELETE FROM settings WHERE name = {name}");
        });
        place.Write(deletions);
    }

    /// <summary>Copies all tables, and then reads both sides again to compare them.</summary>
    /// <exception cref="AgentNetException">The target is not complete.</exception>
    public MoveResult Run()
    {
        var tables = source.ReadTables().Where(table => !NodeStore.TableNames.Contains(table.Key)).OrderBy(table => table.Key).ToList();
        _progress = new MoveProgress(IsVerifying: false, "", 0, tables.Sum(table => source.Count(table.Key)));

        // An earlier run may have had a newer copy of the same store as its source.
        foreach (var other in Tables.Names.Except(tables.Select(table => table.Key))) Clear(target, other);
        var kept = tables.Sum(table => WorkOn(table.Key, () => Copy(table.Key, table.Value)));
        CopyRelease();
        target.Finish(source.ReadJournalCounter());

        _progress = _progress with { IsVerifying = true, Rows = 0 };
        var verified = tables.ToDictionary(table => table.Key, table => WorkOn(table.Key, () => Verify(table.Key, table.Value)));
        return new MoveResult(source.Place, target.Place, verified, kept);
    }

    private static bool IsLocal(string setting) =>
        LocalSettings.Contains(setting) || Array.Exists(LocalPrefixes, prefix => setting.StartsWith(prefix, StringComparison.Ordinal));

    private static long SizeOf(object?[] row) => row.Sum(value => value switch { byte[] bytes => bytes.Length, string text => text.Length, _ => 0L });

    /// <summary>The target has the newest schema, which no longer tells the release of the source.</summary>
    private void CopyRelease()
    {
        var tables = source.ReadTables();
        var release = source.FindSetting(DefaultsStore.ReleaseSetting)
            ?? EarlierRelease.OfSchema((table, column) => tables.GetValueOrDefault(table, []).Contains(column)).Name;
        target.Write([StoredSettings.Save(DefaultsStore.ReleaseSetting, release)]);
    }

    private long WorkOn(string table, Func<long> work)
    {
        try
        {
            _progress = _progress with { Table = table };
            report(_progress);
            return work();
        }
        catch (Exception failure) when (failure is DbException or IOException or InvalidDataException)
        {
            throw new AgentNetException(
                "copy-failed",
                $"The table {table} cannot be copied to {target.Place}: {failure.Message.TrimEnd('.')}. {ExplainLongName(table, failure)}"
                + "The source is unchanged, and the same command continues the copy.",
                failure);
        }
    }

    /// <summary>PostgreSQL limits the size of a key, and does not say which row is too large. A step's name is a part of its key.</summary>
    private string ExplainLongName(string table, Exception failure)
    {
        if (table != "payloads" || failure is not DbException refusal || !refusal.IsRefusal()) return "";

        var (owner, length) = ("", 0);
        source.Read(table, ["owner", "hash"], row =>
        {
            if (row is [string task, string name] && name.Length > length) (owner, length) = (task, name.Length);
        });
        return length < LongName ? "" : $"Task '{owner}' has a step whose name has {length} characters. Let that task expire, or forget its thread. ";
    }

    /// <summary>Returns the number of rows that the target had already.</summary>
    private long Copy(string table, string[] columns)
    {
        var before = _progress;
        using var present = Digest(target, table, columns, isCounted: false);
        if (TryAppend(table, columns, present)) return present.Rows;

        _progress = before;
        Clear(target, table);
        using var none = new RowDigest();
        TryAppend(table, columns, none);
        return 0;
    }

    /// <summary>Copies the rows that follow those of the target. Returns false if the source does not begin with these.</summary>
    private bool TryAppend(string table, string[] columns, RowDigest present)
    {
        using var skipped = new RowDigest();
        IRowBatch? batch = null;
        var (rows, bytes) = (0, 0L);
        try
        {
            Read(source, table, columns, isCounted: true, row =>
            {
                if (skipped.Rows < present.Rows) skipped.Add(row);
                else if (skipped.Matches(present)) Append(row);
            });
            batch?.Commit();
            return skipped.Matches(present);
        }
        finally
        {
            batch?.Dispose();
        }

        void Append(object?[] row)
        {
            batch ??= target.BeginBatch(table, columns);
            batch.Add(row);
            bytes += SizeOf(row);
            if (++rows < BatchRows && bytes < BatchBytes) return;

            batch.Commit();
            batch.Dispose();
            batch = null;
            (rows, bytes) = (0, 0);
        }
    }

    /// <summary>Returns the number of rows.</summary>
    private long Verify(string table, string[] columns)
    {
        using var original = Digest(source, table, columns, isCounted: false);
        using var copy = Digest(target, table, columns, isCounted: true);
        return copy.Matches(original) ? copy.Rows : throw new InvalidDataException(
            $"the {copy.Rows} rows of the copy differ from the {original.Rows} of the source. Stop all programs that write to either");
    }

    private RowDigest Digest(IRowSource place, string table, string[] columns, bool isCounted)
    {
        var digest = new RowDigest();
        Read(place, table, columns, isCounted, digest.Add);
        return digest;
    }

    private void Read(IRowSource place, string table, string[] columns, bool isCounted, Action<object?[]> use) => place.Read(table, columns, row =>
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (table != Settings || (row[0] is string name and not DefaultsStore.ReleaseSetting && !IsLocal(name))) use(row);
        if (!isCounted) return;

        _progress = _progress with { Rows = _progress.Rows + 1 };
        report(_progress);
    });
}
