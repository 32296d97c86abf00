using System.Buffers;
using System.Collections;
using System.Data.Common;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.Messages;
using AgentNet.Storage;
using Google.Protobuf;
using LinqToDB.Data;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Tests.Profiles;

/// <summary>
/// Fails the stop of a node if its store has a payload that is not encrypted, or if a text from an encrypted one is readable elsewhere: in the store,
/// a backup or the data folder. It compares bytes, each as one character.
/// </summary>
internal sealed class PlainTextSearch(IServiceProvider services) : IHostedService
{
    // Shorter texts also occur by chance. Of longer ones, the beginning is enough. It must end within the id of a run: the id of a message adds a
    // hyphen to that, and so does the row number 45 in an index.
    private const int MinLength = 8;
    private const int MaxLength = 53;

    // What docs/security.md names as not encrypted, by the end of the name of a field or column. Descriptors and the schema come from code.
    private static readonly string[] OpenFields =
    [
        ".id", "_id", ".owner", ".hash", ".name", ".labels", ".capability", ".agent", ".topic", ".awaited_signals", ".trace_parent", ".message", ".code",
        ".person", ".addressee", "TaskStep.what", "TaskStep.member", "decisions.tool", "audit.action", "state.content", "descriptors.content",
    ];

    private readonly HashSet<string> _secrets = [];
    private readonly List<string> _open = [.. Tables.IndexNames];
    private readonly List<(string Place, string Content)> _closed = [];
    private readonly SortedSet<string> _findings = [];

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken)
    {
        // A node that joins learns late where its store is, so the store is not a parameter.
        var database = services.GetRequiredService<Database>();
        if (database.StoreId == "") return Task.CompletedTask;

        // Other nodes may still write. The journal is read last, so that it explains everything that was read before.
        ReadFiles(database);
        using var db = database.Open();
        foreach (var table in Tables.Names.OrderBy(table => table == "journal"))
        {
            try
            {
                ReadTable(db, table);
            }
            catch (DbException) when (table is "journal" or "tags" or "snapshot")
            {
                // Akka.NET creates these tables when they are first used.
            }
        }

        var open = string.Join('\n', _open.Distinct());
        var secrets = _secrets.Where(secret => !open.Contains(secret, StringComparison.Ordinal)).ToArray();
        var any = SearchValues.Create(secrets, StringComparison.Ordinal);
        foreach (var (place, content) in _closed)
        {
            // A search for each secret by itself would take many minutes in a large store.
            for (var from = 0; content.AsSpan(from).IndexOfAny(any) is >= 0 and var offset; from += offset + 1)
            {
                var rest = content.Substring(from + offset, Math.Min(MaxLength, content.Length - from - offset));
                _findings.Add($"'{Array.Find(secrets, secret => rest.StartsWith(secret, StringComparison.Ordinal))}' is readable in {place}");
            }
        }

        return _findings.Count == 0 ? Task.CompletedTask : throw new InvalidOperationException($"The store is sealed, but:\n{string.Join('\n', _findings)}");
    }

    private static string ToText(object value) => Encoding.Latin1.GetString(value as byte[] ?? Encoding.UTF8.GetBytes($"{value}"));

    private void ReadFiles(Database database)
    {
        var folder = Path.GetDirectoryName(database.Path)!;
        if (!Directory.Exists(folder)) return;

        var backup = Path.Combine(folder, $"{Guid.NewGuid():n}.backup");
        if (!database.IsPostgres) StoreBackup.Create(database, backup);

        // Search indexes are copies of files that are not encrypted either.
        foreach (var name in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(folder, path)))
        {
            if (name.StartsWith("indexes", StringComparison.Ordinal)) continue;

            try
            {
                using var file = new FileStream(Path.Combine(folder, name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
                using var reader = new StreamReader(file, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
                _closed.Add((name, reader.ReadToEnd()));
            }
            catch (IOException)
            {
                // A lock, or a file that another node has just deleted.
            }
        }

        File.Delete(backup);
    }

    private void ReadTable(DataConnection db, string table)
    {
        using var rows = db.ExecuteReader($"SELECT * FROM {table}");
        var row = rows.Reader!;
        _open.AddRange(Enumerable.Range(0, row.FieldCount).Select(row.GetName));
        while (row.Read())
        {
            for (var column = 0; column < row.FieldCount; column++) Add($"{table}.{row.GetName(column)}", row.GetValue(column));

            if (table == "payloads") ReadPayload((string)row["owner"], (byte[])row["content"]);
            else if (table == "journal") ReadMessage($"{row["manifest"]}", row["message"]);
            else if (table == "snapshot") ReadMessage($"{row["manifest"]}", row["snapshot"]);
            else if (table == "tasks") ReadMessage(nameof(TaskInfo), row["info"]);
            else if (table == "dead_letters") ReadMessage(nameof(DeadLetter), row["content"]);
            else if (table == "schedules") Read(nameof(Schedule), Schedule.Parser.ParseFrom((byte[])row["definition"]));
        }
    }

    // The column journal.message is an event, not the message of an error.
    private void Add(string field, object value)
    {
        if (field != "journal.message" && Array.Exists(OpenFields, end => field.EndsWith(end, StringComparison.Ordinal))) _open.Add(ToText(value));
        else _closed.Add((field, ToText(value)));
    }

    private void ReadPayload(string owner, byte[] content)
    {
        var plain = PayloadStore.Open(owner, content);
        if (plain == content) _findings.Add($"a payload of '{owner}' is not encrypted");
        AddSecrets(plain);
    }

    private void ReadMessage(string type, object content) => Read(type, new ProtobufSerializer(null!).FromBinary((byte[])content, type));

    private void Read(string field, object? value)
    {
        switch (value)
        {
            case Payload { BodyCase: Payload.BodyOneofCase.Inline } payload:
                if (payload is { SealedFor: "", Inline.Length: > 0 }) _findings.Add($"{field} is not encrypted: {payload.Inline.ToStringUtf8()}");
                if (payload.TryRead(out var content)) AddSecrets(content);
                break;
            case IMessage message:
                foreach (var part in message.Descriptor.Fields.InFieldNumberOrder())
                    Read($"{message.Descriptor.Name}.{part.Name}", part.Accessor.GetValue(message));
                break;
            case string { Length: >= MinLength } text:
                Add(field, text);
                break;
            case IList items:
                foreach (var item in items) Read(field, item);
                break;
        }
    }

    private void AddSecrets(ReadOnlyMemory<byte> content)
    {
        var reader = new Utf8JsonReader(content.Span);
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType == JsonTokenType.String) AddSecret(ToText(reader.GetString()!));
            }
        }
        catch (Exception binary) when (binary is JsonException or InvalidOperationException)
        {
            // Random bytes can look like a JSON string that is no UTF-8.
            AddSecret(ToText(content.ToArray()));
        }
    }

    private void AddSecret(string text)
    {
        // The addresses of connected servers are also in shared state, and a tenant with the hash of a user is an id. After they are deleted
        // there, they stay in the log of a replica.
        var isOpen = text.StartsWith("http://", StringComparison.Ordinal) || Regex.IsMatch(text, "^[a-z]+ p[0-9a-f]{24}$");
        if (text.Length >= MinLength && !isOpen) _secrets.Add(text[..Math.Min(text.Length, MaxLength)]);
    }
}
