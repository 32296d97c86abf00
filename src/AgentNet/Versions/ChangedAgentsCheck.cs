using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Agents;
using AgentNet.Workflows;

namespace AgentNet.Versions;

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
        var agents = catalog.Agents.Where(agent => agent.Find(RunWorkflow.Capability) is null).ToDictionary(agent => agent.Name, HashOf);
        var version = new ProgramVersion(options.Service, options.Version);
        var known = await store.FindAgentsAsync(version);
        var changed = known is null
            ? []
            : agents.Except(known).Concat(known.Except(agents)).Select(agent => agent.Key).Distinct().Order(StringComparer.Ordinal).ToList();
        if (known is null || changed.Count > 0) await store.SaveAgentsAsync(version, agents);
        if (changed.Count == 0) return;

        logger.LogWarning(
            "These agents have changed since the last start of {Version}: {Agents}. Statistics, rollouts and kept tasks treat both builds as one. "
            + "Before you deploy the change, raise Version in the project file, or AgentNet:Version.",
            version,
            string.Join(", ", changed));
    }

    /// <summary>Any change of an assembly would warn at almost every start during development. So code counts only where tasks rely on it.</summary>
    private string HashOf(AgentDefinition agent)
    {
        var builds = options.Tasks.KeepVersion.Select(agent.Find).OfType<CapabilityMethod>().Select(capability => capability.BuildHash).Distinct().Order();
        var text = $"{agent.DescriptorHash} {string.Join(' ', builds)} {agent.Instructions}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, HashBytes);
    }
}
