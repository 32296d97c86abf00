using Microsoft.Data.Sqlite;

namespace BrowserTests.SupportDesk;

/// <summary>Processes of the sample SupportDesk.</summary>
internal sealed class DeskNodes() : ProgramNodes(Sample("SupportDesk"))
{
    /// <summary>Runs SQL on the shop's database, and returns the first value.</summary>
    public object? Query(string sql)
    {
        using var shop = new SqliteConnection($"Data Source={Folder}/shop.db;Pooling=false");
        shop.Open();
        using var command = new SqliteCommand(sql, shop);
        return command.ExecuteScalar();
    }
}
