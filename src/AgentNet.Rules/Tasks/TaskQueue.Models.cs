using AgentNet.Messages;
using AgentNet.Outages;
using static AgentNet.Messages.ModelOutcome.Types;

namespace AgentNet.Tasks;

/// <summary>
/// Tasks that wait for a model. Requests are admitted with their reservations and judged with their reports, so a model that works needs no further
/// message. Only the wait is in the journal: the next coordinator starts the waiting tasks slowly, and learns the rest again. See docs/ai/outages.md.
/// </summary>
public sealed partial class TaskQueue
{
    private readonly Dictionary<string, ModelGate> _gates = [];

    /// <summary>Whether time alone may let a task go on.</summary>
    internal bool HasLinesForModels => _gates.Values.Any(gate => gate.Waiting.Count > 0);

    private long MaxModelWait => (long)options.MaxModelWait.TotalMilliseconds;

    /// <summary>Lets a request go to its model, or puts its task into the line.</summary>
    private BudgetReserved PassGate(OpenTask task, ModelRoute model, long inputTokens)
    {
        var (gate, now) = (GateOf(model), Uptime);
        var counted = gate.TryPass(task, inputTokens, now);
        if (counted is null && gate.RestOf(task, now) == 0)
        {
            Join(task, gate).Add(task, inputTokens, now);
            Serve(gate);
            if (!gate.IsInLine(task)) counted = gate.TryPass(task, inputTokens, now);
        }

        if (counted is null) return new BudgetReserved { Delay = DelayOf(task, gate) };

        LeaveModelLines(task);
        return new BudgetReserved { CountedTokens = counted.Value, IsProbe = gate.Breaker.IsOpen };
    }

    /// <summary>Closes a breaker with the first words of its probe, whose whole answer may take minutes.</summary>
    private BudgetReserved NoteAnswering(ModelRoute model)
    {
        var gate = GateOf(model);
        gate.Breaker.Succeed(Uptime);
        Serve(gate);
        return new BudgetReserved();
    }

    /// <summary>Learns from the outcome of a request. Returns a delay if it has failed, and its task may wait at no cost.</summary>
    private ModelDelay? Judge(OpenTask? task, ModelOutcome outcome, TaskStep? newStep)
    {
        var (gate, now) = (GateOf(outcome.Model), Uptime);
        if (newStep is not null) gate.Count(outcome.CountedTokens, newStep, now);
        if (outcome.Result is ModelResult.Answered or ModelResult.Refused) gate.Breaker.Succeed(now);
        if (task is null) return null;

        if (outcome.Result >= ModelResult.Failed) return Join(task, gate).Fail(task, outcome, now) ? DelayOf(task, gate) : null;

        if (outcome.Result == ModelResult.Answered) task.Gates?.ForEach(known => known.ForgetFailures(task));
        gate.Breaker.Forget(task.Info.Number);
        Serve(gate);
        return null;
    }

    private ModelDelay DelayOf(OpenTask task, ModelGate gate) => new()
    {
        Reason = gate.Explain(task, Uptime),
        IsDown = gate.Breaker.IsDown,
        IsPaused = gate.Breaker.IsOpen || gate.Breaker.HeldUntil > Uptime || gate.RestOf(task, Uptime) > 0,
        HasBegun = task.Info.Steps.Any(step =>
            step is { Usage: not null, EndedAt: 0 } or { Usage.OutputTokens: > 0 } && step.Token.Equals(task.Attempt?.Token)),
    };

    /// <summary>Ends an attempt whose request must wait. Its time of retry keeps a Retry-After for the next coordinator.</summary>
    private void PostponeForModel(OpenTask task, AttemptResult result)
    {
        if (TryGiveUp(task, result.ModelWait)) return;

        var (gates, now) = (result.ModelWait.Models.Select(GateOf).ToList(), Uptime);
        var retryAt = Now + Math.Max(gates.Max(gate => gate.RestOf(task, now)), gates.Min(gate => gate.Breaker.HeldUntil - now));
        if (task.Deadline > 0 && task.Deadline <= retryAt)
        {
            End(task, TaskState.TimedOut, new Problem("deadline-passed", $"The task cannot continue before its deadline. {result.Problem?.Message}"));
            return;
        }

        task.HasTicket = false;
        EndAttempt(task, new AttemptEnded { Problem = result.Problem, RetryAt = retryAt, ModelWait = result.ModelWait });
        gates.ForEach(Serve);
    }

