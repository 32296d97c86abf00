using System.Text;
using AgentNet.Cli.Output;
using AgentNet.Gateway;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Tasks;
using AgentNet.Registry;

namespace AgentNet.Cli.Commands.Agents;

/// <summary>The details of an agent or a pool: description, statistics and health checks.</summary>
internal sealed record AgentDetails(IReadOnlyList<AgentResource> Agents, IReadOnlyList<WorkResource> Work, IReadOnlyList<HealthCheckResource> HealthChecks)
{
    private const int ChecksToShow = 5;

    public static async Task ShowAsync(CommandContext context, string name, IReadOnlyList<AgentResource> agents)
    {
        if (agents.Count == 0) throw new CommandException(ExitCode.Refused, "unknown-agent", $"No agent matches '{name}'. See `agentnet agents`.");

        var ids = agents.Select(agent => agent.Id).ToHashSet();
        var statistics = await TryGetAsync<StatisticsResource>(context, "/v1/statistics");
        var checks = await TryGetAsync<HealthCheckResource[]>(context, $"/v1/agents/{Uri.EscapeDataString(agents[0].Id)}/health");
        var details = new AgentDetails(agents, [.. statistics?.Agents.Where(one => ids.Contains(one.Name)) ?? []], checks ?? []);

        // Filters, or the name of one agent, leave out a part of the pool.
        var pool = await TryGetAsync<AgentPageResource>(context, $"/v1/agents?status=any&pageSize=1000&name={Uri.EscapeDataString(agents[0].Name)}");
        var health = pool is { NextPageToken: null } ? PoolHealth.Describe(pool.Agents.Select(agent => agent.Status), agents[0].PoolSize) : null;
        context.Print(details, () => details.Print(context, health));
    }

    /// <summary>Returns null when the node refuses, so that the other details are still shown.</summary>
    private static async Task<T?> TryGetAsync<T>(CommandContext context, string path)
        where T : class
    {
        try
        {
            return await context.GetAsync<T>(path);
        }
        catch (AgentNetHttpException refused) when (ExitCode.Of(refused) == ExitCode.Refused)
        {
            context.Tell(refused.Message);
            return null;
        }
    }

    private void Print(CommandContext context, string? poolHealth)
    {
        var agent = Agents[0];
        context.PrintFields(
        [
            ("name", agent.Name),
            ("kind", Format.Word(agent.Kind)),
            ("class", agent.Type),
            ("version", agent.Version),
            ("tags", string.Join(", ", agent.Tags)),
            ("metadata", agent.Metadata is null ? null : string.Join(", ", agent.Metadata.Select(entry => $"{entry.Key}={entry.Value}"))),
            ("service", agent.Service),
            ("endpoint", agent.Endpoint),
            ("health", agent.Health),
            ("created", Agents.Count > 1 ? null : Format.Time(agent.CreatedAt)),
            ("last seen", Agents.Count > 1 ? null : Format.Time(agent.LastSeenAt)),
            ("may be away", agent.AwayForMs is null ? null : $"for {Format.Duration(agent.AwayForMs)}"),
            ("weight", agent.Weight == 1 ? null : $"{agent.Weight}"),
            ("pool", $"{(agent.PoolSize == 1 ? "1 agent" : $"{agent.PoolSize} agents, each")} with up to {agent.MaxConcurrency} tasks at a time"),
            ("status", poolHealth),
        ]);
        foreach (var capability in agent.Capabilities)
        {
            context.Out.WriteLine();
            context.PrintFields([("capability", capability.Name), ("", capability.Description), ("  input", TextOf(capability.InputSchema)), ("  result", TextOf(capability.OutputSchema))]);
        }

        context.Out.WriteLine();
        context.PrintTable(["AGENT", "STATUS", "NODE", "RUNNING", "COMPLETED", "FAILED", Column.Optional("MEDIAN"), Column.Optional("99 %"), Column.Optional("AVAILABILITY")], Agents.Select(ToRow));
        if (HealthChecks.Count == 0) return;

        context.Out.WriteLine($"\nHealth of {agent.Id}:");
        context.PrintTable(["TIME", "RESULT", "TOOK", ""], HealthChecks.Take(ChecksToShow)
            .Select(check => new[] { Format.Time(check.At), check.IsHealthy ? "ok" : "failed", Format.Duration(check.DurationMs), check.Description }));
    }

    private string?[] ToRow(AgentResource agent)
    {
        var work = Work.FirstOrDefault(one => one.Name == agent.Id);
        return
        [
            agent.Id, Format.Status(agent), Format.NodeOf(agent), $"{work?.Running ?? 0}", $"{work?.Completed ?? 0}", $"{work?.Failed ?? 0}",
            Format.Duration(work?.Execution?.P50), Format.Duration(work?.Execution?.P99), Format.Word(agent.Availability),
        ];
    }

    private static string? TextOf(RawJson? schema) => schema is null ? null : Encoding.UTF8.GetString(schema.Utf8.Span);
}
