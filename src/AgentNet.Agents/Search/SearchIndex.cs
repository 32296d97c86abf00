using System.Security.Cryptography;
using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Files;
using AgentNet.ReadyAgents.Text;
using Microsoft.Data.Sqlite;

namespace AgentNet.ReadyAgents.Search;

/// <summary>A passage that was found; the higher its score, the better.</summary>
internal sealed record Passage(string Path, int Line, string Text, double Score);

/// <summary>
/// The full-text index of one folder: a SQLite file, which all tasks and processes of this machine may use at the same time.
/// Readers never wait, and writers wait only for each other.
/// </summary>
internal sealed class SearchIndex : IDisposable
{
    private const int Format = 1;
    private const int SqliteBusy = 5;

    // The beginning of each stored hash. Increase it when texts are cut into passages in another way: documents are then indexed again, also by
    // an earlier version that shares the index.
    private const string Segmentation = "2:";

    // The rowid of a passage is the id of its document, followed by its position in so many bits. That saves a column and a second index.
    private const int PositionBits = 20;

    // The terms are already in the form in which they are searched for, so SQLite must neither split nor change them.
    private const string Tables = """
        CREATE TABLE documents (id INTEGER PRIMARY KEY, path TEXT NOT NULL UNIQUE, hash TEXT NOT NULL, passage_count INTEGER NOT NULL);
        CREATE VIRTUAL TABLE passages USING fts5(
            terms, text UNINDEXED, line UNINDEXED,
            tokenize = "unicode61 remove_diacritics 0 categories 'L* N* M* Co'");
        """;

    private readonly SqliteConnection _connection;

