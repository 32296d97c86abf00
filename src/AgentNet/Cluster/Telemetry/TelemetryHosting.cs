using AgentNet.Common;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace AgentNet.Telemetry;

internal static class TelemetryHosting
{
    public static IServiceCollection AddTelemetry(this IServiceCollection services) =>
        services.AddMetrics().AddSingleton<AgentNetMetrics>().AddSources().AddHostedService<TelemetryExport>();

    /// <summary>Keeps the recent lines of the log for other nodes, and limits what Akka.NET and repeated failures write.</summary>
    public static IServiceCollection AddLogs(this IServiceCollection services, IConfiguration configuration, AgentNetOptions options)
    {
        services
            .AddSingleton<RecentLogs>()
            .AddSingleton<ILoggerProvider>(provider => provider.GetRequiredService<RecentLogs>())
            .AddSingleton<LogClient>()
            .AddActor<LogReader>(LogReader.Name)
            .AddLogging(logging =>
            {
                ActorLogger.AddDefaultFilter(logging, configuration);
                RecentLogs.AddDefaultFilter(logging);
            });
        if (options.LimitRepeatedLogs) LogLimiter.AddTo(services);
        return services;
    }

    /// <summary>Registers AgentNet's sources with OpenTelemetry, whether AgentNet or the program sets it up.</summary>
    public static IServiceCollection AddSources(this IServiceCollection services) => services
        .ConfigureOpenTelemetryTracerProvider(tracing => tracing.AddSource(AgentNetMetrics.Name))
        .ConfigureOpenTelemetryMeterProvider(metering => metering.AddMeter(AgentNetMetrics.Name))

        // The logs of actors are written on another thread, where their trace is not the current one.
        .Configure<OpenTelemetryLoggerOptions>(logging => logging.AddAkkaTraceCorrelation());
}
