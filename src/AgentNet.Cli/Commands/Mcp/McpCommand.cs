namespace AgentNet.Cli.Commands.Mcp;

internal static class McpCommand
{
    public static CliCommand Create()
    {
        var command = new CliCommand("mcp", "Serves the cluster as an MCP server over standard input and output, for clients that start programs", "claude mcp add agentnet -- agentnet mcp");
        command.SetAction(context => new McpBridge(context.Node, context.Out).RunAsync(() => context.ReadLineAsync(Console.In), context.CancellationToken));
        return command;
    }
}
