using System.Diagnostics.Metrics;
using AgentNet.Telemetry;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace AgentNet.Gateway.Api.Telemetry;

/// <summary>Serves the metrics of this node to Prometheus, even if the program exports them elsewhere too.</summary>
internal sealed class MetricsEndpoint(IMeterFactory meters) : IDisposable
{
    private readonly MeterProvider _metrics = Sdk.CreateMeterProviderBuilder()
        .AddMeter(AgentNetMetrics.Meters)

        // Another host in this process has instruments of the same names. They would add to this node's values, and end them when that host stops.
        .AddView(instrument => instrument.Meter.Scope is null || instrument.Meter.Scope == meters ? null : MetricStreamConfiguration.Drop)
        .AddPrometheusExporter(prometheus => prometheus.ScopeInfoEnabled = prometheus.TargetInfoEnabled = false)
        .Build();

    public IEndpointConventionBuilder Map(IEndpointRouteBuilder app) =>
        app.MapPrometheusScrapingEndpoint("/metrics", _metrics, configureBranchedPipeline: null, optionsName: null);

    public void Dispose() => _metrics.Dispose();
}
