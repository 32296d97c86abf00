using System.Diagnostics;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Telemetry;

/// <summary>Keeps the last lines that this node has logged, at the levels set in "Logging:Recent:LogLevel".</summary>
[ProviderAlias("Recent")]
internal sealed class RecentLogs(AgentNetOptions options, TimeProvider clock) : ILoggerProvider
{
    /// <summary>The category under which the node logs the output of hosted workers.</summary>
    public const string WorkerCategory = "HostedWorkers";

    public const int MaxLines = 1000;

    // Enough for two stack traces. With longer texts, fewer lines would fit into a message to another node.
    private const int MaxTextLength = 4000;

    private readonly Queue<LogLine> _lines = [];
    private long _number;

    /// <summary>Leaves out the lines that ASP.NET Core logs for each request, and those of hosted workers: they would soon replace all others.</summary>
    public static void AddDefaultFilter(ILoggingBuilder logging) => logging
        .AddFilter<RecentLogs>("Microsoft.AspNetCore", LogLevel.Warning)
        .AddFilter<RecentLogs>("System.Net.Http", LogLevel.Warning)

        // What programs print is information. The warnings are the node's own, such as that a program hangs.
        .AddFilter<RecentLogs>(WorkerCategory, LogLevel.Warning);

    /// <summary>The newest lines, in the order in which they were logged.</summary>
    public IReadOnlyList<LogLine> Find(int limit)
    {
        lock (_lines) return [.. _lines.TakeLast(limit)];
    }

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    public void Dispose()
    {
    }

    private static string? FindValue(object? state, string name) =>
        (state as IEnumerable<KeyValuePair<string, object?>>)?.FirstOrDefault(value => value.Key == name).Value?.ToString();

    // Without an exporter of traces, an attempt has no span, but its task still knows the trace of the request.
    private static string FindTrace(TaskRequest? task) => Activity.Current is { IdFormat: ActivityIdFormat.W3C } span ? span.TraceId.ToHexString()
        : ActivityContext.TryParse(task?.TraceParent, null, out var parent) ? parent.TraceId.ToHexString()
        : "";

    private void Add(string source, LogLevel level, string text, Exception? exception, object? state)
    {
        var task = Tenant.Current.WorkedTask;
        if (exception is not null) text = $"{text}\n{exception}";
        var line = new LogLine
        {
            At = clock.GetUtcNow().ToUnixTimeMilliseconds(),
            Node = options.Name,
            Level = $"{level}",
            Source = source,
            Text = text.Length > MaxTextLength ? $"{text.AsSpan(0, MaxTextLength)}..." : text,
            TaskId = FindValue(state, "TaskId") is { Length: <= MaxTextLength } named ? named : task?.Id ?? "",
            TraceId = FindValue(state, "Akka.TraceId") ?? FindTrace(task),
        };
        lock (_lines)
        {
            line.Number = ++_number;
            _lines.Enqueue(line);
            if (_lines.Count > MaxLines) _lines.Dequeue();
        }
    }

    private sealed class Logger(RecentLogs logs, string source) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(LogLevel logLevel, Microsoft.Extensions.Logging.EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            logs.Add(source, logLevel, formatter(state, exception), exception, state);
    }
}
