using System.CommandLine;
using AgentNet.Gateway.Agents;

namespace AgentNet.Cli.Commands;

internal static class ScaleCommand
{
    public static CliCommand Create()
    {
        var pools = new Argument<string[]>("NAME=N")
        {
            Description = "A pool, and the number of its agents on all nodes together. NAME=auto takes the number back", Arity = ArgumentArity.OneOrMore,
        };
        var command = new CliCommand("scale", "Sets the number of agents of a pool, also for later restarts", "agentnet scale writer=10") { pools };
        command.SetAction(async context =>
        {
            var scaled = new List<PoolResource>();
            foreach (var (name, size) in context.Get(pools).Select(Parse).ToList())
            {
                var path = $"/v1/agents/{Uri.EscapeDataString(name)}/scale";
                scaled.Add(size is { } number
                    ? await context.PostAsync<PoolResource>(path, new ScaleBody(number))
                    : await context.SendAsync<PoolResource>(HttpMethod.Delete, path));
            }

            context.Print(scaled, () => context.PrintTable(["POOL", "AGENTS", "WANTED"], scaled.Select(pool => new[] { pool.Name, $"{pool.Agents}", $"{pool.Size}" })));
        });
        return command;
    }

    private static (string Name, int? Size) Parse(string pool) => pool.Split('=') switch
    {
        [{ Length: > 0 } name, "auto"] => (name, null),
        [{ Length: > 0 } name, var text] when int.TryParse(text, out var size) => (name, size),
        _ => throw new AgentNetException("invalid-request", $"'{pool}' is not NAME=N. Write it like writer=10, or writer=auto."),
    };
}
