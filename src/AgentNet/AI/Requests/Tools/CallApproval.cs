using AgentNet.AI.Exchanges;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks.People;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>The approval of one function call: its record, its demands, and the questions that meet them one after the other.</summary>
/// <param name="call">Null if the function was not called through a known loop.</param>
internal sealed class CallApproval(TaskContext context, ModelCall? call)
{
    private ApprovalRecord? _record;
    private bool _isRecordNew;

    public Demands Demands { get; } = new();

    /// <summary>Null before the first question, and if a release before 0.5 has asked that.</summary>
    public ApprovalRecord? Record => _record ??= call is null ? null : call.Run.Resumed?.Approval ?? ApprovalRecord.Read(History.FindApproval(call.Step));

    /// <summary>The demands of the function itself.</summary>
    public Addressee?[] OwnDemands { get => field ?? Record?.ListDemands() ?? []; private set; }

    private TaskHistory History => context.TaskHistory;

    /// <summary>Asks all approvers until one refuses or edits the call, and returns that answer or the last one.</summary>
    /// <param name="needsApproval">Whether the function needs one by itself, and not only by a rule.</param>
    /// <param name="appliesEdits">Whether the caller runs the function with the arguments of the answer. Otherwise edits are refused.</param>
    public async Task<Answer> AskAsync(AIFunction function, AIFunctionArguments arguments, bool needsApproval, bool appliesEdits)
    {
        var (addressed, verdict) = (function.GetService<AddressedFunction>(), call?.Verdict);
        var isPlain = addressed is null && verdict is not { Asks: true };
        if (Record is null)
        {
            // An approval that waits since an earlier release has begun with the outermost demand.
            var isEarlier = History.HasValueHere(isPlain ? Approval.AgentValue : Approval.QuestionValue);
            var own = addressed?.ListDemands(outermostFirst: isEarlier) ?? (needsApproval ? [null] : []);
            OwnDemands = !isEarlier && context.Options.Has(Change.AllDemandsAreAsked) ? [.. own.Select(to => to?.Insist())] : own;
            if (!isEarlier) _record = ApprovalRecord.Of(function, arguments, OwnDemands);
            _isRecordNew = !isEarlier;
        }

        // The step of a call that the framework has returned for approval begins later, and a check does not get there.
        if (!appliesEdits && call is not null && Bind(function, arguments).Problem is { } problem)
            context.Turn.Update.Obstacles.Enqueue(CodeWarnings.CallObsolete(function.Name, call.Step, problem));

        Demands.Require(isPlain ? [null] : [.. OwnDemands, .. verdict?.Approvers ?? []]);
        var edit = appliesEdits ? addressed?.CreateEdit(arguments, Record?.Arguments) : null;
        if (!isPlain) return (await AskOpenAsync(function, arguments, verdict?.AskReason, edit))!;

        var (tool, member) = (call?.FormerName ?? function.Name, call?.Run.AskingName ?? call?.Run.MemberName ?? "");
        var answer = FindGiven(to: null) ?? await Approval.AskAsync(context, tool, arguments, member, Describe(function, arguments), TakeNewRecord());
        if (answer.Text == Question.Yes) Demands.NoteYes(answer);
        return answer;
    }

    /// <summary>Asks for the open demands until one refuses or edits the call. Returns null if none is open.</summary>
    /// <param name="arguments">Those of the model.</param>
    /// <param name="edit">Only the first approver can edit, since all later ones approve that edit.</param>
    public async Task<Answer?> AskOpenAsync(AIFunction function, AIFunctionArguments arguments, string? reason, ApprovalEdit? edit = null)
    {
        Answer? answer = null;
        for (; Demands.IsOpen && answer is null or { Text: Question.Yes, Arguments: null }; edit = null)
        {
            var template = function.GetService<AddressedFunction>()?.FindQuestion(Demands.Next);
            var question = Approval.Warn(context, function.Name, ApprovalQuestion.Write(template, function, Bind(function, arguments).Arguments));
            answer = await AskApproverAsync(Demands.Next, string.IsNullOrEmpty(reason) ? question : $"{reason} {question}", edit, Describe(function, arguments));
            if (answer.Text == Question.Yes) Demands.NoteYes(answer);
        }

        return answer;
    }

    /// <inheritdoc cref="ApprovalRecord.Bind"/>
    public (AIFunctionArguments Arguments, string? Problem) Bind(AIFunction function, AIFunctionArguments arguments)
    {
        var edits = call?.Amendment?.Arguments;
        return Record?.Bind(function, arguments, edits, context.Options)
            ?? (edits is { } changed ? ApprovalRecord.Replace(arguments, ApprovalEdit.Apply(changed, arguments)) : arguments, null);
    }

    private ApprovalCall Describe(AIFunction function, AIFunctionArguments arguments)
    {
        var values = (Record ?? ApprovalRecord.Of(function, arguments, [])).Arguments;
        return Demands.Describe(function.Name, ApprovalCall.ApplyEdits(values, call?.Amendment?.Arguments));
    }

    private StoredApproval? TakeNewRecord() => Interlocked.Exchange(ref _isRecordNew, false) && call is not null ? _record!.ToStored(call.Step) : null;

    /// <summary>Each answer counts once, also if a role must approve twice.</summary>
    private Answer? FindGiven(Addressee? to) =>
        ModelCall.Current?.Run.Resumed?.Approvals?.GetValueOrDefault(to?.ToString() ?? "") is { } given && given.TryDequeue(out var answer) ? answer : null;

    /// <summary>Asks an approver, and their fallback if the question expires. A call that waits keeps its question if an update rewords it.</summary>
    private async Task<Answer> AskApproverAsync(Addressee? to, string text, ApprovalEdit? edit, ApprovalCall shown)
    {
        var answer = FindGiven(to)
            ?? await context.AskForApprovalAsync(to, History.GetValue(Approval.QuestionValue, text, TakeNewRecord()), shown, edit, Demands.ApprovedBy);
        return answer == Answer.Expired && to?.Fallback is { } fallback ? await AskApproverAsync(fallback, text, edit, shown) : answer;
    }
}
