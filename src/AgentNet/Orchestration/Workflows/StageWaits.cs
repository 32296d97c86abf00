using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks.Waits;
using AgentNet.Workflows.Files;

namespace AgentNet.Orchestration.Workflows;

/// <summary>The stages of a run that wait for a time or a signal.</summary>
internal sealed class StageWaits(TaskContext context)
{
    // A run that sleeps is woken by its signals. One that is awake has to look for them.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly List<Wait> _open = [];

    private DateTimeOffset Now => context.Clock.GetUtcNow();

    private DateTimeOffset NextEnd => _open.Count == 0 ? Now + SignalRules.LongestWait : _open.Min(wait => wait.End);

    private List<string> Signals => [.. _open.Select(wait => wait.Signal).OfType<string>().Distinct()];

    /// <param name="values">The values that the stage can refer to.</param>
    public async Task BeginAsync(StageRun stage, Dictionary<string, JsonNode?> values)
    {
        var definition = stage.Stage.Wait!;
        try
        {
            var signal = definition.Signal is null ? null : TopicOf(Template.FillText(definition.Signal, values));
            var begin = Now;
            var end = definition.FindEnd(begin, values);
            if (stage.Earlier.Times is [var firstBegin, var firstEnd] && (signal is null || FindKeptSignal(stage) is not null))
                (begin, end) = (firstBegin, firstEnd);

            // Stored, so that a later attempt does not wait from the beginning.
            var times = await context.Steps.FindOrRunAsync($"wait {stage.Stage.Id}", () => Task.FromResult(new[] { begin, end }));
            _open.Add(new Wait(stage, signal, times[0], times[1], Template.Fill(definition.Otherwise, values)));
            stage.BeginWait(definition.Time is null ? null : times[1], signal);
        }
        catch (FormatException wrong)
        {
            stage.Fail("template-unresolved", $"{wrong.Message}.");
        }
        catch (AgentNetException wrong) when (wrong.Code == "invalid-id")
        {
            stage.Fail(wrong.Code, wrong.Message);
        }
    }

    /// <summary>Ends the stages whose time or signal has come.</summary>
    public async Task EndDueAsync()
    {
        foreach (var wait in _open.Where(wait => wait.LookAt <= Now).ToList())
        {
            if (await FindOutcomeAsync(wait) is { } outcome)
            {
                _open.Remove(wait);
                wait.Stage.EndWait(outcome);
            }
            else
            {
                wait.LookAt = wait.Signal is null || wait.End < Now + PollInterval ? wait.End : Now + PollInterval;
            }
        }
    }

    /// <summary>Cancels a request when it is time to look again.</summary>
    public void CancelWhenDue(CancellationTokenSource request)
    {
        if (_open.Count == 0) return;
        var left = _open.Min(wait => wait.LookAt) - Now;
        request.CancelAfter(TimeSpan.FromMilliseconds(Math.Clamp(left.TotalMilliseconds + 1, 0, int.MaxValue)));
    }

    /// <summary>Waits until the next stage ends. For a longer time the run sleeps, and begins again afterwards.</summary>
    public Task SleepAsync() => context.TaskHistory.SleepAsync(NextEnd, Signals);

    /// <summary>Sleeps until the next stage or one of these tasks ends.</summary>
    public Task SleepOnAsync(IEnumerable<string> taskIds) => context.TaskHistory.SleepOnSubTasksAsync(NextEnd, Signals, taskIds);

    /// <exception cref="AgentNetException">This is not the name and key of a signal.</exception>
    private static string TopicOf(string signal) => signal.Split('/', 2) is [var name, var key] ? SignalRules.TopicOf(name, key) : SignalRules.TopicOf(signal, "");

    /// <summary>Returns how the wait for a signal ended in a failed run. A retry waits anew only if the missing signal has failed the stage.</summary>
    private static JsonElement? FindKeptSignal(StageRun stage) =>
        stage.Earlier is { Signal.ValueKind: JsonValueKind.Null, StaysFailed: false } && !stage.Stage.Wait!.HasOtherwise ? null : stage.Earlier.Signal;

    private async Task<TaskEnded?> FindOutcomeAsync(Wait wait)
    {
        if (wait.Signal is null) return wait.End <= Now ? new TaskEnded { State = TaskState.Completed } : null;

        var found = FindKeptSignal(wait.Stage) ?? await Retry.WhileUnavailableAsync(
            () => context.Signals.TakeAsync([wait.Signal], context.TaskId, $"stage {wait.Stage.Stage.Id}", wait.Begin, wait.End, context.CancellationToken), context.CancellationToken);
        if (found is not { } outcome) return null;
        if (outcome.Deserialize<Signal>(AgentJson.Options) is { } signal) return new TaskEnded { State = TaskState.Completed, Result = Payload.FromObject(signal.Content) };

        return wait.Stage.Stage.Wait!.HasOtherwise
            ? new TaskEnded { State = TaskState.Completed, Result = Payload.FromObject(wait.Otherwise) }
            : new TaskEnded { State = TaskState.Failed, Problem = new Problem("signal-missing", $"The signal {wait.Signal} has not come by {wait.End:u}.") };
    }

    /// <param name="Signal">The name and key of the signal; null if the stage waits only for a time.</param>
    /// <param name="Otherwise">The result if the signal does not come.</param>
    private sealed record Wait(StageRun Stage, string? Signal, DateTimeOffset Begin, DateTimeOffset End, JsonNode? Otherwise)
    {
        public DateTimeOffset LookAt { get; set; }
    }
}
