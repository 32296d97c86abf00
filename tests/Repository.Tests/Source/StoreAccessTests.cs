using System.Text.RegularExpressions;

namespace AgentNet.Repository.Tests.Source;

/// <summary>All SQL is in the stores, which write with Database.WriteAsync, so that the database can be replaced in one place.</summary>
public sealed partial class StoreAccessTests
{
    [Fact]
    public void Only_the_stores_use_SQL()
    {
        // The index of a document search is a file of its own.
        var others = FindSources("src")
            .Where(file => !Regex.IsMatch(file, @"/AgentNet/Storage/|((Store|Journal)(\.\w+)?|Row|Tables|/SearchIndex)\.cs$"));
        Find(Sql(), others).ShouldBeEmpty();
    }

    [Fact]
    public void Stores_write_only_through_the_database() => Find(Write(), FindSources("src/AgentNet").Where(IsStore)).ShouldBeEmpty();

    [Fact]
    public void All_SQL_with_values_is_a_statement()
    {
        // These files turn statements into commands, or use a driver for what the store cannot do: copies of files, locks and sessions.
        const string LowLevel = @"/Storage/(Postgres/|Sqlite/)?(Queries|Statement|SchemaChange|Database|TableLock|StoreBackup|\w+Writer)\.cs$"
            + @"|/Storage/Postgres/(IndexBuilder|StatementPreparer|PostgresMigration|Postgres(Dump|Lock|Pooler|Sessions|State))\.cs$"
            + @"|/Storage/Moving/(Store|Sqlite)Tables\.cs$"
            + @"|/Storage/Replication/(CopyReceiver|FilePin|ReplicaFile|WriteMessages)\.cs$";
        Find(RawSql(), FindSources("src/AgentNet").Where(file => !Regex.IsMatch(file, LowLevel))).ShouldBeEmpty();
    }

    private static bool IsStore(string file) => Regex.IsMatch(file, @"((Store|Journal)(\.\w+)?|SignalTables)\.cs$");

    private static IEnumerable<string> FindSources(string folder) => Directory.GetFiles(RepositoryRoot.Find(folder), "*.*", SearchOption.AllDirectories)
        .Where(file => Path.GetExtension(file) is ".cs" or ".razor").Select(file => file.Replace('\\', '/'));

    private static IEnumerable<string> Find(Regex pattern, IEnumerable<string> files)
    {
        var texts = files.ToDictionary(file => file, File.ReadAllText);
        texts.ShouldNotBeEmpty();
        return texts.SelectMany(text => pattern.Matches(text.Value).Select(found => $"{text.Key}: {found.Value}"));
    }

    [GeneratedRegex(@"\busing (LinqToDB|Npgsql|Microsoft\.Data\.Sqlite)\b|""(SELECT|INSERT INTO|UPDATE|DELETE FROM) ")]
    private static partial Regex Sql();

    [GeneratedRegex(@"(database\.Open|\bdb\.(Insert\w*|BulkCopy\w*|Execute(Async)?|Run)|\)\s*\.(Set|Update(Async)?|Delete(Async)?))\(")]
    private static partial Regex Write();

    [GeneratedRegex(@"\bdb\s*\.(Execute|Query|FromSql|SetCommand)\w*|DataParameter|CommandText|NpgsqlCommand|Statement\.Create|AppendLiteral")]
    private static partial Regex RawSql();
}
