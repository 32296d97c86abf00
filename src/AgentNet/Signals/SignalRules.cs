using System.Buffers;
using System.Globalization;

namespace AgentNet.Signals;

/// <summary>What the name, the key and the times of a signal may be.</summary>
internal static class SignalRules
{
    // Nodes compare times of different clocks, so a shorter time could end before it begins.
    public const string MinTime = "00:01:00";
    public const string MaxTime = "365.00:00:00";

    private static readonly TimeSpan ShortestTime = TimeSpan.Parse(MinTime, CultureInfo.InvariantCulture);

    /// <summary>The time for which a task waits that names none.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromDays(100 * 365);

    private const int MaxNameLength = 100;
    private const int MaxKeyLength = 200;

    private static readonly SearchValues<char> KeyCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-:/@#+");

    /// <summary>Returns the time at which a task stops waiting, or null if it waits for any time.</summary>
    public static DateTimeOffset? EndOfWait(DateTimeOffset end, DateTimeOffset now) => end - now > LongestWait / 2 ? null : end;

    /// <summary>Returns what tasks wait for, such as "payment/17".</summary>
    /// <exception cref="AgentNetException">The name or the key has characters that are not allowed, or is too long.</exception>
    public static string TopicOf(string name, string key)
    {
        if (!AgentDefinition.IsValidName(name))
            throw new AgentNetException("invalid-id", $"'{name}' is not the name of a signal. Use 1 to {MaxNameLength} letters, digits, '.', '_' and '-'.");
        if (key.Length is 0 or > MaxKeyLength || key.AsSpan().ContainsAnyExcept(KeyCharacters))
            throw new AgentNetException("invalid-id", $"'{key}' is not the key of a signal. Use 1 to {MaxKeyLength} letters, digits and the characters . _ - : / @ # +");
        return $"{name}/{key}";
    }

    /// <exception cref="AgentNetException">The id, the content or the time is out of range.</exception>
    public static void Check(Tenant tenant, string id, byte[] content, TimeSpan keepFor)
    {
        if (!TaskRequestRules.IsValidId(id) || TenantId.TenantOf(id) != tenant.Name)
            throw new AgentNetException("invalid-id", $"'{tenant.Leave(id)}' is not the id of a signal. Use 1 to {TaskRequestRules.MaxIdLength} letters, digits, '.', '_' and '-'.");
        if (content.Length > SignalClient.MaxSize)
            throw new AgentNetException("payload-too-large", $"The content of the signal has {content.Length} bytes, and at most {SignalClient.MaxSize} are allowed. Pass a reference to the data instead.");
        if (keepFor < ShortestTime || keepFor > TimeSpan.Parse(MaxTime, CultureInfo.InvariantCulture))
            throw new AgentNetException("invalid-request", $"A signal cannot be kept for {keepFor}. Use a time from a minute to 365 days.");
    }
}