    private void WaitForModel(OpenTask task)
    {
        var (wait, isLater) = (task.Info.ModelWait, task.Info.RetryAt > Now);
        foreach (var model in wait.Models)
        {
            // An earlier coordinator knew why the task waits.
            if (!_gates.ContainsKey(model.Key)) GateOf(model).Breaker.SlowDown(Uptime);
            if (!isLater) Join(task, _gates[model.Key]).Add(task, wait.InputTokens, Uptime);
        }

        // The next turn of a conversation must come after this one.
        if (task.IsConversation && TryEnterCaps(task)) Waiting.Add(task);
        SetAlarm(task, isLater ? task.Info.RetryAt : task.Deadline);
    }

    private void CheckModels()
    {
        var now = Uptime;
        foreach (var gate in _gates.Values.ToList())
        {
            gate.ExpireTickets(now);
            foreach (var task in now - gate.Breaker.OpenSince > MaxModelWait ? gate.Waiting.ToList() : [])
                if (task.WaitsForModel) TryGiveUp(task, task.Info.ModelWait);
            Serve(gate);
            if (gate.IsIdle(now)) _gates.Remove(gate.Model.Key);
        }
    }

    /// <summary>Fails a task whose models have all given it no answer for too long.</summary>
    private bool TryGiveUp(OpenTask task, ModelWait wait)
    {
        var gates = wait.Models.Select(GateOf).ToList();
        if (Now - task.Info.SubmittedAt <= MaxModelWait || gates.Exists(gate => gate.FailingTime(task, Uptime) <= MaxModelWait)) return false;

        End(task, TaskState.Failed, new Problem(
            "model-failed",
            $"The language model '{gates[0].Model.Name}' has given no answer for longer than AgentNet:Tasks:MaxModelWait "
            + $"({gates[0].Breaker.LastFailure!.Cause}). Continue the task with `agentnet retry` when the model is back."));
        return true;
    }

    /// <summary>Starts the tasks for which a model has room. One that still runs finds its ticket when it asks again.</summary>
    private void Serve(ModelGate gate)
    {
        while (gate.TakeNext(Uptime) is { } task)
        {
            if (!task.WaitsForModel) continue;

            task.HasTicket = true;
            task.Gates!.ForEach(other => other.Remove(task));
            if (task.IsConversation) Waiting.ServeConversation(task.Request.Agent, TryAssign);
            else StartNow(task);
        }
    }

    private static void LeaveModelLines(OpenTask task, bool forgetsFailures = false)
    {
        foreach (var gate in task.Gates ?? [])
        {
            gate.Leave(task);
            if (forgetsFailures) gate.ForgetFailures(task);
        }
    }

    private static ModelGate Join(OpenTask task, ModelGate gate)
    {
        if (!(task.Gates ??= []).Contains(gate)) task.Gates.Add(gate);
        return gate;
    }

    private ModelGate GateOf(ModelRoute model)
    {
        var gate = _gates.GetValueOrDefault(model.Key) ?? (_gates[model.Key] = new ModelGate(_limits) { Model = model });
        gate.Model = model;
        return gate;
    }

    private string? ExplainModel(OpenTask task)
    {
        var gates = task.WaitsForModel
            ? task.Info.ModelWait.Models.Select(model => _gates.GetValueOrDefault(model.Key)).OfType<ModelGate>()
            : task.Gates?.Where(gate => gate.IsInLine(task)) ?? [];
        return string.Join(' ', gates.Select(gate => gate.Explain(task, Uptime))) is { Length: > 0 } reasons ? reasons : null;
    }

    private IEnumerable<ModelState> SummarizeModels()
    {
        if (_gates.Count == 0) return [];

        var waiting = Index.PostponedForModels.Where(task => task.WaitsForModel).SelectMany(task => task.Info.ModelWait.Models)
            .CountBy(model => model.Key).ToDictionary();
        return _gates.Values.Select(gate => new ModelState
        {
            Name = gate.Model.Name,
            IsDown = gate.Breaker.IsDown,
            Waiting = waiting.GetValueOrDefault(gate.Model.Key),
            Reason = gate.Breaker.IsOpen || waiting.ContainsKey(gate.Model.Key) ? gate.Explain(task: null, Uptime) : "",
        });
    }
}
