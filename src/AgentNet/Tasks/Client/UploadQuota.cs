using System.Globalization;
using AgentNet.Caps;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Tasks.Client;

/// <summary>
/// The caps on the bytes that people upload. The store counts them and not the coordinator, since files are stored before their task is submitted.
/// See docs/deploy/caps.md.
/// </summary>
internal sealed class UploadQuota(UploadStore store, AgentNetOptions options, TimeProvider clock)
{
    private static readonly Cap Default = new("uploads", new CapOptions { For = Cap.ForPerson, UploadBytes = 100 << 20, Per = Cap.Day });

    private readonly Cap[] _caps = Cap.Select(options.Caps, cap => cap.UploadBytes is not null);

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the counts to which an upload of the current code adds. Only what a person sends counts, and not what agents pass on.</summary>
    public List<UploadCount> FindCounts()
    {
        var sender = Tenant.Current;
        if (!sender.IsRestricted || sender.IsAtWork) return [];

        var caps = _caps.Where(cap => cap.FindKey(sender.Name, sender.Mark) is not null).ToList();
        if (options.Has(Change.UploadsHaveQuota) && !caps.Exists(cap => cap.Options.For == Cap.ForPerson)) caps.Add(Default);

        // The default has no name in the table, since a setting may have the same.
        return caps.ConvertAll(cap => new UploadCount(cap, cap == Default ? "" : cap.Name, cap.FindKey(sender.Name, sender.Mark)!, cap.EndOf(Now)));
    }

    /// <summary>Throws if an upload does not fit, and counts nothing.</summary>
    public async Task CheckAsync(List<UploadCount> counts, long bytes, CancellationToken cancellationToken)
    {
        foreach (var count in bytes == 0 ? [] : counts)
        {
            var cap = count.Cap;
            var max = cap.Options.UploadBytes!.Value;
            var limit = $"The limit '{cap.Name}' allows {Describe(max)} of uploads each {cap.Options.Per}";
            if (bytes > max) throw new AgentNetException("file-too-large", $"{limit}, and this one is larger. Send fewer or smaller files.");

            var used = await store.ReadAsync(count, cancellationToken);
            if (used + bytes > max)
            {
                throw new AgentNetException(
                    Problem.RateLimited, $"{limit}, and only {Describe(Math.Max(0, max - used))} are left. {RetryAdvice.Write(count.EndsAt, Now)}");
            }
        }
    }

    /// <summary>Counts an upload against all its caps, or throws and counts nothing.</summary>
    public async Task TakeAsync(List<UploadCount> counts, long bytes, CancellationToken cancellationToken)
    {
        if (bytes == 0 || counts.Count == 0) return;

        // The write fails if another upload has taken the rest since the check.
        do await CheckAsync(counts, bytes, cancellationToken);
        while (!await store.TryAddAsync(counts, bytes, cancellationToken));
    }

    /// <summary>Takes back the count of an upload that was not kept.</summary>
    public Task ReturnAsync(List<UploadCount> counts, long bytes, CancellationToken cancellationToken) =>
        store.SubtractAsync(counts, bytes, cancellationToken);

    private static string Describe(long bytes) => bytes switch
    {
        >= 1 << 20 => string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(bytes * 10.0 / (1 << 20)) / 10} MB"),
        >= 1 << 10 => $"{bytes >> 10} KB",
        _ => $"{bytes} bytes",
    };
}
