using AgentNet.Cli.Client;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Diagnosis;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Cluster;
using AgentNet.Joining;
using AgentNet.Node.Diagnosis;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using NodeHealth = AgentNet.Cli.Client.NodeHealth;

namespace AgentNet.Cli.Commands.Doctor;

/// <summary>Checks a running node, and shows what the node has found in its network.</summary>
internal static class NodeChecks
{
    // The time in an answer has no fractions, and took a moment to arrive.
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(2);

    public static async Task RunAsync(CommandContext context, List<Finding> findings)
    {
        var health = await NodeHealth.GetAsync(context.Node, context.CancellationToken);
        if (health.Text.EndsWith(NodeWait.Status, StringComparison.Ordinal) && await FindWaitAsync(context, health.Url) is { } waiting)
        {
            findings.Add(waiting);
            return;
        }

        findings.Add(Judge(health));

        var difference = (health.Time - DateTimeOffset.UtcNow).Duration();
        findings.Add(difference < ClockTolerance
            ? Finding.Ok("clock", "the node has the same time as this machine")
            : Finding.Warning("clock", $"the node's clock differs by {Format.Duration(difference.TotalMilliseconds)}", "Let both machines set their clocks by NTP. Deadlines depend on them."));

        var members = (await context.GetAsync<ClusterResource>("/v1/cluster")).Members;
        if (members.FirstOrDefault(member => member.Service == context.Options.Service && member.Version != context.Options.Version) is { } other)
            findings.Add(Finding.Warning("version", $"this is {other.Service} {context.Options.Version}, and {other.Name} runs {other.Version}", "Both work side by side. Update the older one when you can."));

        findings.AddRange(await FindInNetworkAsync(context, members.Count));
        findings.AddRange((await context.GetAsync<CapabilityPageResource>("/v1/capabilities?pageSize=1")).Unavailable?.Select(one => Finding.Ok("agents", $"none offers '{one.Name}'. {one.Needs}")) ?? []);
    }

    /// <summary>Checks a program that runs on the data folder but does not map the API, by the file that it keeps there.</summary>
    public static IEnumerable<Finding> CheckWithoutApi(CommandContext context) =>
        !context.HasNode && LocalNode.FindProgramOn(context.Options.DataFolder) is { Defaults: "" } program
            ? [ToRow(DefaultsCheck.DescribeUnnamed(program.DefaultsInUse ?? DefaultSettings.First, []))]
            : [];

    internal static Finding Judge(NodeHealth health) => health switch
    {
        { IsReady: false } => Finding.Wrong(
            "node", $"{health.Url.OriginalString} takes no work: {health.Text}", "Wait a moment if it has just started. Otherwise see its log."),
        _ when health.Text.StartsWith(nameof(HealthStatus.Degraded), StringComparison.Ordinal) =>
            Finding.Warning("node", $"{health.Url.OriginalString}: {health.Text}", "See its log."),
        _ => Finding.Ok("node", $"{health.Url.OriginalString} takes work"),
    };

    /// <summary>Only the API says what the node waits for, since the probe needs no key. Returns null if it has just taken over.</summary>
    private static async Task<Finding?> FindWaitAsync(CommandContext context, Uri node)
    {
        try
        {
            await context.GetAsync<ClusterResource>("/v1/cluster");
            return null;
        }
        catch (AgentNetHttpException refused) when (refused.Code == NodeWait.Code)
        {
            return Finding.Wrong(
                "node",
                $"{node.OriginalString} takes no work: {refused.Message}",
                "Nothing during a deployment. Otherwise stop one of the instances, or give each its own store.");
        }
    }

    private static async Task<IEnumerable<Finding>> FindInNetworkAsync(CommandContext context, int nodes)
    {
        try
        {
            var found = (await context.GetAsync<AgentNet.Diagnosis.Finding[]>("/v1/findings", ("settings", "true"))).Select(ToRow).ToList();
            var fine = new[] { Finding.Ok("cluster", Describe(nodes)), Finding.Ok("tasks", "none waits for an agent that is missing") };
            return fine.Where(one => found.TrueForAll(finding => finding.Check != one.Check)).Concat(found);
        }
        catch (AgentNetHttpException old) when (old.Code == "no-such-path")
        {
            return [Finding.Warning("network", "the node has an earlier version, which does not check its cluster", "Update it.")];
        }
    }

    private static Finding ToRow(AgentNet.Diagnosis.Finding finding) => new(
        finding.Level == FindingLevel.Hint ? "ok" : finding.Level.ToString().ToLowerInvariant(), finding.Check,
        $"{finding.Summary}. {finding.Detail}", finding.Command);

    private static string Describe(int nodes) => nodes switch
    {
        1 => "one node",
        2 => "two nodes that reach each other; either may die",
        _ => $"{nodes} nodes that reach each other; {(nodes - 1) / 2} of them may die at once",
    };
}
