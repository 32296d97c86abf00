using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workflows;
using AgentNet.Workflows.Files;

namespace AgentNet.Orchestration.Workflows;

/// <summary>
/// What the failed runs before a retry have done. Nothing is copied from run to run: each stage takes the newest outcome that any of them has,
/// back to the last run that was retried from this stage or from one that it depends on.
/// </summary>
internal sealed class EarlierRuns(WorkflowFile workflow, TaskClient tasks, PayloadStore payloads)
{
    private const int PageSize = 1000;

    private readonly Dictionary<string, Stage> _definitions = workflow.Stages.ToDictionary(stage => stage.Id);
    private readonly Dictionary<string, EarlierStage> _stages = workflow.Stages.ToDictionary(stage => stage.Id, _ => new EarlierStage());
    private readonly ILookup<string, string> _dependants = workflow.Stages
        .SelectMany(stage => stage.Dependencies, (stage, dependency) => (stage.Id, dependency))
        .ToLookup(edge => edge.dependency, edge => edge.Id);

    /// <summary>The first of the runs that no longer exists. What it and the ones before it have done is unknown.</summary>
    public string? DeletedRun { get; private set; }

    public EarlierStage this[string stageId] => _stages[stageId];

    /// <param name="runIds">The failed runs, the newest first.</param>
    /// <param name="from">The stage from which all work is done again; empty for none.</param>
    public async Task<EarlierRuns> ReadAsync(IEnumerable<string> runIds, string from, CancellationToken cancellationToken)
    {
        var again = FindFrom(from);
        foreach (var runId in runIds)
        {
            if (await tasks.FindAsync(new FindTasks { Ids = { runId }, Limit = 1 }, cancellationToken) is not [var run])
            {
                DeletedRun = runId;
                break;
            }

            await ReadTasksAsync(run.Request.Id, again, cancellationToken);
            foreach (var stage in workflow.Stages.Where(stage => stage.Wait is not null && !again.Contains(stage.Id)))
                await ReadWaitAsync(Tenant.Current.Enter(runId), stage.Id, cancellationToken);
            foreach (var status in await payloads.ReadAsync<StageStatus[]>(run.Progress?.Details, cancellationToken) ?? [])
                if (status.State >= StageState.Completed && !again.Contains(status.Id)) _stages[status.Id].Status ??= status;
            again.UnionWith(FindFrom(run.Request.RetryFrom));
        }

        var needed = Reach(workflow.Output, id => _definitions[id] is { OnDependencyFailure: not DependencyPolicy.Proceed } stage ? stage.Dependencies : []);
        foreach (var stage in workflow.Stages.Where(stage => !needed.Contains(stage.Id) && HasFailed(stage)))
            _stages[stage.Id].StaysFailed = FindFrom(stage.Id).Any(later => later != stage.Id && _stages[later].Completed > 0);
        return this;
    }

    /// <summary>Returns a stage and all that depend on it, directly or not.</summary>
    public HashSet<string> FindFrom(string stageId) => stageId == "" ? [] : Reach(stageId, id => _dependants[id]);

    /// <summary>Whether a stage has failed itself. One that only gave up after another one follows its dependencies again.</summary>
    public bool HasFailed(Stage stage) => _stages[stage.Id] switch
    {
        { Status: { State: StageState.Failed, Problem.Code: not "dependency-failed" } } => true,
        { Signal.ValueKind: JsonValueKind.Null } => !stage.Wait!.HasOtherwise,
        var earlier => earlier.Completed < earlier.Tasks.Count,
    };

    private static HashSet<string> Reach(string first, Func<string, IEnumerable<string>> next)
    {
        var found = new HashSet<string>();
        var open = new Stack<string>([first]);
        while (open.TryPop(out var id))
            if (found.Add(id))
                foreach (var other in next(id)) open.Push(other);
        return found;
    }

    private async Task ReadTasksAsync(string runId, HashSet<string> again, CancellationToken cancellationToken)
    {
        var query = new FindTasks { ParentId = runId, Limit = PageSize };
        while (true)
        {
            var page = await tasks.FindAsync(query, cancellationToken);
            foreach (var task in page)
            {
                if (FindItem(runId, task.Request.Id) is not var (stageId, index) || again.Contains(stageId)) continue;

                var outcome = new TaskEnded { State = task.State, Result = task.Result, Problem = task.Problem };
                _stages[stageId].Tasks.TryAdd(index, new EarlierStage.EndedItem(Tenant.Current.Enter(task.Request.Id), task.Request.RetryOf, outcome));
            }

            if (page.Count < PageSize) return;
            query.BeforeNumber = page[^1].Number;
        }
    }

    /// <summary>Reads the id of a task, which is RUN.STAGE, or RUN.STAGE.INDEX for a map.</summary>
    private (string StageId, int Index)? FindItem(string runId, string taskId)
    {
        if (!taskId.StartsWith(TaskIds.Below(runId, ""), StringComparison.Ordinal)) return null;

        var name = taskId[(runId.Length + 1)..];
        if (_stages.ContainsKey(name)) return (name, 0);

        var dot = name.LastIndexOf('.');
        return dot > 0 && _stages.ContainsKey(name[..dot]) && int.TryParse(name.AsSpan(dot + 1), out var index) ? (name[..dot], index) : null;
    }

    private async Task ReadWaitAsync(string runId, string stageId, CancellationToken cancellationToken)
    {
        var stage = _stages[stageId];
        if (stage.Times is null && await payloads.FindAsync(runId, $"step wait {stageId}", cancellationToken) is { } times)
            stage.Times = JsonSerializer.Deserialize<DateTimeOffset[]>(times, AgentJson.Options);
        if (stage.Signal is null && await payloads.FindAsync(runId, $"stage {stageId}", cancellationToken) is { } signal)
            stage.Signal = JsonElement.Parse(signal);
    }
}
