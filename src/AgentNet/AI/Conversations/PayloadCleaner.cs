using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.AI.Conversations;

/// <summary>
/// Deletes payloads of owners that do not exist: tasks that were refused, and tasks and conversations that were deleted while an attempt
/// still ran.
/// </summary>
internal sealed class PayloadCleaner(PayloadStore payloads, ConversationStore conversations, TaskClient tasks, TimeProvider clock) : ILeaderJob
{
    // Long enough for any submission to be answered, and for an agent that cannot be reached to store its turn.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromHours(1);
    private const int BatchSize = 500;

    public TimeSpan? Interval => TimeSpan.FromMinutes(10);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var before = clock.GetUtcNow() - GracePeriod;
        while (await payloads.FindWritesAsync(before, BatchSize, cancellationToken) is { Count: > 0 } writes)
        {
            var owners = writes.ConvertAll(write => write.Owner);
            var ids = owners.FindAll(TaskRequestRules.IsValidId);
            var found = await tasks.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Count }, cancellationToken);
            var existing = await conversations.FindExistingAsync(owners.Where(AgentId.IsConversation), cancellationToken);
            existing.UnionWith(found.Select(task => task.Request.Id));

            // A sleeping task is in neither answer if it has left the store between the coordinator's answer and that of the store.
            if (ids.Except(existing).ToList() is { Count: > 0 } missing)
            {
                found = await tasks.FindAsync(new FindTasks { Ids = { missing }, Limit = missing.Count }, cancellationToken);
                existing.UnionWith(found.Select(task => task.Request.Id));
            }

            // The first message of a conversation is stored with its files before the agent has started.
            foreach (var owner in owners.Where(owner => AgentId.IsConversation(owner) && !existing.Contains(owner)).ToList())
                if ((await tasks.AskAsync<TasksFound>(new FindTasks { Agent = owner }, cancellationToken)).Count > 0) existing.Add(owner);

            // Other owners, such as agents of a pool, always exist.
            foreach (var (owner, at) in writes)
                await payloads.SettleWriteAsync(owner, at, existing.Contains(owner) || !(AgentId.IsConversation(owner) || TaskRequestRules.IsValidId(owner)), cancellationToken);
        }
    }
}
