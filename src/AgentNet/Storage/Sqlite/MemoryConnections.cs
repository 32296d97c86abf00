using LinqToDB;
using LinqToDB.Data;
using LinqToDB.DataProvider.SQLite;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage.Sqlite;

/// <summary>
/// Opens the databases of all test networks with the same options. linq2db translates each query again for options with another connection string,
/// which would take most of a test's time.
/// </summary>
internal static class MemoryConnections
{
    [ThreadStatic]
    private static string? _connectionString;

    private static readonly DataOptions Options =
        new DataOptions().UseConnectionFactory(SQLiteTools.GetDataProvider(SQLiteProvider.Microsoft), _ => new SqliteConnection(_connectionString));

    public static DataConnection Open(string connectionString)
    {
        _connectionString = connectionString;
        var db = new DataConnection(Options);
        Database.Execute(db.OpenDbConnection(), Database.WaitForLock);
        return db;
    }
}
