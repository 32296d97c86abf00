using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Client;
using AgentNet.Tenants;

namespace AgentNet.AI.Evaluation.Replays;

/// <summary>Starts replays of the current tenant's tasks, and reads their results.</summary>
internal sealed class ReplayClient(TaskClient tasks, ReplayRecords records, AgentRegistry registry, DescriptorStore descriptors, TimeProvider clock)
{
    public const int UsualLimit = 100;
    public const int MaxLimit = 1000;

    public static readonly TimeSpan UsualSince = TimeSpan.FromDays(7);

    private static readonly TimeSpan LongestReplay = TimeSpan.FromDays(1);

    /// <summary>Replays the newest completed tasks of a capability. Returns the id of the task that does this.</summary>
    public async Task<string> StartAsync(ReplayPlan plan, TimeSpan since, int limit, Budget? budget, string client, CancellationToken cancellationToken)
    {
        var tenant = Tenant.Current;
        tenant.RefusePerson("replay tasks");
        if (limit is < 1 or > MaxLimit) throw Invalid($"The limit is {limit}. Use 1 to {MaxLimit} tasks.");
        if (budget is not ({ Tokens: > 0 } or { Cost: > 0 })) throw Invalid("A replay needs a budget in tokens or money, such as --budget tokens=500000.");
        if (budget.AsksPerson) throw Invalid("A replay asks no user. Remove ask-person from its budget.");

        var agent = await FindAgentAsync(plan.Capability, cancellationToken);
        var found = await tasks.FindAsync(CompletedTasks(plan.Capability, since, limit, clock), cancellationToken);
        if (found.Count == 0) throw Refuse($"No task for '{plan.Capability}' was completed in that time. Choose a longer one with --since.");

        // A replay sends the prompts again, and runs in one place.
        var region = found.Select(task => task.Request.Region).FirstOrDefault(name => name != "") ?? "";
        found = [.. found.Where(task => task.Request.Region == "" || task.Request.Region == region)];

        var id = $"replay-{NewTaskId.Create()}";
        await records.SavePlanAsync(tenant.Enter(id), plan with { TaskIds = [.. found.Select(task => tenant.Enter(task.Request.Id))] }, cancellationToken);
        var request = new TaskRequest
        {
            Id = id,
            Name = $"Replay of {plan.Capability}",
            Capability = ReplayPlan.TaskCapability,
            Agent = agent,
            Region = region,
            Labels = { $"replay={plan.Capability}" },
            Budget = budget,
            Client = client,
            Only = CapabilityList.Of([]),
            Timeout = (long)LongestReplay.TotalMilliseconds,
        };
        return (await tasks.SubmitAsync(request, cancellationToken)).Id;
    }

    /// <param name="mayUse">Whether the client may see the inputs of a capability.</param>
    public async Task<ReplayReport> GetAsync(string id, Func<string, bool> mayUse, CancellationToken cancellationToken)
    {
        var tenant = Tenant.Current;
        tenant.RefusePerson("read a replay");
        var replay = await tasks.GetAsync(id, cancellationToken);
        var plan = await records.FindPlanAsync(tenant.Enter(id), cancellationToken)
            ?? throw Refuse($"The task '{id}' is not a replay. List those with: agentnet tasks --capability {ReplayPlan.TaskCapability}");
        if (!mayUse(plan.Capability))
            throw new AgentNetException(Problem.NotAllowed, $"The client may not use '{plan.Capability}', so it may not read its replays.");

        List<ReplayedTask> results = [];
        foreach (var taskId in plan.TaskIds)
        {
            var result = await records.FindAsync(tenant.Enter(id), taskId, cancellationToken) ?? new ReplayedTask(taskId, ReplayOutcome.NotRun);
            results.Add(result with { TaskId = tenant.LeaveId(taskId) });
        }

        return ReplayReport.Of(replay, plan.Capability, results);
    }

    internal static FindTasks CompletedTasks(string capability, TimeSpan since, int limit, TimeProvider clock) => new()
    {
        Capability = capability,
        States = { TaskState.Completed },
        SubmittedAfter = Math.Max(0, clock.GetUtcNow().ToUnixTimeMilliseconds() - (long)since.TotalMilliseconds),
        Limit = limit,
    };

    internal static AgentNetException Unknown(string capability, RegistryView view) =>
        new("unknown-capability", $"No agent offers '{capability}'{NearestName.Suggest(capability, view.Capabilities)}");

    private static AgentNetException Invalid(string message) => new("invalid-request", message);

    private static AgentNetException Refuse(string message) => new("not-replayable", message);

    private async Task<string> FindAgentAsync(string capability, CancellationToken cancellationToken)
    {
        var offering = registry.View.VersionsOffering(capability);
        if (offering.Length == 0) throw Unknown(capability, registry.View);

        foreach (var agent in offering)
        {
            if (!(await descriptors.GetAsync(agent, cancellationToken)).Capabilities.Any(one => one.Name == capability && one.TakesMessages)) continue;

            return registry.View.FindPool(ReplayPlan.AgentOf(agent.Service))?.Name
                ?? throw Refuse($"The program '{agent.Service}' cannot replay tasks yet. Wait until it has started, or update its AgentNet packages.");
        }

        throw Refuse($"'{capability}' is not an agent with a model. Its code could change things, so it is not run. Replay an agent that it calls instead.");
    }
}
