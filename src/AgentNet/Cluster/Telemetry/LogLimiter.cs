using LogEventId = Microsoft.Extensions.Logging.EventId;

namespace AgentNet.Telemetry;

/// <summary>
/// Limits how often a warning or an error is logged, so that a failure in a loop neither fills a disk nor hides other lines. It wraps the
/// host's logger factory, so it applies to all libraries and all providers.
/// </summary>
internal sealed class LogLimiter : ILoggerFactory
{
    public const int MaxEqualLines = 10;
    public const int MaxLinesOfKind = 100;

    // Some libraries put values into their templates, so that each line is of a new kind.
    public const int MaxKinds = 200;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private const string InnerKey = "unlimited";

    private readonly ILoggerFactory _inner;
    private readonly ITimer _timer;
    private readonly Dictionary<Kind, Repeats> _kinds = [];

    public LogLimiter([FromKeyedServices(InnerKey)] ILoggerFactory inner, TimeProvider clock)
    {
        _inner = inner;
        _timer = clock.CreateTimer(_ => EndInterval(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Wraps the logger factory that is registered so far.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var inner = services.AddLogging().Last(service => service.ServiceType == typeof(ILoggerFactory) && !service.IsKeyedService);
        if (inner.ImplementationType == typeof(LogLimiter)) return;

        services.Remove(inner);
        services.AddSingleton<ILoggerFactory, LogLimiter>().Add(inner switch
        {
            { ImplementationInstance: { } instance } => ServiceDescriptor.KeyedSingleton(typeof(ILoggerFactory), InnerKey, instance),
            { ImplementationFactory: { } create } => ServiceDescriptor.KeyedSingleton(typeof(ILoggerFactory), InnerKey, (provider, _) => create(provider)),
            _ => ServiceDescriptor.KeyedSingleton(typeof(ILoggerFactory), InnerKey, inner.ImplementationType!),
        });
    }

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName, _inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => _inner.AddProvider(provider);

    public void Dispose()
    {
        _timer.Dispose();
        EndInterval();
    }

    private bool Admit(Kind kind, ILogger logger, string text)
    {
        lock (_kinds)
        {
            if (_kinds.Count == 0) _timer.Change(Interval, Timeout.InfiniteTimeSpan);
            if (_kinds.Count >= MaxKinds && !_kinds.ContainsKey(kind)) kind = kind with { Template = null };
            if (!_kinds.TryGetValue(kind, out var repeats)) _kinds[kind] = repeats = new Repeats(logger);
            return repeats.Admit(text);
        }
    }

    private void EndInterval()
    {
        List<KeyValuePair<Kind, Repeats>> limited;
        lock (_kinds)
        {
            limited = [.. _kinds.Where(kind => kind.Value.LeftOut > 0)];
            _kinds.Clear();
        }

        try
        {
            foreach (var (kind, lines) in limited)
                lines.Logger.Log(kind.Level, "{Count} more lines like this one were left out in the last minute: {Text}", lines.LeftOut, lines.LastLeftOut);
        }
        catch (AggregateException)
        {
            // A provider has failed, for example on a full disk. An exception in a timer would end the process.
        }
    }

    private readonly record struct Kind(string Category, LogLevel Level, string? Template, Type? Exception);

    private sealed class Repeats(ILogger logger)
    {
        private readonly List<string> _written = [];

        public ILogger Logger => logger;

        public long LeftOut { get; private set; }

        public string? LastLeftOut { get; private set; }

        public bool Admit(string text)
        {
            if (_written.Count < MaxLinesOfKind && _written.Count(text.Equals) < MaxEqualLines)
            {
                _written.Add(text);
                return true;
            }

            LeftOut++;
            LastLeftOut = text;
            return false;
        }
    }

    private sealed class Logger(LogLimiter limiter, string category, ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, LogEventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel >= LogLevel.Warning && inner.IsEnabled(logLevel))
            {
                var template = (state as IEnumerable<KeyValuePair<string, object?>>)?.LastOrDefault(value => value.Key == "{OriginalFormat}").Value as string;
                var text = exception is null ? formatter(state, exception) : $"{formatter(state, exception)} ({exception.Message})";
                if (!limiter.Admit(new Kind(category, logLevel, template, exception?.GetType()), inner, text)) return;
            }

            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
