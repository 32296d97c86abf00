using System.Text;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workflows;
using AgentNet.Workflows.Files;

namespace AgentNet.Orchestration.Workflows;

/// <summary>Runs the stages of a workflow. A new attempt submits the same sub-tasks again, learns which of them exist already, and continues from there.</summary>
internal sealed class WorkflowRun(
    WorkflowFile workflow, JsonObject inputs, EarlierRuns earlier, TaskContext context, TaskClient tasks, PayloadStore payloads,
    CancellationToken cancellationToken)
{
    // All tasks of one query come in one message, which must not exceed the frame size in node.conf.
    private const int QuerySize = 50;

    // The progress is part of every message that carries the task.
    private const int MaxProgressBytes = 16_000;

    // A run that wakes submits all its tasks again. With more of them, that costs more than its memory does.
    private const int MaxTasksToSleep = 1000;

    // Tasks of other runs and clients make room too, and this run does not follow those.
    private static readonly TimeSpan SubmitInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, StageRun> _stages =
        workflow.Stages.ToDictionary(stage => stage.Id, stage => new StageRun(context.TaskId, stage) { Earlier = earlier[stage.Id] });

    private readonly Dictionary<string, StageRun> _open = [];

    // The open tasks that sleep, and the questions about approvals.
    private readonly HashSet<string> _asleep = [];
    private readonly StageWaits _waits = new(context);
    private readonly StageApprovals _approvals = new(context, payloads, cancellationToken);

    // The open tasks that the coordinator has not accepted yet.
    private readonly List<TaskRequest> _unsent = [];
    private int _partSize = StageRun.BatchSize;
    private long _lastTurn;

    private bool MaySleepOnTasks =>
        context.TaskHistory.Options.Tasks.SleepOnCalls && _stages.Values.Sum(stage => stage.Total) <= MaxTasksToSleep;

    private bool CanSleepOnTasks => _asleep.Count == _open.Count && _unsent.Count == 0 && MaySleepOnTasks;

    public async Task<JsonNode?> RunAsync()
    {
        // The feed starts before the first submission, so no end of a task is missed. The statistics of a tenant have no last turn.
        _lastTurn = (await Retry.WhileUnavailableAsync(() => tasks.AskAsync<Statistics>(new GetStatistics(), cancellationToken), cancellationToken)).LastTurn;
        while (!await AdvanceAsync())
        {
            if (_open.Count == 0) await _waits.SleepAsync();
            else if (CanSleepOnTasks) await _waits.SleepOnAsync(_open.Keys);
            else await FollowTasksAsync();
        }

        var output = _stages[workflow.Output];
        return output.State == StageState.Completed
            ? await ReadResultAsync(output)
            : throw PermanentTaskException.Of(output.Cause.Reason);
    }

    /// <summary>Returns when tasks of the run have ended or all sleep, a stage has waited long enough, or there may be room for more tasks.</summary>
    private async Task FollowTasksAsync()
    {
        using var due = new CancellationTokenSource(Timeout.InfiniteTimeSpan, context.Clock);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(due.Token, cancellationToken);
        if (_unsent.Count > 0) due.CancelAfter(SubmitInterval);
        else _waits.CancelWhenDue(due);
        try
        {
            // A wait for room is too short for a relay's empty answer, without which the last turn would fall behind.
            await foreach (var turn in tasks.FollowTurnsAsync(_lastTurn, _unsent.Count > 0 ? null : _open.Keys, end.Token))
            {
                _lastTurn = turn.Sequence;
                var open = _open.Count;
                foreach (var happened in turn.Events)
                {
                    if (happened.Ended is { } ended) EndTask(happened.TaskId, ended);
                    else if (happened.Slept is not null) NoteSleep(happened.TaskId);
                    else if (happened.Woken is not null) _asleep.Remove(happened.TaskId);
                }

                if (_open.Count < open || CanSleepOnTasks) return;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // A stage may have waited long enough.
        }
    }

    /// <summary>Begins stages and submits tasks until nothing more can start. Returns whether all stages have ended.</summary>
    private async Task<bool> AdvanceAsync()
    {
        while (true)
        {
            await SubmitAsync();
            await _waits.EndDueAsync();
            ReportProgress();
            if (!_approvals.HasAnswers && !_stages.Values.Any(stage => CanBegin(stage) || stage.CanSubmit))
                return _stages.Values.All(stage => stage.HasEnded);

            foreach (var (stage, request) in await _approvals.ReadAnswersAsync()) Open(stage, request);
            foreach (var stage in _stages.Values.Where(CanBegin)) await BeginAsync(stage);

            foreach (var stage in _stages.Values.Where(stage => stage.CanSubmit))
            {
                var taken = stage.TakeTasks();
                taken.ForEach(context.Limit);
                foreach (var request in await _approvals.JudgeAsync(stage, taken)) Open(stage, request);
            }
        }
    }

    private void Open(StageRun stage, TaskRequest request)
    {
        _open.Add(request.Id, stage);
        _unsent.Add(request);
        if (_approvals.IsQuestion(request.Id)) _asleep.Add(request.Id);
    }

    private bool CanBegin(StageRun stage) => stage.State == StageState.Waiting && stage.Stage.Dependencies.All(id => _stages[id].HasEnded);

    private async Task BeginAsync(StageRun stage)
    {
        var missing = stage.Stage.Dependencies.Select(id => _stages[id]).FirstOrDefault(other => other.State != StageState.Completed);
        if (missing is not null && stage.Stage.OnDependencyFailure != DependencyPolicy.Proceed)
        {
            stage.GiveUp(missing);
            return;
        }

        var values = await ReadValuesAsync(stage.Stage);
        if (stage.Stage.Wait is not null)
        {
            await _waits.BeginAsync(stage, values);
            return;
        }

        if (stage.Stage.Map is not { } map)
        {
            stage.Begin(values, items: null);
            return;
        }

        try
        {
            if (Template.Fill(map, values) is JsonArray items) stage.Begin(values, items);
            else stage.Fail("map-source-invalid", $"{map} is not a list. Change the earlier stage to return one there.");
        }
        catch (FormatException unresolved)
        {
            stage.Fail("map-source-invalid", $"{unresolved.Message}.");
        }
    }

    /// <summary>Submits as many tasks as there is room for. The others stay in <see cref="_unsent"/>.</summary>
    private async Task SubmitAsync()
    {
        // A task of an earlier attempt may have ended meanwhile.
        _unsent.RemoveAll(request => !_open.ContainsKey(request.Id));
        Problem? full = null;
        while (_unsent.Count > 0)
        {
            var part = _unsent[..Math.Min(_partSize, _unsent.Count)];
            full = await TrySubmitAsync(part, canWait: true);
            if (full is not null && part.Count == 1) break;

            if (full is null) _unsent.RemoveRange(0, part.Count);
            _partSize = full is null ? Math.Min(2 * _partSize, StageRun.BatchSize) : part.Count / 2;
        }

        foreach (var stage in _stages.Values) stage.WaitForRoom(0, null);
        foreach (var waiting in _unsent.GroupBy(request => _open[request.Id]).ToList())
        {
            // Each stage may use the extra room for one task, so runs go on even if they fill the queue themselves. The rest of that room is for
            // the sub-tasks of these tasks, without which none of them could end.
            var (stage, count) = (waiting.Key, waiting.Count());
            if (stage.Running == count && await TrySubmitAsync([waiting.First()], canWait: false) is null)
            {
                _unsent.Remove(waiting.First());
                count--;
            }

            stage.WaitForRoom(count, full);
        }
    }

    /// <summary>Returns why a smaller part, or the same one at a later time, must be submitted instead; null if these tasks are dealt with.</summary>
    private async Task<Problem?> TrySubmitAsync(List<TaskRequest> requests, bool canWait)
    {
        try
        {
            return await Retry.WhileUnavailableAsync(() => SubmitOnceAsync(requests, canWait), cancellationToken);
        }
        catch (AgentNetException refused) when (refused.Code != "parent-ended")
        {
            // One request is invalid, or all together are too large. With smaller parts, only the invalid one fails.
            if (requests.Count > 1) return refused.Problem;

            EndTask(requests[0].Id, new TaskEnded { State = TaskState.Failed, Problem = refused.Problem });
            return null;
        }
    }

    private async Task<Problem?> SubmitOnceAsync(List<TaskRequest> requests, bool canWait)
    {
        // These tasks have passed the rules, some with an approval.
        using var judged = WorkGuard.Use(null);
        try
        {
            var submitted = await tasks.SubmitAsync(requests, canWait, refusesDeleted: true, cancellationToken);
            var maySleep = MaySleepOnTasks;
            var known = submitted.Where(task => task.Existing && (task.State >= TaskState.Completed || maySleep)).Select(task => task.Id);
            foreach (var ids in known.Chunk(QuerySize))
            {
                foreach (var task in await tasks.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Length }, cancellationToken))
                {
                    var id = Tenant.Current.Enter(task.Request.Id);
                    if (task.EndedAt > 0) EndTask(id, new TaskEnded { State = task.State, Result = task.Result, Problem = task.Problem });
                    else if (task.AsleepSince > 0) NoteSleep(id);
                }
            }

            return null;
        }
        catch (AgentNetException full) when (full.Code is "queue-full" or "tenant-full")
        {
            return full.Problem;
        }
    }

    private void EndTask(string taskId, TaskEnded outcome)
    {
        _asleep.Remove(taskId);
        if (_open.Remove(taskId, out var stage) && !_approvals.TryEnd(taskId, outcome)) stage.EndTask(taskId, outcome);
    }

    private void NoteSleep(string taskId)
    {
        if (_open.ContainsKey(taskId)) _asleep.Add(taskId);
    }

    /// <summary>Reads the values that the templates of a stage refer to.</summary>
    private async Task<Dictionary<string, JsonNode?>> ReadValuesAsync(Stage stage)
    {
        var stages = new JsonObject();
        foreach (var id in stage.References.Select(reference => reference.Stage).OfType<string>().Distinct())
        {
            var other = _stages[id];
            stages[id] = new JsonObject { ["result"] = await ReadResultAsync(other), ["failures"] = other.Failures, ["count"] = other.Total };
        }

        return new() { ["inputs"] = inputs, ["stages"] = stages };
    }

    private async Task<JsonNode?> ReadResultAsync(StageRun stage)
    {
        var results = new List<JsonNode?>();
        foreach (var result in stage.Results)
        {
            var content = await payloads.ReadAsync(result, cancellationToken);
            results.Add(result?.ContentType is null or "" ? JsonNode.Parse(content.Span) : Encoding.UTF8.GetString(content.Span));
        }

        return stage.Stage.Map is null ? results.FirstOrDefault() : new JsonArray([.. results]);
    }

    private void ReportProgress()
    {
        var running = _stages.Values.Where(stage => stage.State == StageState.Running).Select(stage => stage.Stage.Task.Name);
        context.Progress(_stages.Values.Average(stage => stage.Fraction), StageStatus.Shorten(string.Join(", ", running)), GetStatus());
    }

    /// <summary>Returns the status of all stages. If that is too large, running and failed stages come first and the rest is left out.</summary>
    private IEnumerable<StageStatus> GetStatus()
    {
        var room = MaxProgressBytes;
        return _stages.Values.Select(stage => stage.ToStatus()).Index()
            .OrderByDescending(stage => stage.Item.State is StageState.Running or StageState.Failed)
            .TakeWhile(stage => (room -= JsonSerializer.SerializeToUtf8Bytes(stage.Item, AgentJson.Options).Length + 1) > 0)
            .OrderBy(stage => stage.Index).Select(stage => stage.Item);
    }
}
