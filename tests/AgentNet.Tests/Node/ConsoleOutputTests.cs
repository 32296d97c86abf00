using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Tests.Node;

public sealed class ConsoleOutputTests
{
    [Theory]
    [InlineData(null, false)]
    [InlineData("ERROR", true)]
    public async Task A_stopped_node_writes_to_the_console_only_if_a_setting_asks_for_it(string? level, bool writes)
    {
        using var folder = new TemporaryFolder();
        (string, string) logger = ("akka:stdout-logger-class", $"{typeof(RecordingConsole).FullName}, AgentNet.Tests");
        var builder = TestHost.CreateBuilder(folder["data"], level is null ? [logger] : [logger, ("akka:stdout-loglevel", level)]);
        builder.AddAgentNet(_ => { });
        using var host = builder.Build();
        await host.StartNodeAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        await host.StopAsync();
        await system.WhenTerminated;

        system.Log.Error("A late message was not sent.");

        ((RecordingConsole)system.Settings.StdoutLogger).Lines.Contains("A late message was not sent.").ShouldBe(writes);
    }

    public sealed class RecordingConsole : MinimalLogger
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        protected override void Log(object message) => Lines.Enqueue($"{(message as LogEvent)?.Message}");
    }
}
