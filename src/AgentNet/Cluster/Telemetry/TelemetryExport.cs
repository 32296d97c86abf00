using OpenTelemetry;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace AgentNet.Telemetry;

/// <summary>Sends traces, metrics and logs to OTEL_EXPORTER_OTLP_ENDPOINT, except those that the program exports itself.</summary>
internal sealed class TelemetryExport(
    IServiceProvider program, IConfiguration configuration, AgentNetOptions options, ILoggerFactory loggers, IEnumerable<Action<TracerProviderBuilder>> sources)
    : IHostedService, IDisposable
{
    private ServiceProvider? _export;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        var (traces, metrics, logs) = (IsWanted<TracerProvider>("TRACES"), IsWanted<MeterProvider>("METRICS"), IsWanted<LoggerProvider>("LOGS"));
        if (!traces && !metrics && !logs) return Task.CompletedTask;

        var services = new ServiceCollection().AddSingleton(configuration)
            .Configure<OpenTelemetryLoggerOptions>(lines => (lines.IncludeScopes, lines.IncludeFormattedMessage) = (true, true));
        services.AddSources().AddOpenTelemetry()
            .ConfigureResource(node => node.Clear()
                .AddService(options.Service, serviceVersion: options.Version, serviceInstanceId: options.Name)
                .AddTelemetrySdk()
                .AddEnvironmentVariableDetector())
            .WithTracing(tracing =>
            {
                foreach (var addSource in sources) addSource(tracing);
            })
            .WithMetrics(metering => metering.AddMeter(AgentNetMetrics.Meters))
            .UseOtlpExporter();
        _export = services.BuildServiceProvider();

        // Each provider starts when it is resolved.
        if (traces) _export.GetRequiredService<TracerProvider>();
        if (metrics) _export.GetRequiredService<MeterProvider>();
        if (logs) loggers.AddProvider(_export.GetRequiredService<ILoggerProvider>());
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Sends the remaining data.</summary>
    public void Dispose() => _export?.Dispose();

    private bool IsWanted<TProvider>(string signal) =>
        program.GetService<TProvider>() is null
        && configuration[$"OTEL_{signal}_EXPORTER"] != "none"
        && (configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is { Length: > 0 } || configuration[$"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT"] is { Length: > 0 });
}
