using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Orchestration.Workflows;
using AgentNet.Retries;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workflows;
using AgentNet.Workflows.Files;

namespace AgentNet.Orchestration.Resuming;

/// <summary>Describes the stages of a run, and what its retry would do with them.</summary>
internal sealed class WorkflowPlanner
{
    private readonly TaskInfo _run;
    private readonly WorkflowFile _workflow;
    private readonly Func<string, Task<EarlierRuns>> _read;
    private readonly DateTimeOffset _now;

    private WorkflowPlanner(TaskInfo run, WorkflowFile workflow, Func<string, Task<EarlierRuns>> read, DateTimeOffset now)
    {
        _run = run;
        _workflow = workflow;
        _read = read;
        _now = now;
    }

    /// <summary>Returns null if the task does not run a workflow, or one that is invalid and so has done nothing.</summary>
    public static async Task<WorkflowPlanner?> CreateAsync(
        TaskInfo run, TaskClient tasks, PayloadStore payloads, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (run.Request.Capability != WorkflowAgent.Capability) return null;

        try
        {
            var input = await payloads.ReadAsync<RunWorkflow>(run.Request.Input, cancellationToken);
            var workflow = WorkflowFile.Parse(input?.Workflow?.ToJsonString(AgentJson.Options) ?? "", "workflow");
            string[] runIds = [run.Request.Id, .. run.Request.RetryOf];
            return new WorkflowPlanner(run, workflow, from => new EarlierRuns(workflow, tasks, payloads).ReadAsync(runIds, from, cancellationToken), now);
        }
        catch (AgentNetException wrong) when (wrong.Code == "invalid-workflow")
        {
            return null;
        }
    }

    public async Task<IReadOnlyList<TaskOperation>> ListAsync()
    {
        var earlier = await _read("");
        return [.. _workflow.Stages.Where(HasBegun).Select(stage => Describe(stage, earlier))];

        bool HasBegun(Stage stage) =>
            earlier[stage.Id] is { Tasks.Count: > 0 } or { Times: not null } or { Status.State: StageState.Completed } || earlier.HasFailed(stage);
    }

    /// <param name="from">The id or number of a stage, or empty.</param>
    public async Task<RetryPlanner.Effects> PlanAsync(string from)
    {
        from = FindStage(from);
        var before = await _read("");
        var after = from == "" ? before : await _read(from);
        var again = before.FindFrom(from);
        var afterFailure = _workflow.Stages.Where(stage => before.HasFailed(stage) && !after[stage.Id].StaysFailed)
            .SelectMany(stage => before.FindFrom(stage.Id).Where(later => later != stage.Id)).ToHashSet();

        var effects = new RetryPlanner.Effects(from);
        foreach (var stage in _workflow.Stages)
        {
            var earlier = after[stage.Id];
            var failed = before[stage.Id].Tasks.Values.Where(task => task.Outcome.State > TaskState.Completed)
                .Select(task => Tenant.Current.Leave(task.TaskId));
            if (!earlier.StaysFailed) (again.Contains(stage.Id) ? effects.Restarted : effects.Continued).UnionWith(failed);

            var operation = Describe(stage, before);
            if (earlier.StaysFailed) effects.Kept.Add(operation with { Note = "it stays failed, since later stages have gone on without it" });
            else if (operation.State != TaskOperation.Completed && before[stage.Id].Completed == 0) continue;
            else if (again.Contains(stage.Id)) effects.Again.Add(operation);
            else if (afterFailure.Contains(stage.Id) && earlier.Completed > 0) effects.AfterFailure.Add(operation);
            else effects.Kept.Add(operation);
        }

        if (after.DeletedRun is { } deleted)
            effects.Again.Add(new TaskOperation(0, "task", _workflow.Name, TaskOperation.Failed, deleted, "this run was deleted, so its stages run again"));
        return effects;
    }

    private string FindStage(string from)
    {
        var ids = _workflow.Stages.Select(stage => stage.Id).ToList();
        if (from == "" || ids.Contains(from)) return from;

        return int.TryParse(from, out var number) && number >= 1 && number <= ids.Count
            ? ids[number - 1]
            : throw new AgentNetException("unknown-step", $"The run '{_run.Request.Id}' has no stage '{from}'{NearestName.Suggest(from, ids)}");
    }

    private TaskOperation Describe(Stage stage, EarlierRuns runs)
    {
        var earlier = runs[stage.Id];
        var hasEnded = earlier.Status?.State == StageState.Completed || stage.Wait switch
        {
            null => stage.Map is null && earlier.Completed > 0,
            { Signal: null } => earlier.Times?[1] <= _now,
            _ => earlier.Signal is not null,
        };
        var isRunning = earlier.Tasks.Values.Any(task => task.Outcome.State < TaskState.Completed);
        return new TaskOperation(
            _workflow.Stages.TakeWhile(other => other.Id != stage.Id).Count() + 1,
            "stage",
            stage.Id,
            isRunning ? TaskOperation.Open : runs.HasFailed(stage) ? TaskOperation.Failed : hasEnded ? TaskOperation.Completed : TaskOperation.Open,
            stage.Map is null && earlier.Tasks.TryGetValue(0, out var only) ? Tenant.Current.Leave(only.TaskId) : null,
            stage.Map is null ? null : $"{earlier.Completed} of {Math.Max(earlier.Tasks.Count, earlier.Status?.Total ?? 0)} tasks completed");
    }
}
