using AgentNet.Common;
using Akka.Event;
using Akka.Hosting.Logging;

namespace AgentNet.Telemetry;

/// <summary>Forwards the logs of actors to the host's logging, with the actor's class as the category, so that "Logging:LogLevel" filters them too.</summary>
internal sealed class ActorLogger : LoggerFactoryLogger
{
    private const string PrivatePrefix = "AgentNet.";

    // Akka.NET logs these each time another node dies. MemberLog reports that already.
    private static readonly string[] RoutineErrors = ["Disassociated", "is irrecoverably failed"];

    private readonly ILoggerFactory _loggers = Context.System.Settings.Setup.Get<LoggerFactorySetup>().Value.LoggerFactory;
    private readonly string _prefix = Context.System.Settings.Setup.Get<OwnCategories>().HasValue ? PrivatePrefix : "";

    /// <summary>Hides the warnings of Akka.NET, unless the settings say otherwise: many of them are normal while nodes start and stop.</summary>
    public static void AddDefaultFilter(ILoggingBuilder logging, IConfiguration configuration) =>
        logging.Services.AddOptions<LoggerFilterOptions>().Configure<NodeSystem>((filters, node) =>
        {
            var category = node.IsPrivate ? $"{PrivatePrefix}Akka" : "Akka";
            if ((node.IsPrivate || configuration["akka:loglevel"] is null) && configuration[$"Logging:LogLevel:{category}"] is null)
                filters.AddFilter(category, Microsoft.Extensions.Logging.LogLevel.Error);
        });

    protected override void Log(LogEvent log, ActorPath path)
    {
        if (RoutineErrors.Any($"{log.Message}".Contains)) return;

        // Agents may log with the actor system as the source. As a class of Akka.NET it would be filtered like Akka.NET's own logs.
        var name = log.LogClass.IsAssignableTo(typeof(ActorSystem)) ? "AgentNet.ActorSystem" : log.LogClass.FullName ?? log.LogClass.Name;
        if (name.StartsWith("Akka.", StringComparison.Ordinal)) name = _prefix + name;
        _loggers.CreateLogger(name).Log(LevelOf(log), default, Describe(log), log.Cause, (_, _) => $"{log.Message}");
    }

    /// <summary>Returns the properties of a log line. Those of the trace have the names that Akka.Hosting's log correlation reads.</summary>
    private static List<KeyValuePair<string, object?>> Describe(LogEvent log)
    {
        var properties = new List<KeyValuePair<string, object?>>();
        if (log.ActivityContext is { } trace)
            properties.AddRange([new("Akka.TraceId", trace.TraceId), new("Akka.SpanId", trace.SpanId), new("Akka.TraceFlags", trace.TraceFlags)]);
        properties.Add(new("{OriginalFormat}", log.Message is LogMessage message ? message.Format : $"{log.Message}"));
        return properties;
    }

    private static Microsoft.Extensions.Logging.LogLevel LevelOf(LogEvent log) => log.LogLevel() switch
    {
        Akka.Event.LogLevel.ErrorLevel => Microsoft.Extensions.Logging.LogLevel.Error,
        Akka.Event.LogLevel.WarningLevel => Microsoft.Extensions.Logging.LogLevel.Warning,
        Akka.Event.LogLevel.InfoLevel => Microsoft.Extensions.Logging.LogLevel.Information,
        _ => Microsoft.Extensions.Logging.LogLevel.Debug,
    };

    /// <summary>Leaves the categories below "Akka" to the application's own actor system.</summary>
    public sealed class OwnCategories : Akka.Actor.Setup.Setup;
}
