using System.Data.Common;
using AgentNet.Storage.Postgres;
using Microsoft.Data.Sqlite;
using Npgsql;
using SQLitePCL;

namespace AgentNet.Storage;

/// <summary>Recognizes the same errors in SQLite and PostgreSQL.</summary>
internal static class DatabaseErrors
{
    /// <summary>Whether the database rejected the content of a row, so that trying again would not help.</summary>
    public static bool IsRefusal(this DbException error) => error is SqliteException sqlite
        ? sqlite.SqliteErrorCode is raw.SQLITE_TOOBIG or raw.SQLITE_CONSTRAINT or raw.SQLITE_MISMATCH

        // Classes of PostgreSQL: data exceptions, violated constraints, exceeded limits.
        : error.SqlState?[..2] is "22" or "23" or "54";

    /// <summary>Whether a row with the same key exists.</summary>
    public static bool IsDuplicate(this DbException error) =>
        error is SqliteException { SqliteErrorCode: raw.SQLITE_CONSTRAINT } or { SqlState: PostgresErrorCodes.UniqueViolation };

    public static bool LacksPrivilege(this DbException error) => error.SqlState == PostgresErrorCodes.InsufficientPrivilege;

    /// <summary>Whether PostgreSQL or its pooler has refused the user name or the password.</summary>
    public static bool IsSignInRefused(this DbException error) =>
        error is PostgresException refused && (refused.SqlState.StartsWith("28", StringComparison.Ordinal) || PostgresPooler.IsSignInRefused(refused));
}
