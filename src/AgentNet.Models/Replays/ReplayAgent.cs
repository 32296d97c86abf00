using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Replays;

/// <summary>Replays the stored tasks of this program's agents, one at a time. After a crash, it continues with those that have no result.</summary>
[Agent("replay", Instances = 1)]
internal sealed class ReplayAgent(ReplayRecords records, TaskClient tasks, IEnumerable<ReplayableAgent> agents, IServiceScopeFactory scopes)
{
    [Capability(ReplayPlan.TaskCapability)]
    public async Task ReplayAsync(TaskContext context)
    {
        var stop = context.CancellationToken;
        var plan = await records.FindPlanAsync(context.TaskId, stop) ?? throw Refuse("This task has no plan. Start a replay with agentnet replay.");
        var source = agents.FirstOrDefault(agent => agent.Name == plan.Capability)
            ?? throw Refuse($"This version of the program has no agent '{plan.Capability}'. Try again after its update.");
        if (plan.Model is { } model)
        {
            var key = source.Models.FirstOrDefault(known => known.Equals(model, StringComparison.OrdinalIgnoreCase));
            plan = plan with { Model = key ?? throw Refuse($"The program has no model '{model}'{NearestName.Suggest(model, [.. source.Models])}") };
        }

        foreach (var (done, id) in plan.TaskIds.Index())
        {
            context.Progress((double)done / plan.TaskIds.Count, $"{done} of {plan.TaskIds.Count} tasks");
            if (await records.FindAsync(context.TaskId, id, stop) is not null) continue;
            if (await tasks.FindAsync(new FindTasks { Ids = { id }, Limit = 1 }, stop) is not [var original]) continue;

            await using var scope = scopes.CreateAsyncScope();
            try
            {
                await records.SaveAsync(context.TaskId, await new TaskReplay(plan, source, scope.ServiceProvider, context).RunAsync(id, original), stop);
            }
            catch (AgentNetException deleted) when (deleted.Code == "unknown-task")
            {
                // The original has expired or was forgotten meanwhile.
            }
        }
    }

    private static PermanentTaskException Refuse(string message) => new("not-replayable", message);
}
