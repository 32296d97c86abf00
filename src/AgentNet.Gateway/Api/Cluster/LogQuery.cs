using System.Diagnostics;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Api.Cluster;

/// <summary>A search in the logs as a user has written it, in the API or on the dashboard. Null or empty means any.</summary>
internal sealed record LogQuery(string? Text, string? Level, string? Trace, string? Task, string? Since, string? Until)
{
    public static readonly string[] Levels = ["trace", "debug", "information", "warning", "error", "critical"];

    public static readonly ApiParameter[] Parameters =
    [
        ApiParameter.Text("text", "A text that the line or its source contains, in upper or lower case."),
        ApiParameter.Text("level", $"The lowest level: {string.Join(", ", Levels)}."),
        ApiParameter.Text("trace", "The id of a trace, or a whole traceparent."),
        ApiParameter.Text("task", "The id of a task. Its sub-tasks are included."),
        ApiParameter.Text("since", "A time such as 2026-12-17T10:00:00Z, or an age such as 15m."),
        ApiParameter.Text("until", "Only lines before this time or age."),
    ];

    private const int MaxLength = 1000;
    private const int TraceIdLength = 32;

    public static LogQuery Of(Query query) =>
        new(query.Text("text"), query.Text("level"), query.Text("trace"), query.Text("task"), query.Text("since"), query.Text("until"));

    /// <param name="limit">The number of lines of each node.</param>
    public GetLogLines ToRequest(int limit, DateTimeOffset now)
    {
        if (Text?.Length > MaxLength || Task?.Length > MaxLength) throw Query.Invalid($"text or task is too long. Use up to {MaxLength} characters.");

        var request = new GetLogLines
        {
            MaxMatches = limit,
            Text = Text ?? "",
            MinLevel = (int)ReadLevel(),
            TraceId = ReadTrace(),
            TaskId = Task?.Trim() ?? "",
            Since = ReadTime("since", Since, now),
            Until = ReadTime("until", Until, now),
        };
        return request.Until == 0 || request.Since < request.Until
            ? request
            : throw Query.Invalid($"since is '{Since}', which is not before until, '{Until}'. Swap them.");
    }

    private static long ReadTime(string name, string? text, DateTimeOffset now)
    {
        if (string.IsNullOrEmpty(text)) return 0;

        // 7:00 would be a duration too. 0 means that there is no condition.
        if (!text.Contains(':') && Duration.TryParse(text, out var age) && age >= TimeSpan.Zero)
            return Math.Max(1, now.ToUnixTimeMilliseconds() - (long)age.TotalMilliseconds);

        return Query.TryReadTime(text, out var time)
            ? Math.Max(1, time.ToUnixTimeMilliseconds())
            : throw Query.Invalid($"{name} is '{text}'. Use an age such as 15m, or a time such as 2026-12-17T10:00:00Z.");
    }

    private LogLevel ReadLevel() => Level?.ToLowerInvariant() switch
    {
        null or "" => LogLevel.Trace,
        "info" => LogLevel.Information,
        "warn" => LogLevel.Warning,
        var name when Levels.Contains(name) => Enum.Parse<LogLevel>(name, ignoreCase: true),
        _ => throw Query.Invalid($"level is '{Level}'. Use {string.Join(", ", Levels)}."),
    };

    private string ReadTrace()
    {
        var text = Trace?.Trim().ToLowerInvariant() ?? "";
        if (text == "" || (text.Length == TraceIdLength && text.All(char.IsAsciiHexDigit))) return text;

        return ActivityContext.TryParse(text, null, out var parent)
            ? parent.TraceId.ToHexString()
            : throw Query.Invalid($"trace is '{Trace}'. Use the {TraceIdLength} hexadecimal digits of a trace id, or a whole traceparent.");
    }
}
