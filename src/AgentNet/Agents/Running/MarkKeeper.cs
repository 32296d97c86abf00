using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Agents.Running;

/// <summary>Stores the <see cref="UntrustedMark"/> of work: with its task, and with its conversation, also if the turn never completes.</summary>
internal sealed class MarkKeeper(TaskClient tasks, AgentRegions regions, PayloadStore payloads)
{
    // A conversation has one value for each source, so that handlers which run at the same time lose none.
    private const string KeyPrefix = "agentnet.untrusted ";

    private static readonly TimeSpan UpdateCheckInterval = TimeSpan.FromSeconds(10);

    /// <summary>Returns the source for which a value of a conversation stands, or null for any other value.</summary>
    public static UntrustedSources? ReadKey(string key) =>
        key.StartsWith(KeyPrefix, StringComparison.Ordinal) ? new UntrustedSources { Names = { key[KeyPrefix.Length..] } } : null;

    public UntrustedMark Create(RunAttempt run) => new(
        UntrustedSources.Union(run.UntrustedAtStart, FromOtherTurns(run)),
        UntrustedSources.Union(run.UntrustedInConversation, run.Untrusted),
        async (added, cancellationToken) =>
        {
            RequireFormat();
            await tasks.MarkAsync(new MarkTask { TaskId = run.Task.Id, Sources = added }, cancellationToken);
            await MarkConversationAsync(run.AgentId, added, cancellationToken);
        });

    public UntrustedMark Create(AgentMessage message, UntrustedSources? inConversation) => new(inConversation, inConversation, (added, cancellationToken) =>
    {
        tasks.Format.Require(Feature.Untrusted);
        return MarkConversationAsync(message.AgentId, added, cancellationToken);
    });

    /// <summary>Gives the task the mark of its conversation, and the conversation that of the task.</summary>
    public async Task BeginAsync(RunAttempt run, CancellationToken cancellationToken)
    {
        if (FromOtherTurns(run) is { } earlier)
            await tasks.MarkAsync(new MarkTask { TaskId = run.Task.Id, Sources = earlier, IsAtStart = true }, cancellationToken);

        var known = run.UntrustedInConversation;
        if (UntrustedSources.Except(UntrustedSources.Union(known, run.Untrusted), known) is { } brought)
            await MarkConversationAsync(run.AgentId, brought, cancellationToken);
    }

    /// <summary>What the task has already is either a part of its start, or was read by an earlier attempt and returns with the replay.</summary>
    private static UntrustedSources? FromOtherTurns(RunAttempt run) => UntrustedSources.Except(run.UntrustedInConversation, run.Untrusted);

    private void RequireFormat()
    {
        if (tasks.Format.TryUse(Feature.Untrusted)) return;

        throw new TaskPostponedException(UpdateCheckInterval, "An earlier version would lose the mark of this untrusted task. Update all nodes.");
    }

    private async Task MarkConversationAsync(string agentId, UntrustedSources added, CancellationToken cancellationToken)
    {
        if (!AgentId.IsConversation(agentId)) return;

        var memory = new AgentMemory(agentId, regions, payloads);
        foreach (var name in added.Names)
            await Retry.WhileUnavailableAsync(() => memory.SetAsync(KeyPrefix + name, true, cancellationToken), cancellationToken);
    }
}
