using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Messages;
using AgentNet.Orchestration.Resuming;
using AgentNet.Tenants;

namespace AgentNet.AI.Turns;

/// <summary>Refuses the retry of a message that its sender has sent again or edited, since both answers would have their effects.</summary>
internal sealed class ReplacedExchangeCheck(TranscriptStore transcripts) : IRetryCheck
{
    public async Task<string?> FindObstacleAsync(TaskInfo failed, CancellationToken cancellationToken)
    {
        if (!AgentId.IsConversation(failed.Request.Agent)) return null;

        var owner = ExchangeServices.OwnerOf(failed.Request);
        List<long> positions = [failed.Number];
        foreach (var id in failed.Request.RetryOf)
            if (await transcripts.FindPositionAsync(owner, Tenant.Current.Enter(id), cancellationToken) is { } earlier) positions.Add(earlier);

        var later = await transcripts.ReadAfterAsync(owner, positions.Min(), cancellationToken);
        return later.Select(entries => entries.First()).FirstOrDefault(first => first.Replaces is { } position && positions.Contains(position)) is { } other
            ? $"The message of task '{failed.Request.Id}' was sent again or edited, so a retry would repeat its calls. "
                + $"See the answer that counts with: agentnet task {Tenant.Current.Leave(other.TaskId!)}"
            : null;
    }
}
