using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Node.Isolation;
using AgentNet.Sealing;
using AgentNet.Tasks;

namespace AgentNet.Node.Updates;

/// <summary>Runs the next attempt of a task as a <see cref="DryRun"/>, with the runner of real attempts, and says how it has ended.</summary>
internal sealed class DryRunner(
    AgentRunner runner, AttemptWatcher watcher, CoordinatorStandIn coordinator, ILiveNetwork network, TaskClient tasks, PayloadSeal seal, [OfNode] ActorSystem system)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan BusyPollInterval = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan IdlePollInterval = TimeSpan.FromMilliseconds(250);

    // Code that is slow, for example since it waits for a server, must not keep all others waiting.
    private static readonly TimeSpan MaxBusyTime = TimeSpan.FromSeconds(5);

    // Correct code gets these in every build.
    private static readonly string[] Advice = ["history-long", "not-durable"];

    private readonly InlineActor<Attempts> _reports = new(system, (_, _) => { });

    /// <param name="idle">Called when the replay only waits for the timers of its history.</param>
    public async Task<Verdict> RunAsync(Verdict verdict, TaskInfo task, string agentId, Action idle, CancellationToken cancellationToken)
    {
        var state = AgentId.IsConversation(agentId) ? await network.ReadAgentAsync(agentId) : new AgentState();
        if (verdict.IsThread && state.History.Count == 0) return verdict;

        var run = state.AddMarkTo(CreateAttempt(task, agentId));
        run.Task.Caller ??= await FindInheritedCallerAsync(task.Request, cancellationToken);

        var dry = new DryRun { IsOfThread = verdict.IsThread };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        coordinator.Add(task);
        try
        {
            var attempt = Task.Run(
                () =>
                {
                    WaitObserver.Current = dry;
                    return runner.RunAsync(run, state.History, _reports, stop.Token);
                },
                cancellationToken);
            var isInTime = await WatchAsync(dry, attempt, idle, cancellationToken);

            // The attempt closes the scope of its services by itself. Cancelling it would run the catch blocks of the code.
            await Task.WhenAny(attempt, Task.Delay(MaxBusyTime, TimeProvider.System, stop.Token));
            return Judge(verdict, task, dry, attempt.IsCompleted ? await attempt : null, isInTime);
        }
        finally
        {
            coordinator.Remove(task);
            await stop.CancelAsync();
        }
    }

    private static RunAttempt CreateAttempt(TaskInfo task, string agentId) => new()
    {
        AgentId = agentId,
        Attempt = new AttemptId { TaskId = task.Request.Id, Token = new Token() },
        Number = task.AttemptCount + 1,
        Task = new TaskRequest(task.Request) { Labels = { task.InheritedLabels } },
        IsFirstSend = true,
        Undo = task.Undo,
        Origin = task.Origin,
        Untrusted = task.Untrusted,
        UntrustedAtStart = task.UntrustedAtStart,
    };

    private async Task<Payload?> FindInheritedCallerAsync(TaskRequest task, CancellationToken cancellationToken)
    {
        while (task.ParentId != "" && await tasks.FindAsync(new FindTasks { Ids = { task.ParentId }, Limit = 1 }, cancellationToken) is [var parent])
            task = parent.Request;
        return task.Caller;
    }

    /// <summary>Returns false if the time has run out.</summary>
    private static async Task<bool> WatchAsync(DryRun dry, Task attempt, Action idle, CancellationToken cancellationToken)
    {
        var (started, interval) = (TimeProvider.System.GetTimestamp(), BusyPollInterval);
        while (await Task.WhenAny(attempt, Task.Delay(interval, TimeProvider.System, cancellationToken)) != attempt)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var elapsed = TimeProvider.System.GetElapsedTime(started);
            if (dry.TryEnd(isLate: false)) break;
            if (elapsed > Timeout) return !dry.TryEnd(isLate: true);
            if (interval == IdlePollInterval || !(dry.IsWaiting() || elapsed > MaxBusyTime)) continue;

            interval = IdlePollInterval;
            idle();
        }

        return true;
    }

    private Verdict Judge(Verdict verdict, TaskInfo task, DryRun dry, AttemptResult? result, bool isInTime)
    {
        var update = watcher.TakeEffectsOf(dry);
        if (dry.Unexamined is { } unexamined && update is not { IsRebuilt: true }) return verdict.AsUnexamined(unexamined);
        if (dry.Refusal is { } refusal) return verdict.As(Forecast.Unknown, refusal, Refusals.Code);
        if (dry.Hold is { } hold)
        {
            var warning = dry.Warnings.LastOrDefault(one => one.Code == hold.Reason.HeldFor);
            return verdict.As(task.IsHeld ? Forecast.StillHeld : Forecast.Held, warning?.Message ?? hold.Message, warning?.Code);
        }

        var failure = dry.Failure is { } thrown ? Problem.Of(thrown) : result is { Outcome: > TaskState.Completed } ? result.Problem : null;
        if (failure is { Code: Refusals.Code or "timed-out" }) return verdict.As(Forecast.Unknown, failure.Message, failure.Code);
        if (failure is { Code: not (TaskPostponedException.Code or TaskDeclinedException.Code) })
        {
            // The text of an exception may quote the input, and the output of a pipeline has more readers than the store.
            var reason = seal.Keys.Count > 0 ? $"The replay fails with {dry.Failure?.GetType().Name ?? "an error"}. Its text is sealed." : failure.Message;
            return verdict.As(Forecast.Fails, reason, failure.Code);
        }

        // Such a call holds its task only once a person has approved it.
        if (update?.Obstacles.FirstOrDefault() is { } obstacle)
            return verdict.As(task.IsHeld ? Forecast.StillHeld : Forecast.Held, obstacle.Message, obstacle.Code);
        if (dry.Warnings.FirstOrDefault(warning => IsNew(warning, task)) is { } first) return verdict.As(Forecast.Warned, first.Message, first.Code);
        if (!isInTime) return verdict.As(Forecast.Unknown, $"The replay has not ended within {Timeout.TotalSeconds} s.");
        if (dry.Hidden is { } step)
            return verdict.As(Forecast.Unknown, $"The task waits inside '{step}', whose code may have effects and does not run in a check.");
        if (update is { IsHandedOver: true })
            return verdict.As(Forecast.Rebuilt, "The agent has changed. It finishes the begun calls, and goes on from there.");
        if (update is { IsRebuilt: true }) return verdict.As(Forecast.Rebuilt, "The agent has changed, and gets a new session with the earlier messages.");
        if (result is { Outcome: TaskState.Completed }) return verdict.As(Forecast.GoesOn, "It completes.");
        return dry.FindUnseen() is { } unseen ? verdict.As(Forecast.Unknown, unseen) : verdict;
    }

    private static bool IsNew(CodeWarning warning, TaskInfo task) => !Advice.Contains(warning.Code)
        && TaskStep.OfWarning(new Problem(warning.Code, ""), warning.Subject, at: 0).Name is var name && !task.Steps.Any(step => step.Name == name);
}
