using System.Collections.Concurrent;
using AgentNet.Telemetry;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Telemetry;

public sealed class LogLimiterTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly Lines _lines = new();
    private readonly ServiceProvider _services;
    private readonly ILogger _logger;

    public LogLimiterTests()
    {
        var services = new ServiceCollection().AddSingleton<TimeProvider>(_clock).AddLogging(logging => logging.AddProvider(_lines));
        LogLimiter.AddTo(services);
        _services = services.BuildServiceProvider();
        _logger = _services.GetRequiredService<ILogger<LogLimiterTests>>();
    }

    public void Dispose() => _services.Dispose();

    [Fact]
    public void An_error_that_repeats_is_logged_ten_times_a_minute_and_then_counted()
    {
        Repeat(5000, _ => _logger.LogError(new IOException("Refused."), "{Node} does not answer.", "n1"));
        _lines.Count.ShouldBe(10);

        _clock.Advance(LogLimiter.Interval);
        _lines.Last().ShouldBe("4990 more lines like this one were left out in the last minute: n1 does not answer. (Refused.)");

        _logger.LogError(new IOException("Refused."), "{Node} does not answer.", "n1");
        _clock.Advance(LogLimiter.Interval);
        _lines.Skip(11).ShouldBe(["n1 does not answer."]);
    }

    [Fact]
    public void A_flood_hides_neither_other_values_nor_other_messages()
    {
        Repeat(5000, _ => _logger.LogError("{Node} does not answer.", "n1"));
        _logger.LogError("{Node} does not answer.", "n2");
        Repeat(5000, port => _logger.LogError("Refused a connection from port {Port}.", port));
        _logger.LogError("The disk is full.");

        _lines.Count.ShouldBe(LogLimiter.MaxEqualLines + 1 + LogLimiter.MaxLinesOfKind + 1);
    }

    [Fact]
    public void Lines_without_a_common_template_are_limited_too()
    {
        Repeat(5000, port => _logger.Log(
            LogLevel.Warning, default, new Dictionary<string, object?> { ["{OriginalFormat}"] = $"Port {port}" }, null, (_, _) => $"Port {port}"));
        _lines.Count.ShouldBe(LogLimiter.MaxKinds + LogLimiter.MaxLinesOfKind);
    }

    [Fact]
    public void Information_is_never_left_out()
    {
        Repeat(500, _ => _logger.LogInformation("A line of a worker."));
        _lines.Count.ShouldBe(500);
    }

    [Fact]
    public void A_node_that_stops_logs_how_many_lines_it_has_left_out()
    {
        Repeat(12, _ => _logger.LogWarning("No answer."));
        _services.Dispose();
        _logger.LogWarning("A late line.");

        _lines.TakeLast(2).ShouldBe(["2 more lines like this one were left out in the last minute: No answer.", "A late line."]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_program_keeps_its_own_logger_factory(bool isInstance)
    {
        using var own = new LoggerFactory([_lines]);
        var services = new ServiceCollection().AddSingleton<TimeProvider>(_clock);
        LogLimiter.AddTo(isInstance ? services.AddSingleton<ILoggerFactory>(own) : services.AddSingleton<ILoggerFactory>(_ => own));
        using var provider = services.BuildServiceProvider();

        Repeat(50, _ => provider.GetRequiredService<ILogger<LogLimiterTests>>().LogError("No answer."));
        _lines.Count.ShouldBe(10);
    }

    [Theory]
    [InlineData("true", 10)]
    [InlineData("false", 50)]
    public async Task A_node_limits_the_errors_of_Akka_unless_that_is_switched_off(string isLimited, int expected)
    {
        await using var network = new LocalCluster(_ => { });
        await network.StartNodeAsync("", ("AgentNet:LimitRepeatedLogs", isLimited));
        network.Get<ILoggerFactory>().AddProvider(_lines);

        var log = network.Get<ActorSystem>().Log;
        Repeat(50, _ => log.Log(Akka.Event.LogLevel.ErrorLevel, null, "No transport."));
        log.Log(Akka.Event.LogLevel.ErrorLevel, null, "The end.");

        await Wait.UntilAsync(() => _lines, lines => lines.Contains("The end."));
        _lines.Count(line => line == "No transport.").ShouldBe(expected);
    }

    private static void Repeat(int times, Action<int> log)
    {
        for (var number = 0; number < times; number++) log(number);
    }

    private sealed class Lines : ConcurrentQueue<string>, ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Enqueue(formatter(state, exception));

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Dispose()
        {
        }
    }
}
