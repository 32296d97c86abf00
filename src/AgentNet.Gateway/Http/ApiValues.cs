namespace AgentNet.Gateway.Http;

/// <summary>Converts "" and 0, which mean "no value" in messages between nodes, to null, which the API leaves out.</summary>
internal static class ApiValues
{
    public static string? OrNull(this string? text) => text is "" ? null : text;

    /// <summary>Returns milliseconds since 1970, or 0 without a time and for earlier ones.</summary>
    public static long ToMilliseconds(this DateTimeOffset? time) => Math.Max(0, time?.ToUnixTimeMilliseconds() ?? 0);

    public static DateTimeOffset? ToTime(this long milliseconds) => milliseconds == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
}
