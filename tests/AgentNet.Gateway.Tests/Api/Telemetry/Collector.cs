using System.Collections.Concurrent;
using System.Diagnostics;
using AgentNet.Gateway.Tests.Otlp;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Telemetry;

/// <summary>Receives what nodes export, by the OpenTelemetry protocol over HTTP.</summary>
internal sealed class Collector : IAsyncDisposable
{
    private readonly ConcurrentQueue<Span> _spans = [];
    private readonly ConcurrentQueue<LogRecord> _logs = [];
    private readonly WebApplication _app;

    private Collector()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");

        // Its own requests are not traced, or they would never end.
        builder.Services.AddSingleton(new ActivitySource("collector"));
        _app = builder.Build();
        _app.MapPost("/v1/traces", async (HttpRequest request) =>
        {
            foreach (var node in (await ReadAsync(request, ExportTraces.Parser)).ResourceSpans)
            {
                Senders.Enqueue(node.Resource.Attributes.First(attribute => attribute.Key == "service.instance.id").Value.StringValue);
                foreach (var span in node.ScopeSpans.SelectMany(scope => scope.Spans)) _spans.Enqueue(span);
            }
        });
        _app.MapPost("/v1/logs", async (HttpRequest request) =>
        {
            foreach (var log in (await ReadAsync(request, ExportLogs.Parser)).ResourceLogs.SelectMany(node => node.ScopeLogs).SelectMany(scope => scope.LogRecords)) _logs.Enqueue(log);
        });
        _app.MapPost("/v1/metrics", () => { });
    }

    /// <summary>Of traces, by the names of their nodes.</summary>
    public ConcurrentQueue<string> Senders { get; } = [];

    /// <summary>What a node needs to find it.</summary>
    public (string, string)[] Settings =>
    [
        ("OTEL_EXPORTER_OTLP_ENDPOINT", _app.Urls.First()),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
        ("OTEL_BSP_SCHEDULE_DELAY", "50"),
        ("OTEL_BLRP_SCHEDULE_DELAY", "50"),
    ];

    public static async Task<Collector> StartAsync()
    {
        var collector = new Collector();
        await collector._app.StartAsync();
        return collector;
    }

    /// <summary>The spans of a trace, each with all above it: "POST /v1/tasks > submit greet > run greet at n1".</summary>
    public IEnumerable<string> PathsIn(string traceId)
    {
        var spans = _spans.Where(span => IsOf(traceId, span.TraceId)).ToDictionary(span => span.SpanId);
        return spans.Values.Select(PathTo).Order(StringComparer.Ordinal);

        string PathTo(Span span)
        {
            var place = span.Attributes.FirstOrDefault(attribute => attribute.Key == "agentnet.node");
            return (spans.TryGetValue(span.ParentSpanId, out var parent) ? $"{PathTo(parent)} > " : "") + span.Name + (place is null ? "" : $" at {place.Value.StringValue}");
        }
    }

    public IEnumerable<string> LogLinesIn(string traceId) => _logs.Where(log => IsOf(traceId, log.TraceId)).Select(log => log.Body.StringValue);

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static bool IsOf(string traceId, ByteString id) => Convert.ToHexStringLower(id.Span) == traceId;

    private static async Task<T> ReadAsync<T>(HttpRequest request, MessageParser<T> parser)
        where T : IMessage<T>
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        return parser.ParseFrom(body.ToArray());
    }
}
