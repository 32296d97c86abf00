using System.Text.Json;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// The calls of earlier attempts that a replay does not get to. Agents inside a function or a method are not handed over,
/// so after an update another agent may repeat such a call, or none may run one that is approved.
/// </summary>
internal readonly struct LeftOutCalls(TaskModels models)
{
    private TaskHistory History => models.Context.TaskHistory;

    private bool Holds => models.Context.Options.Has(Change.ChangedInnerTeamsHold) && History.Holds;

    /// <summary>Holds the task if a call repeats one that is left out. Used inside the step of the call.</summary>
    /// <returns>The outcome of the earlier call if an operator has decided to reuse it, and otherwise null.</returns>
    public async ValueTask<JsonElement?> FindOutcomeAsync(ModelCall call)
    {
        if (!History.MayHaveRunBefore || call.Policy.WritesTranscript) return null;

        foreach (var (step, place) in List(History.CurrentStep!.Record!.Parent))
        {
            var warning = CodeWarnings.CallRepeated(call.Content.Name, place.Run, call.Run.Prefix);

            // Only a new step has waited for the rest of the replay, which may still get to the other call.
            if (History.ResumesStep && !History.WasHeldFor(warning)) continue;
            if (models.Names.AreOfOneAgent(place.Run, call.Run.Prefix)) continue;
            if (await ReadAsync(place) is not { } earlier || ReplacedCalls.KeyOf(earlier) != ReplacedCalls.KeyOf(call.Content)) continue;

            if (History.IsToReuse(warning.Subject)) return step.IsCompleted ? await models.Context.Steps.FindAsync(step.Begun.Name) : null;
            await WarnAsync(warning);
            models.Names.Replace(place.Run);
        }

        return null;
    }

    /// <summary>Holds the task if the function or method that ends here has left out an approved call.</summary>
    public async ValueTask CheckApprovedAsync()
    {
        if (!History.MayHaveRunBefore || History.Finder is not null) return;

        foreach (var (step, place) in List(History.CurrentStep?.Record))
        {
            if (step.IsCompleted || History.IsToReuse(place.Run) || !await IsApprovedAsync(step)) continue;
            var function = (await ReadAsync(place))?.Name ?? step.Begun.Name;
            await WarnAsync(CodeWarnings.CallObsolete(function, step.Begun.Name, "it is approved, and no agent gets to it any more"));
        }
    }

    private List<(RecordedOperation Step, CallPlace Place)> List(RecordedOperation? parent)
    {
        List<(RecordedOperation, CallPlace)> found = [];
        foreach (var step in History.ListOperationsIn(parent))
        {
            if (step is not { Live: null, Begun: { Kind: OperationKind.Step, IsUnordered: false } }) continue;
            if (CallPlace.Parse(step.Begun.Name) is { } place && !models.Names.IsReplaced(place.Run)) found.Add((step, place));
        }

        return found;
    }

    private async Task<FunctionCallContent?> ReadAsync(CallPlace place) =>
        await History.FindValueAsync(Slots.OfStep(place.AnswerStep)) is { } answer ? place.FindIn(JsonElement.Parse(answer)) : null;

    private async Task<bool> IsApprovedAsync(RecordedOperation step)
    {
        var questions = EarlierApprovals.ListAmong(History.ListOperationsIn(step)).ToList();
        foreach (var question in questions)
        {
            var asked = await History.FindSubTaskAsync(question);
            if (asked is { State: TaskState.TimedOut } && question != questions[^1]) continue;
            if (asked is not { State: TaskState.Completed }) return false;
            using var awake = History.KeepAwake(endsByItself: true);
            var answer = await History.Services.Payloads.ReadAsync<Answer>(asked.Result, History.CancellationToken);
            if (StoredVerdict.FindDenial(answer!) is not null) return false;
        }

        return questions.Count > 0;
    }

    private async Task WarnAsync(CodeWarning warning)
    {
        if (!Holds) History.Advise(warning);
        else if (!History.HoldUntilDecided(warning)) await History.HaltIfEndedAsync();
    }
}
