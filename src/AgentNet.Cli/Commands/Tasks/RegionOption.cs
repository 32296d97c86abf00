using System.CommandLine;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>The option --region, which binds a task to a region.</summary>
internal static class RegionOption
{
    public static Option<string?> Create() =>
        new("--region") { HelpName = "NAME", Description = "The only region in which this and its sub-tasks may run; `agentnet cluster` shows the regions" };
}
