using System.CommandLine;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>The options by which `agentnet tasks` and `agentnet retry` choose tasks.</summary>
internal sealed class TaskFilters(string exampleStates)
{
    private readonly Option<string?> _capability = new("--capability") { HelpName = "NAME", Description = "Only tasks for this capability" };
    private readonly Option<string?> _label =
        new("--label") { HelpName = "NAME=VALUE", Description = "Only tasks with this label, such as schedule=morning-report" };
    private readonly Option<string?> _person = new("--person") { HelpName = "ID", Description = "Only tasks of this user" };

    public Option<string?> State { get; } = new("--state") { HelpName = "STATES", Description = $"Only tasks in these states, such as {exampleStates}" };

    public Option<bool> Held { get; } = new("--held") { Description = "Only tasks that are held until their code is corrected" };

    public Option<string?> Run { get; } = new("--run") { HelpName = "ID", Description = "Only tasks of this workflow run" };

    public IEnumerable<Option> All => [State, _capability, _label, _person, Held, Run];

    /// <summary>Returns the parameters for GET /v1/tasks. Those without a value are not sent, so nodes of earlier versions accept the request.</summary>
    public (string Name, string? Value)[] Read(CommandContext context) =>
    [
        ("state", context.Get(State)),
        ("capability", context.Get(_capability)),
        ("label", context.Get(_label)),
        ("person", context.Get(_person)),
        ("held", context.Get(Held) ? "true" : null),
        ("run", context.Get(Run)),
    ];
}
