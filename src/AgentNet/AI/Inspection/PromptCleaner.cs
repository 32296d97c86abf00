using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.AI.Inspection;

/// <summary>Deletes the prompts of conversations once no task can refer to them.</summary>
internal sealed class PromptCleaner(PromptStore prompts, TaskClient tasks, AgentNetOptions options, TimeProvider clock) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromHours(1);

    public Task RunAsync(CancellationToken cancellationToken) => DeleteAsync(clock.GetUtcNow() - options.Tasks.Retention, cancellationToken);

    public async Task DeleteAsync(DateTimeOffset endedBefore, CancellationToken cancellationToken)
    {
        foreach (var (conversation, end) in await prompts.FindPeriodsAsync(endedBefore, cancellationToken))
        {
            // A task that sleeps, or that another one needs, outlives the retention.
            var users = new FindTasks { Agent = conversation, SubmittedBefore = end * 1000, Limit = 1 };
            if (await tasks.FindAsync(users, cancellationToken) is []) await prompts.DeleteAsync(conversation, end, cancellationToken);
        }
    }
}
