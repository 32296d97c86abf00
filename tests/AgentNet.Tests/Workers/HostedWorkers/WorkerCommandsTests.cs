using AgentNet.Messages;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.Tests.HostedWorkers;

public sealed class WorkerCommandsTests
{
    [Fact]
    public void A_command_is_rejected_while_a_node_would_ignore_it()
    {
        HostReport[] hosts =
        [
            new() { NodeName = "n1", Workers = { new HostedWorker { Name = "countdown", Command = "" }, new HostedWorker { Name = "shop", Command = "" } } },
            new() { NodeName = "n2", Workers = { new HostedWorker { Name = "countdown" } } },
        ];

        Should.Throw<AgentNetException>(() => WorkerCommands.Check("countdown", WorkerCommand.Pause, hosts)).Code.ShouldBe("update-unfinished");
        WorkerCommands.Check("shop", WorkerCommand.Pause, hosts);
    }
}
