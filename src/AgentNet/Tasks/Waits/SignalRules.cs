using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Common;
using AgentNet.Tenants;

namespace AgentNet.Tasks.Waits;

/// <summary>What the name, the key and the times of a signal may be.</summary>
internal static class SignalRules
{
    public const int MaxSize = 1 << 20;
    // Nodes compare times of different clocks, so a shorter time could end before it begins.
    public const string MinTime = "00:01:00";
    public const string MaxTime = "365.00:00:00";

    private static readonly TimeSpan ShortestTime = TimeSpan.Parse(MinTime, CultureInfo.InvariantCulture);

    /// <summary>The time for which a task waits that names none.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromDays(100 * 365);

    private const int MaxNameLength = 100;
    private const int MaxKeyLength = 200;
    private const int ShortenedKeyLength = 80;

    /// <summary>Returns the time at which a task stops waiting, or null if it waits for any time.</summary>
    public static DateTimeOffset? EndOfWait(DateTimeOffset end, DateTimeOffset now) => end - now > LongestWait / 2 ? null : end;

    /// <summary>Returns what tasks wait for, such as "payment/17".</summary>
    /// <exception cref="AgentNetException">The name is not valid, or the key is empty.</exception>
    public static string TopicOf(string name, string key)
    {
        if (!Names.IsValid(name))
            throw new AgentNetException("invalid-id", $"'{name}' is not the name of a signal. Use 1 to {MaxNameLength} letters, digits, '.', '_' and '-'.");
        if (key == "") throw new AgentNetException("invalid-id", $"The signal '{name}' has no key. Name what it concerns, such as the number of an order.");

        return ToStorable($"{name}/{key}");
    }

    /// <summary>
    /// Returns a topic that fits into an index of the database, a label and a line of a table. Keys are any text, so one that is long or has control
    /// characters is replaced by its beginning and its hash. All others stay as they are.
    /// </summary>
    public static string ToStorable(string topic)
    {
        if (topic.Length <= MaxKeyLength && !topic.AsSpan().ContainsAnyExceptInRange(' ', '~')) return topic;

        var start = topic.IndexOf('/') + 1;
        var key = topic[start..];
        var readable = key.EnumerateRunes().Take(MaxKeyLength).Select(letter => Rune.IsControl(letter) ? new Rune(' ') : letter).ToList();
        return key.Length <= MaxKeyLength && string.Concat(readable) == key
            ? topic
            : $"{topic[..start]}{string.Concat(readable.Take(ShortenedKeyLength))}...{HashOf(key)}";
    }

    public static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));

    /// <exception cref="AgentNetException">The id, the content or the time is out of range.</exception>
    public static void Check(Tenant tenant, string id, byte[] content, TimeSpan keepFor)
    {
        if (!TaskRequestRules.IsValidId(id) || TenantId.TenantOf(id) != tenant.Name)
            throw new AgentNetException("invalid-id", $"'{tenant.Leave(id)}' is not the id of a signal. Use 1 to {TaskRequestRules.MaxIdLength} letters, digits, '.', '_' and '-'.");
        if (content.Length > MaxSize)
            throw new AgentNetException("payload-too-large", $"The content of the signal has {content.Length} bytes, and at most {MaxSize} are allowed. Pass a reference to the data instead.");
        if (keepFor < ShortestTime || keepFor > TimeSpan.Parse(MaxTime, CultureInfo.InvariantCulture))
            throw new AgentNetException("invalid-request", $"A signal cannot be kept for {keepFor}. Use a time from a minute to 365 days.");
    }
}