    // A pooled connection would continue to use a file that has been deleted.
    private SearchIndex(string file) =>
        _connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ConnectionString);

    public long DocumentCount => (long)Command("SELECT count(*) FROM documents").ExecuteScalar()!;

    /// <summary>Opens the index of a folder, or creates it.</summary>
    public static SearchIndex Open(string indexes, string folder)
    {
        Directory.CreateDirectory(indexes);
        var index = new SearchIndex(FileOf(indexes, folder));
        try
        {
            index._connection.Open();
            index.Prepare();
            return index;
        }
        catch
        {
            index.Dispose();
            throw;
        }
    }

    public static bool Exists(string indexes, string folder) => File.Exists(FileOf(indexes, folder));

    /// <summary>Adds all documents or none. Returns how many were new or changed.</summary>
    public int Add(IEnumerable<Document> documents, CancellationToken cancellationToken = default)
    {
        using var transaction = Begin(cancellationToken);
        var changed = documents.Count(Add);
        transaction.Commit();
        return changed;
    }

    /// <summary>Removes all documents but these. Returns how many were removed.</summary>
    public int Retain(IReadOnlySet<string> paths, CancellationToken cancellationToken = default)
    {
        using var transaction = Begin(cancellationToken);
        var gone = new List<long>();
        using (var known = Command("SELECT id, path FROM documents").ExecuteReader())
            while (known.Read())
                if (!paths.Contains(known.GetString(1))) gone.Add(known.GetInt64(0));
        gone.ForEach(Delete);
        transaction.Commit();
        return gone.Count;
    }

    /// <summary>Returns the best passages by BM25. Equally good ones are sorted by path and line, whenever they were added.</summary>
    public IReadOnlyList<Passage> Find(SearchQuery query, int limit)
    {
        if (query.Phrases.Count == 0) return [];

        using var found = Command(
            """
            SELECT documents.path, passages.line, passages.text, bm25(passages) AS badness
            FROM passages JOIN documents ON documents.id = passages.rowid >> 20
            WHERE passages MATCH $match
            ORDER BY badness, documents.path, CAST(passages.line AS INTEGER), passages.rowid
            LIMIT $limit
            """,
            ("$match", string.Join(query.All ? " AND " : " OR ", query.Phrases.Select(phrase => Match(phrase, query.HasRelated)))),
            ("$limit", limit)).ExecuteReader();
        var passages = ReadPassages(found);
        return query.HasRelated && ReadAll(limit) is { } all ? [.. passages.UnionBy(all, passage => (passage.Path, passage.Line, passage.Text))] : passages;
    }

    /// <summary>Returns the weight of each term of a query: the fewer passages have it, the higher.</summary>
    public IReadOnlyDictionary<string, double> Weigh(SearchQuery query)
    {
        var all = CountPassages();
        return query.Terms.ToDictionary(term => term, term =>
        {
            var matching = (long)Command("SELECT count(*) FROM passages WHERE passages MATCH $match", ("$match", Match([term], query.HasRelated))).ExecuteScalar()!;
            return Math.Log(1 + ((all + 1.0) / (matching + 1.0)));
        });
    }

    public void Dispose() => _connection.Dispose();

    private long CountPassages() => (long)Command("SELECT coalesce(sum(passage_count), 0) FROM documents").ExecuteScalar()!;

    /// <summary>
    /// Returns all passages, or null if there are more than the limit. Small folders are searched as a whole, since the index finds only the
    /// beginning of a word, and not the "regatta" in "Sommerregatta".
    /// </summary>
    public IReadOnlyList<Passage>? ReadAll(int limit)
    {
        if (CountPassages() > limit) return null;

        using var all = Command(
            """
            SELECT documents.path, passages.line, passages.text, 0.0
            FROM passages JOIN documents ON documents.id = passages.rowid >> 20
            ORDER BY documents.path, passages.rowid
            """).ExecuteReader();
        return ReadPassages(all);
    }

    private static List<Passage> ReadPassages(SqliteDataReader reader)
    {
        var passages = new List<Passage>();
        while (reader.Read()) passages.Add(new Passage(reader.GetString(0), reader.GetInt32(1), reader.GetString(2), -reader.GetDouble(3)));
        return passages;
    }

    private void Prepare()
    {
        if (ReadFormat() == 0)
        {
            Command("PRAGMA journal_mode = WAL").ExecuteNonQuery();
            using var transaction = Begin(CancellationToken.None);
            if (ReadFormat() == 0) Command($"{Tables} PRAGMA user_version = {Format}").ExecuteNonQuery();
            transaction.Commit();
        }

        if (ReadFormat() is var format and not Format)
            throw new PermanentTaskException(
                "index-format", $"'{_connection.DataSource}' has format {format}, and this build reads {Format}. Delete the file and index again.");
    }

    private long ReadFormat() => (long)Command("PRAGMA user_version").ExecuteScalar()!;

    private bool Add(Document document)
    {
        using (var known = Command("SELECT id, hash FROM documents WHERE path = $path", ("$path", document.Path)).ExecuteReader())
        {
            if (known.Read())
            {
                if (known.GetString(1) == Segmentation + document.Hash) return false;
                Delete(known.GetInt64(0));
            }
        }

        var id = (long)Command(
            "INSERT INTO documents (path, hash, passage_count) VALUES ($path, $hash, 0) RETURNING id",
            ("$path", document.Path), ("$hash", Segmentation + document.Hash)).ExecuteScalar()!;
        using var insert = Command(
            "INSERT INTO passages (rowid, terms, text, line) VALUES ($id, $terms, $text, $line)", ("$id", 0), ("$terms", ""), ("$text", ""), ("$line", 0));
        var count = 0L;
        foreach (var passage in Passages.In(document.Text).Take(1 << PositionBits))
        {
            insert.Parameters["$id"].Value = (id << PositionBits) | count++;
            insert.Parameters["$terms"].Value = string.Join(' ', Words.Terms(document.Text, passage));
            insert.Parameters["$text"].Value = passage.In(document.Text);
            insert.Parameters["$line"].Value = passage.Line;
            insert.ExecuteNonQuery();
        }

        Command("UPDATE documents SET passage_count = $count WHERE id = $id", ("$count", count), ("$id", id)).ExecuteNonQuery();
        return true;
    }

    private void Delete(long id) => Command(
        "DELETE FROM passages WHERE rowid BETWEEN $first AND $last; DELETE FROM documents WHERE id = $id",
        ("$id", id), ("$first", id << PositionBits), ("$last", ((id + 1) << PositionBits) - 1)).ExecuteNonQuery();

    /// <summary>Becomes the only writer. It waits for another one as long as the task is not cancelled.</summary>
    private SqliteTransaction Begin(CancellationToken cancellationToken)
    {
        _connection.DefaultTimeout = 1;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return _connection.BeginTransaction();
            }
            catch (SqliteException locked) when (locked.SqliteErrorCode == SqliteBusy)
            {
                // Another task or process is writing.
            }
        }
    }

    private SqliteCommand Command(string sql, params (string Name, object Value)[] parameters)
    {
        var command = _connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (name, value) in parameters) command.Parameters.AddWithValue(name, value);
        return command;
    }

    private static string Match(IReadOnlyList<string> phrase, bool hasRelated) =>
        hasRelated && phrase is [var term] ? $"({Quote(phrase)} OR {Quote([WordSimilarity.StemOf(term)])} *)" : Quote(phrase);

    // The quotation marks keep AND, OR, NOT and NEAR from being operators.
    private static string Quote(IReadOnlyList<string> phrase) => $"\"{string.Join(' ', phrase)}\"";

    /// <summary>Returns a file name that begins with the folder's name, for people, and has a hash of its path, to be unique.</summary>
    private static string FileOf(string indexes, string folder)
    {
        var name = string.Concat(Path.GetFileName(folder).Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_').Take(32));
        return Path.Combine(indexes, $"{name}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder)).AsSpan(0, 8))}.db");
    }
}
