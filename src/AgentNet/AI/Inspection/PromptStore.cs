using System.Globalization;
using System.Security.Cryptography;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Sealing;
using AgentNet.Storage;

namespace AgentNet.AI.Inspection;

/// <summary>
/// Keeps the parts of prompts as payloads of their conversation, so that its turns share them, and they are sealed and forgotten with it. Parts are
/// shared only within a period, which is deleted as a whole once its tasks have expired.
/// </summary>
internal sealed class PromptStore(Database database, AgentNetOptions options, PayloadSeal? seal = null)
{
    private const string Prefix = "prompt ";
    private const int PeriodsInRetention = 4;
    private const int ShortestPeriodSeconds = 60;
    private const int IdBytes = 12;
    private const int BatchSize = 500;

    /// <summary>Whether a payload is a part of a prompt, which the memory of its agent does not refer to.</summary>
    public static bool Owns(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    public static NamedValue ToValue(ModelRequest request, string id, byte[] json) =>
        new(PrefixOf(request.PeriodEnd) + id, json, MustBeNew: false) { Owner = request.Conversation };

    /// <summary>Ids are not encrypted, and a message may be as short as a PIN. So they depend on the key, if the network has one.</summary>
    public string IdOf(ReadOnlySpan<byte> json) => Convert.ToHexStringLower(seal?.TryHash(json) ?? SHA256.HashData(json), 0, IdBytes);

    /// <summary>Returns the end of the period that contains this time, in seconds.</summary>
    public long GetPeriodEnd(DateTimeOffset time)
    {
        var length = Math.Max(ShortestPeriodSeconds, (long)options.Tasks.Retention.TotalSeconds / PeriodsInRetention);
        return ((time.ToUnixTimeSeconds() / length) + 1) * length;
    }

    /// <summary>Returns those of these parts that the conversation of a request has.</summary>
    public async Task<IEnumerable<string>> FindStoredAsync(ModelRequest request, IEnumerable<string> ids, CancellationToken cancellationToken)
    {
        var prefix = PrefixOf(request.PeriodEnd);
        var names = await database.ReadAsync(db => db.ReadListAsync<string>(
            $"SELECT hash FROM payloads WHERE owner = {request.Conversation} AND hash IN ({ids.Select(id => prefix + id)})", cancellationToken));
        return names.Select(name => name[prefix.Length..]);
    }

    /// <summary>Reads parts from the conversation of a request. Those that were deleted are missing.</summary>
    public async Task<List<(string Id, byte[] Json)>> ReadAsync(ModelRequest request, IEnumerable<string> ids, CancellationToken cancellationToken)
    {
        var (prefix, parts) = (PrefixOf(request.PeriodEnd), new List<(string, byte[])>());
        foreach (var some in ids.Chunk(BatchSize))
        {
            var rows = await database.ReadAsync(db => db.ReadListAsync<PayloadRow>(
                $"SELECT hash, content FROM payloads WHERE owner = {request.Conversation} AND hash IN ({some.Select(id => prefix + id)})", cancellationToken));
            parts.AddRange(rows.Select(row => (row.Hash[prefix.Length..], PayloadStore.Open(request.Conversation, row.Content)!)));
        }

        return parts;
    }

    /// <summary>Returns the periods of all conversations that ended before this time.</summary>
    public async Task<IEnumerable<(string Conversation, long End)>> FindPeriodsAsync(DateTimeOffset endedBefore, CancellationToken cancellationToken)
    {
        var limit = DigitsOf(Math.Max(0, endedBefore.ToUnixTimeSeconds()));
        var rows = await database.ReadAsync(db => db.ReadListAsync<PayloadRow>(
            $"""
            SELECT DISTINCT owner, substr(hash, 8, 12) AS hash FROM payloads
            WHERE payloads.hash LIKE 'prompt %' AND payloads.hash > {Prefix} AND payloads.hash < {Prefix + limit}
            """,
            cancellationToken));
        return rows.Select(row => (row.Owner, long.Parse(row.Hash, CultureInfo.InvariantCulture)));
    }

    public Task DeleteAsync(string conversation, long periodEnd, CancellationToken cancellationToken) =>
        database.WriteAsync([$"DELETE FROM payloads WHERE owner = {conversation} AND hash LIKE {PrefixOf(periodEnd) + "%"}"], cancellationToken);

    private static string PrefixOf(long periodEnd) => $"{Prefix}{DigitsOf(periodEnd)} ";

    private static string DigitsOf(long seconds) => seconds.ToString("d12", CultureInfo.InvariantCulture);
}
