using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Outbound.Connections;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Models;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Tests.Connections;

public sealed class ToolSessionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_failure_to_close_is_logged_unless_the_connection_is_stopping(bool isStopping)
    {
        using var log = new LogLines();

        new ToolSession("files", new BrokenServer(), log, new CancellationToken(isStopping)).Dispose();

        log.Text.Trim().ShouldBe(isStopping ? "" : "Connection files could not close its previous session: The pipe is broken.");
    }

    private sealed class BrokenServer : IToolServer
    {
        public AgentKind Kind => AgentKind.Tool;

        public Task<IReadOnlyList<Tool>> ListToolsAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<ToolAnswer> CallAsync(string tool, ToolCall call, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.FromException(new IOException("The pipe is broken."));
    }
}
