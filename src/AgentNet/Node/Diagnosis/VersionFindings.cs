using AgentNet.Diagnosis;
using AgentNet.Node.Versions;

namespace AgentNet.Node.Diagnosis;

/// <summary>Finds versions that have gone too early, or that the network has withdrawn.</summary>
internal static class VersionFindings
{
    private const string Command = "agentnet versions";

    public static IEnumerable<Finding> Find(NetworkHealth network)
    {
        foreach (var status in VersionInfo.StatusIn(network.Statistics))
        {
            var (name, info) = ($"{status.Service} {status.Version}", VersionInfo.Of(status));
            if (info.State == VersionInfo.Missing)
                yield return new Finding("version-missing", "version", FindingLevel.Wrong, name, $"Tasks need {name}", info.Note!, Command);
            else if (status is { Nodes: > 0, Rollout.IsAutomatic: true } or { GetsNewWork: true, Rollout.IsWithdrawn: true })
                yield return new Finding("version-withdrawn", "version", FindingLevel.Warning, name, "A withdrawn version is running", info.Note!, Command);
        }
    }
}
