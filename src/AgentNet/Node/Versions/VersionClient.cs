using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;
using Semver;

namespace AgentNet.Node.Versions;

/// <summary>Reads the versions of programs from the coordinator, and changes which of them get work.</summary>
internal sealed class VersionClient(TaskClient tasks, AgentRegistry registry, [OfNode] ActorSystem system)
{
    private const int MaxVersionLength = 100;

    public Task<VersionReport> ReadAsync(CancellationToken cancellationToken = default) =>
        tasks.AskAsync<VersionReport>(new GetVersions(), cancellationToken);

    public async Task<VersionReport> ChangeAsync(ChangeRollout change, CancellationToken cancellationToken = default)
    {
        var members = Cluster.Get(system).State.Members;
        var services = members.Select(NodeId.ServiceOf).Union(registry.View.Agents.Where(agent => !agent.IsWorker).Select(agent => agent.Service)).ToList();
        if (!services.Contains(change.Service))
            throw new AgentNetException("invalid-request", $"There is no program '{change.Service}'{NearestName.Suggest(change.Service, services)}");
        if (change.State == RolloutState.Sharing && !IsVersion(change.Version) && !members.Any(member => member.AppVersion.Version == change.Version))
            throw new AgentNetException("invalid-request", $"'{change.Version}' is not a version. Write it as `agentnet cluster` shows it, such as 1.2.0.");

        return await tasks.AskAsync<VersionReport>(change, cancellationToken);
    }

    private static bool IsVersion(string text) => text.Length <= MaxVersionLength && SemVersion.TryParse(text, out _);
}
