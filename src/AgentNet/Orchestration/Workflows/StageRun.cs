using AgentNet.Messages;
using AgentNet.Workflows;
using AgentNet.Workflows.Files;

namespace AgentNet.Orchestration.Workflows;

/// <summary>The progress of one stage in a run, and the outcomes of its tasks.</summary>
internal sealed class StageRun
{
    public const int BatchSize = 500;

    // A large map must leave room in the coordinator's queue for other work.
    private const int MaxOpenTasks = 5000;

    private readonly string _runId;
    private readonly Dictionary<string, TaskEnded> _outcomes = [];
    private Dictionary<string, JsonNode?> _values = [];
    private JsonArray? _items;
    private int _submitted;
    private int _failed;
    private int _unsent;
    private Problem? _problem;
    private Problem? _refusal;

    public StageRun(string runId, Stage stage) => (_runId, Stage, Cause) = (runId, stage, this);

    public Stage Stage { get; }

    /// <summary>What failed runs have done in this stage, if this run is a retry.</summary>
    public EarlierStage Earlier { get; init; } = new();

    public StageState State { get; private set; }

    public bool HasEnded => State >= StageState.Completed;

    /// <summary>The number of tasks; 0 until the stage begins.</summary>
    public int Total { get; private set; }

    public double Fraction => HasEnded ? 1 : Total == 0 ? 0 : (double)_outcomes.Count / Total;

    public bool CanSubmit => State == StageState.Running && _submitted < Total && Running <= MaxOpenTasks - BatchSize;

    /// <summary>When a stage that waits ends at the latest.</summary>
    public DateTimeOffset? Until { get; private set; }

    /// <summary>The signal for which the stage waits, if any.</summary>
    public string? Signal { get; private set; }

    /// <summary>The stage whose failure kept this one from completing: itself, or one that it depends on.</summary>
    public StageRun Cause { get; private set; }

    public Problem Reason =>
        new(_problem?.Code ?? "", $"The stage '{Stage.Id}' failed{(Total > 1 ? $" in {_failed} of {Total} tasks" : "")}: {_problem?.Message}")
        {
            Attached = _problem?.Attached,
        };

    /// <summary>The result of each task in order; null for a task that did not complete.</summary>
    public IEnumerable<Payload?> Results => TaskIds.Select(id => _outcomes[id].Result);

    public JsonArray Failures => new(
    [
        .. from task in TaskIds.Index()
           let outcome = _outcomes[task.Item]
           where outcome.State != TaskState.Completed
           select new JsonObject
           {
               ["index"] = task.Index,
               ["task"] = Earlier.StaysFailed && Earlier.Tasks.TryGetValue(task.Index, out var kept) ? kept.TaskId : task.Item,
               ["code"] = outcome.Problem?.Code,
               ["message"] = outcome.Problem?.Message,
           },
    ]);

    /// <summary>The number of tasks that were taken and have not ended, including those that wait for room.</summary>
    public int Running => _submitted - _outcomes.Count;

    private IEnumerable<string> TaskIds => Enumerable.Range(0, Total).Select(TaskIdOf);

    /// <param name="values">The values that its templates can refer to.</param>
    /// <param name="items">One item for each task; null for a single task without an item.</param>
    public void Begin(Dictionary<string, JsonNode?> values, JsonArray? items)
    {
        (_values, _items, Total) = (values, items, items?.Count ?? 1);
        State = Total == 0 ? StageState.Completed : StageState.Running;
    }

    /// <summary>Begins a stage that has no tasks.</summary>
    public void BeginWait(DateTimeOffset? until, string? signal) => (State, Total, _submitted, Until, Signal) = (StageState.Running, 1, 1, until, signal);

    public void EndWait(TaskEnded outcome) => EndTask(TaskIdOf(0), outcome);

    /// <summary>Returns the next tasks to submit. Tasks that keep an earlier outcome, or whose input refers to a missing value, end here instead.</summary>
    public List<TaskRequest> TakeTasks()
    {
        var tasks = new List<TaskRequest>();
        for (var end = Math.Min(_submitted + BatchSize, Total); _submitted < end;)
        {
            var index = _submitted++;
            try
            {
                if (Earlier.FindOutcome(index) is { } kept) EndTask(TaskIdOf(index), kept);
                else tasks.Add(MakeTask(index));
            }
            catch (FormatException missing)
            {
                EndTask(TaskIdOf(index), new TaskEnded { State = TaskState.Failed, Problem = new Problem("template-unresolved", $"{missing.Message}.") });
            }
        }

        // Free the memory: these may be large, and a run may take days.
        if (_submitted == Total) (_values, _items) = ([], null);
        return tasks;
    }

    /// <summary>Notes how many of its tasks are not accepted yet, and why.</summary>
    public void WaitForRoom(int count, Problem? refusal) => (_unsent, _refusal) = (count, count == 0 ? null : refusal);

    public void EndTask(string taskId, TaskEnded outcome)
    {
        _outcomes[taskId] = outcome;
        if (outcome.State != TaskState.Completed)
        {
            _failed++;
            _problem ??= outcome.Problem;
        }

        if (_outcomes.Count == Total) State = _failed == 0 ? StageState.Completed : StageState.Failed;
    }

    /// <summary>Fails the stage before it has begun.</summary>
    public void Fail(string code, string message) => (State, _problem) = (StageState.Failed, new Problem(code, message));

    /// <summary>Skips or fails the stage because it depends on one that did not complete.</summary>
    public void GiveUp(StageRun other)
    {
        Cause = other.Cause;
        var isSkipped = Stage.OnDependencyFailure == DependencyPolicy.Skip;
        State = isSkipped ? StageState.Skipped : StageState.Failed;
        _problem = new Problem(isSkipped ? "dependency-skipped" : "dependency-failed", Cause.Reason.Message);
    }

    public StageStatus ToStatus() => new(
        Stage.Id,
        StageStatus.Shorten(Stage.Task.Name),
        State,
        IsMap: Stage.Map is not null,
        Total,
        Completed: _outcomes.Count - _failed,
        _failed,
        Running - _unsent,
        _problem is null ? null : new Problem(_problem.Code, StageStatus.Shorten(_problem.Message)))
    {
        Until = Until,
        Signal = Signal,
        WaitsFor = _refusal?.Code switch
        {
            null => null,
            "tenant-full" => "room below the tenant's limit of open tasks, AgentNet:Tenants:NAME:MaxOpen",
            _ => "room below the cluster's limit of open tasks, AgentNet:Tasks:MaxOpen",
        },
    };

    private string TaskIdOf(int index) => Stage.Map is null ? Tasks.TaskIds.Below(_runId, Stage.Id) : Tasks.TaskIds.Below(Tasks.TaskIds.Below(_runId, Stage.Id), index);

    private TaskRequest MakeTask(int index)
    {
        (_values["item"], _values["index"]) = (_items?[index], index);
        var task = Stage.Task.Clone();
        task.Id = TaskIdOf(index);
        task.ParentId = _runId;
        if (Earlier.Tasks.TryGetValue(index, out var failed)) task.RetryOf.Add(failed.RetryOf.Prepend(failed.TaskId));
        task.Input = Payload.FromObject(Template.Fill(Stage.Input, _values));
        return task;
    }
}
