using AgentNet.Agents.Contexts;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet;

/// <summary>
/// The budget that a task shares with its sub-tasks. Agents of Microsoft Agent Framework, and each IChatClient of the program's services, apply it
/// automatically.
/// </summary>
public sealed partial class TaskBudget
{
    internal const int UsualAnswer = 4096;

    // How long the usage of a cancelled task is still sent, for example while the coordinator moves.
    private static readonly TimeSpan ReportTime = TimeSpan.FromMinutes(1);

    private readonly RunAttempt _run;
    private readonly TaskClient _tasks;
    private readonly TaskContext _context;
    private readonly Lock _lock = new();
    private readonly HashSet<string> _reservedByAgent = [];
    private readonly List<(long Input, long Output)> _counted = [];
    private readonly AttemptReports _reports;
    private Task _timeline = Task.CompletedTask;
    private int _requests;

    internal TaskBudget(RunAttempt run, TaskClient tasks, TaskContext context, AttemptReports reports)
    {
        (_run, _tasks, _context) = (run, tasks, context);
        _reports = reports;
    }

    /// <summary>Whether the agent's own code has reserved a step, and so counts its requests itself.</summary>
    internal bool IsReservedByAgent
    {
        get
        {
            lock (_lock) return _reservedByAgent.Count > 0;
        }
    }

    /// <summary>Reserves the most that a step can use. When the budget is used up, asks a user for more, if the task wants that.</summary>
    /// <param name="step">The next step. If its usage has no output tokens, the answer may be as long as the budget allows.</param>
    /// <param name="outputPrice">The price of one output token.</param>
    /// <returns>The maximum number of tokens in the answer: 0 when the step must not start, int.MaxValue for any number. Null when the task has no budget.</returns>
    public async Task<BudgetReserved?> ReserveAsync(TaskStep step, double outputPrice = 0)
    {
        var reserved = _run.HasBudget ? await ReserveAsync(new ReserveBudget { Step = step, OutputPrice = outputPrice }, _context.CancellationToken) : null;
        lock (_lock)
        {
            if (reserved is not { OutputTokens: 0 }) _reservedByAgent.Add(step.Name);
        }

        return reserved;
    }

    /// <summary>Records what a step has done and used, for the timeline of the task and for its costs.</summary>
    public Task RecordAsync(TaskStep step)
    {
        lock (_lock)
        {
            // The agent may report a request that its client has reported already.
            if (!_reservedByAgent.Remove(step.Name) && step.Usage is { } usage && _counted.Remove((usage.InputTokens, usage.OutputTokens)))
                step = new TaskStep(step) { Usage = null };
        }

        var endedAt = step.EndedAt > 0 ? step.EndedAt : _context.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        if (step.Usage is not null) step = new TaskStep(step) { Version = _context.Version, EndedAt = endedAt };
        return _tasks.RecordAsync(_run.Attempt, step, _context.CancellationToken);
    }

    /// <summary>Returns a name for a request to a model that is not a step of its own.</summary>
    internal string NameRequest() => $"request {Interlocked.Increment(ref _requests)}";

    /// <summary>Announces a request to a model, also without a budget, so that it is known if this node dies.</summary>
    internal async Task<BudgetReserved> ReserveAsync(ReserveBudget request, CancellationToken cancellationToken)
    {
        request.Attempt = _run.Attempt;
        (request.Node, request.Version) = _reports.Node;
        request.AnyLength = request.Step.Usage.OutputTokens == 0;
        request.Step = new TaskStep(request.Step) { Version = _context.Version };
        if (request.AnyLength && _run.HasBudget) request.Step.Usage.OutputTokens = UsualAnswer;
        while (true)
        {
            // If the coordinator has moved, the earlier steps are sent again, and the task must not end before that.
            var earlier = _timeline;
            var answer = await PassCapsAsync(request, cancellationToken);
            await earlier;
            if (answer.OutputTokens > 0 || answer.Delay is not null || !answer.Budget.AsksPerson) return answer;

            var question = $"Task {answer.TaskId} has used up its budget of {answer.Budget.Describe()}. May it go on, and use as much again as it had at first?";
            if (!await ApproveAsync(question)) return answer;

            await AskAsync<BudgetExtended>(new ExtendBudget { TaskId = answer.TaskId, Extensions = answer.Extensions + 1 }, cancellationToken);
        }
    }

    /// <summary>Reports a request to a model. If the attempt is cancelled, this returns at once, and the report is still sent.</summary>
    /// <returns>A delay if the request has failed, and the task may wait for its model.</returns>
    internal async Task<ModelDelay?> ReportAsync(TaskStep step, bool isReserved, ModelOutcome? outcome, bool isAnswerStored)
    {
        lock (_lock) _counted.Add((step.Usage.InputTokens, step.Usage.OutputTokens));
        step.Version = _context.Version;
        var record = new RecordStep { Attempt = _run.Attempt, Step = step, IsReserved = isReserved };
        if (isAnswerStored && TryReportLater(record, outcome)) return null;

        record.Outcome = outcome;
        var sending = SendAsync(record);
        await ((Task)sending).WaitAsync(_context.CancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return sending.IsCompletedSuccessfully ? (await sending).Delay : null;
    }

    /// <summary>Reports that the answer to a probe has begun. If this is lost, the report of its usage has the same effect.</summary>
    internal async Task ReportAnsweringAsync(ReserveBudget reservation)
    {
        Task asking = _tasks.AskAsync<BudgetReserved>(new ReserveBudget(reservation) { IsAnswering = true }, _context.CancellationToken);
        await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<StepRecorded> SendAsync(RecordStep record)
    {
        using var limit = new CancellationTokenSource();
        await using var cancelled = _context.CancellationToken.Register(() => limit.CancelAfter(ReportTime));
        return await AskAsync<StepRecorded>(record, limit.Token);
    }

    private async Task<bool> ApproveAsync(string question)
    {
        // A replay finds the step that follows, and does not get here.
        if (_context.TaskHistory is not null) return await TaskHistory.OutsideOfOrderAsync(() => _context.ApproveAsync(question));

        // A method that does not take the context has no history.
        var request = new TaskRequest
        {
            Id = TaskIds.OfCall(_context.TaskId, TaskIds.Hash(System.Text.Encoding.UTF8.GetBytes(question)), 1),
            Capability = Question.Capability,
            Input = Payload.FromObject(new Question(question, [Question.Yes, Question.No])),
            ParentId = _context.TaskId,
            Person = _run.Task.Person,
        };
        var ended = await Retry.WhileUnavailableAsync(() => _tasks.RunAsync(request, _context.CancellationToken), _context.CancellationToken);
        return await IsYesAsync(ended.Result);
    }

    private async Task<bool> IsYesAsync(Payload? answer) => answer is not null && (await _context.ReadAsync<Answer>(answer))?.Text == Question.Yes;

    private Task<T> AskAsync<T>(IMessage command, CancellationToken cancellationToken) =>
        Retry.WhileUnavailableAsync(() => _tasks.AskAsync<T>(command, cancellationToken), cancellationToken);
}
