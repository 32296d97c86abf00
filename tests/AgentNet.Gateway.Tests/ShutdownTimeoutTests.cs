using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Tests;

public sealed class ShutdownTimeoutTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("1s", null, null, 30)]
    [InlineData("1m", null, null, 85)]
    [InlineData("1m", 600, null, 600)]
    [InlineData("1m", 30, null, 30)]
    [InlineData("1m", null, "40", 40)]
    public async Task The_node_raises_only_the_default(string timeToFinish, int? inCode, string? inSettings, int expected)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, ("AgentNet:TimeToFinish", timeToFinish), ("shutdownTimeoutSeconds", inSettings ?? ""));
        if (inCode is { } seconds) builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(seconds));

        await using var app = builder.AddAgentNet().Build();

        app.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout.ShouldBe(TimeSpan.FromSeconds(expected));
    }

    [Theory]
    [InlineData(25, true)]
    [InlineData(26, false)]
    public async Task A_timeout_that_is_too_short_gets_a_warning(int seconds, bool warns)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, ("AgentNet:TimeToFinish", "1s"), ("shutdownTimeoutSeconds", $"{seconds}"));
        var log = new Warnings();
        builder.Logging.AddProvider(log);
        await using var app = builder.AddAgentNet().Build();

        await app.StartNodeAsync();
        await app.StopAsync();

        log.Lines.Any(line => line.Contains($"shutdown timeout is {seconds} s, but the node may need 26 s")).ShouldBe(warns);
    }

    private sealed class Warnings : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, Microsoft.Extensions.Logging.EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
