using System.Globalization;
using AgentNet.Caps;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tenants;

namespace AgentNet.Tasks.Client;

/// <summary>
/// The caps on the bytes that people upload. The store counts them and not the coordinator, since files are stored before their task is submitted.
/// As a job, it deletes the counts of past periods. See docs/deploy/caps.md.
/// </summary>
internal sealed class UploadQuota(Database database, AgentNetOptions options, TimeProvider clock) : ILeaderJob
{
    private static readonly Cap Default = new("uploads", new CapOptions { For = Cap.ForPerson, UploadBytes = 100 << 20, Per = Cap.Day });

    private readonly Cap[] _caps = Cap.Select(options.Caps, cap => cap.UploadBytes is not null);

    public TimeSpan? Interval => TimeSpan.FromHours(1);

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the counts to which an upload of the current code adds. Only what a person sends counts, and not what agents pass on.</summary>
    public List<Count> FindCounts()
    {
        var sender = Tenant.Current;
        if (!sender.IsRestricted || sender.IsAtWork) return [];

        var caps = _caps.Where(cap => cap.FindKey(sender.Name, sender.Mark) is not null).ToList();
        if (options.HasDefaultsOf("0.4") && !caps.Exists(cap => cap.Options.For == Cap.ForPerson)) caps.Add(Default);

        // The default has no name in the table, since a setting may have the same.
        return caps.ConvertAll(cap => new Count(cap, cap == Default ? "" : cap.Name, cap.FindKey(sender.Name, sender.Mark)!, cap.EndOf(Now)));
    }

    /// <summary>Throws if an upload does not fit, and counts nothing.</summary>
    public async Task CheckAsync(List<Count> counts, long bytes, CancellationToken cancellationToken)
    {
        foreach (var (cap, name, owner, endsAt) in bytes == 0 ? [] : counts)
        {
            var max = cap.Options.UploadBytes!.Value;
            var limit = $"The limit '{cap.Name}' allows {Describe(max)} of uploads each {cap.Options.Per}";
            if (bytes > max) throw new AgentNetException("file-too-large", $"{limit}, and this one is larger. Send fewer or smaller files.");

            var used = await database.ReadAsync(db => db.ReadValueAsync<long?>(
                $"SELECT bytes FROM uploads WHERE cap = {name} AND owner = {owner} AND ends_at = {endsAt}", cancellationToken)) ?? 0;
            if (used + bytes > max)
            {
                throw new AgentNetException(
                    Problem.RateLimited, $"{limit}, and only {Describe(Math.Max(0, max - used))} are left. {RetryAdvice.Write(endsAt, Now)}");
            }
        }
    }

    /// <summary>Counts an upload against all its caps, or throws and counts nothing.</summary>
    public async Task TakeAsync(List<Count> counts, long bytes, CancellationToken cancellationToken)
    {
        if (bytes == 0 || counts.Count == 0) return;

        // The write fails if another upload has taken the rest since the check.
        do await CheckAsync(counts, bytes, cancellationToken);
        while (await database.WriteAsync(counts.ConvertAll(Add), cancellationToken) == 0);

        Statement Add(Count count) => Statement.MustChange($"""
            INSERT INTO uploads(cap, owner, ends_at, bytes) VALUES ({count.Name}, {count.Owner}, {count.EndsAt}, {bytes})
            ON CONFLICT (cap, owner, ends_at) DO UPDATE SET bytes = uploads.bytes + excluded.bytes
            WHERE uploads.bytes + excluded.bytes <= {count.Cap.Options.UploadBytes!.Value}
            """);
    }

    /// <summary>Takes back the count of an upload that was not kept.</summary>
    public Task ReturnAsync(List<Count> counts, long bytes, CancellationToken cancellationToken) => database.WriteAsync(
        counts.ConvertAll(count =>
            (Statement)$"UPDATE uploads SET bytes = bytes - {bytes} WHERE cap = {count.Name} AND owner = {count.Owner} AND ends_at = {count.EndsAt}"),
        cancellationToken);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (await database.GetExpiryTimeAsync(cancellationToken) is { } now)
            await database.WriteAsync([$"DELETE FROM uploads WHERE ends_at < {now.ToUnixTimeMilliseconds()}"], cancellationToken);
    }

    private static string Describe(long bytes) => bytes switch
    {
        >= 1 << 20 => string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(bytes * 10.0 / (1 << 20)) / 10} MB"),
        >= 1 << 10 => $"{bytes >> 10} KB",
        _ => $"{bytes} bytes",
    };

    /// <summary>A row of the table: what one person, one tenant or the network has uploaded in the current period of a cap.</summary>
    public sealed record Count(Cap Cap, string Name, string Owner, long EndsAt);
}
