using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace AgentNet.Telemetry;

internal static class TelemetryHosting
{
    public static IServiceCollection AddTelemetry(this IServiceCollection services) =>
        services.AddMetrics().AddSingleton<AgentNetMetrics>().AddSources().AddHostedService<TelemetryExport>().AddHostedService<HeldTaskMetrics>();

    /// <summary>Registers AgentNet's sources with OpenTelemetry, whether AgentNet or the program sets it up.</summary>
    public static IServiceCollection AddSources(this IServiceCollection services) => services
        .ConfigureOpenTelemetryTracerProvider(tracing => tracing.AddSource(AgentNetMetrics.Name))
        .ConfigureOpenTelemetryMeterProvider(metering => metering.AddMeter(AgentNetMetrics.Name))

        // The logs of actors are written on another thread, where their trace is not the current one.
        .Configure<OpenTelemetryLoggerOptions>(logging => logging.AddAkkaTraceCorrelation());
}
