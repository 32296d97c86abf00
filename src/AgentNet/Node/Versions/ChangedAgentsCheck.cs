using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Agents;
using AgentNet.Versions;
using AgentNet.Workflows;

namespace AgentNet.Node.Versions;

/// <summary>Warns at the start of a node if its agents have changed and its version has not, since the network could not tell the two builds apart.</summary>
internal sealed class ChangedAgentsCheck(AgentCatalog catalog, AgentNetOptions options, VersionStore store, ILogger<ChangedAgentsCheck> logger)
{
    private const int HashBytes = 8;

    public async Task RunAsync()
    {
        try
        {
            await CompareAsync();
        }
        catch (Exception away) when (away is DbException or AgentNetException)
        {
            logger.LogDebug(away, "The agents could not be compared with those of the last start. The node starts anyway.");
        }
    }

    private async Task CompareAsync()
    {
        // The agent for workflows changes with the library, and not with the program.
        var agents = catalog.Agents.Where(agent => agent.Find(RunWorkflow.Capability) is null).ToDictionary(agent => agent.Name, FingerprintOf);
        var version = new ProgramVersion(options.Service, options.Version);
        var known = await store.FindAgentsAsync(version);
        if (known is null || known.Count != agents.Count || known.Except(agents).Any()) await store.SaveAgentsAsync(version, agents);
        if (known is null) return;

        var changed = agents.Keys.Union(known.Keys).Where(name => !IsSame(agents.GetValueOrDefault(name), known.GetValueOrDefault(name)))
            .Order(StringComparer.Ordinal).ToList();
        if (changed.Count == 0) return;

        logger.LogWarning(
            "These agents have changed since the last start of {Version}: {Agents}. Statistics, rollouts and kept tasks treat both builds as one. "
            + "Before you deploy the change, raise Version in the project file, or AgentNet:Version.",
            version,
            string.Join(", ", changed));
    }

    private static bool IsSame(AgentFingerprint? one, AgentFingerprint? other) =>
        one is not null && one.Hash == other?.Hash && (one.Build is null || other.Build is null || one.Build == other.Build);

    /// <summary>Any change of an assembly would warn at almost every start during development. So code counts only where tasks rely on it.</summary>
    private AgentFingerprint FingerprintOf(AgentDefinition agent) => new(
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{agent.DescriptorHash} {agent.Instructions}")), 0, HashBytes),
        options.Tasks.KeepVersion.Select(agent.Find).OfType<CapabilityMethod>().Max(capability => (uint?)capability.BuildHash));
}
