using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.Durable;
using AgentNet.People;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Asks a person whether a call may run, and tells the model what they have decided.</summary>
internal static class Approval
{
    public const string QuestionValue = "question";
    public const string AgentValue = "agent";

    /// <param name="call">Null if the function was not called through a known loop.</param>
    /// <param name="appliesEdits">Whether the caller runs the function with the arguments of the answer. Otherwise edits are refused.</param>
    public static Task<Answer> AskAsync(TaskContext context, ModelCall? call, AIFunction function, AIFunctionArguments arguments, bool appliesEdits) =>
        ObserveAsync(call, async () =>
        {
            var addressed = function.GetService<AddressedFunction>();
            if (addressed is null && call?.Verdict is not { Asks: true })
                return await AskAsync(context, call?.FormerName ?? function.Name, arguments, call?.Run.AskingName ?? call?.Run.MemberName ?? "");

            // A rule that asks too shares this question.
            var question = ApprovalQuestion.Write(addressed?.Question, function, arguments);
            var edit = appliesEdits ? addressed?.CreateEdit(arguments) : null;
            var approver = FirstApproverOf(function, call?.Verdict);
            var answer = await AskApproverAsync(context, call, approver, call?.Verdict?.AskReason, Warn(context, function.Name, question), edit);

            // After an edit, the rules decide anew.
            if (answer is not { Text: Question.Yes, Arguments: null } || call?.Verdict is not { Asks: true } verdict) return answer;
            return await AskForRuleAsync(context, call, verdict, function, arguments, approved: [approver]) ?? answer;
        });

    /// <summary>Asks about a call only because a rule wants that.</summary>
    public static Task<Answer> AskForRuleAsync(TaskContext context, ModelCall call, AIFunction function, AIFunctionArguments arguments) =>
        ObserveAsync(call, async () => (await AskForRuleAsync(context, call, call.Verdict!, function, arguments, approved: []))!);

    /// <summary>Asks the approvers of a verdict until one refuses. Returns the last answer, or null if nobody had to be asked.</summary>
    /// <param name="approved">Those who have approved these arguments already.</param>
    public static async Task<Answer?> AskForRuleAsync(
        TaskContext context, ModelCall call, StoredVerdict verdict, AIFunction function, AIFunctionArguments arguments, Addressee?[] approved)
    {
        var question = Warn(context, function.Name, ApprovalQuestion.Write(template: null, function, arguments));
        Answer? answer = null;
        foreach (var approver in Addressee.Reduce(verdict.Approvers, approved))
        {
            answer = await AskApproverAsync(context, call, approver, verdict.AskReason, question, edit: null);
            if (answer.Text != Question.Yes) break;
        }

        return answer;
    }

    /// <summary>Returns who is asked first about a function that needs an approval by itself. Only they can edit its arguments.</summary>
    public static Addressee? FirstApproverOf(AIFunction function, StoredVerdict? verdict) =>
        Addressee.Reduce([function.GetService<AddressedFunction>()?.To, .. verdict?.Approvers ?? []])[0];

    public static Task<Answer> AskAsync(TaskContext context, string tool, IEnumerable<KeyValuePair<string, object?>>? arguments, string member = "")
    {
        // Another agent of the pool may continue the task, and must find the same question.
        var agent = context.TaskHistory.GetValue(AgentValue, Tenant.Current.LeaveAgent(context.AgentId));
        var call = $"{tool} {JsonSerializer.Serialize(new Dictionary<string, object?>(arguments ?? []), AgentJson.Options)}";
        var question = $"{(member == "" ? agent : $"{member} of {agent}")} wants to call {call}. May it?";
        return FindGiven(to: null) ?? context.AskForApprovalAsync(to: null, Warn(context, tool, question), edit: null, approvedBy: []);
    }

    /// <summary>Returns a sentence with the person's reason, or null if they have given none.</summary>
    public static string? ReasonOf(Answer answer) =>
        answer == Answer.Expired ? StoredVerdict.ExpiredReason : answer.Reason is null ? null : $"Their reason: {answer.Reason}";

    /// <summary>Returns a result for the model, after a note on what the person has changed or said. It comes first, since long results are cut.</summary>
    public static object? AddNote(object? result, ModelCall call)
    {
        if (call.Amendment is not { } answer) return result;

        var edits = answer.Arguments is null ? null : JsonSerializer.Serialize(answer.Arguments, AgentJson.Options);
        var decision = edits is null
            ? "A person has approved this call."
            : $"A person has changed arguments of this call before approving it. It ran with {edits} instead of your values.";
        var note = $"[{$"{decision} {ReasonOf(answer)}".TrimEnd()}]";
        if (ToolResult.PartsOf(result) is { } parts) return ToolResult.Write([new TextContent(note), .. parts]);

        // A replay has the result as JSON, and must write the same text.
        var json = FunctionResult.Write(result, call).Result;
        var text = json.ValueKind is JsonValueKind.String or JsonValueKind.Null ? $"{json}" : JsonSerializer.Serialize(json, ChatInput.Json);
        return $"{note}\n{text}".TrimEnd();
    }

    private static string Warn(TaskContext context, string function, string question) =>
        context.Turn.ReplacedCalls?.FindWarning(function) is { } warning ? $"{warning} {question}" : question;

    private static Task<Answer>? FindGiven(Addressee? to) =>
        ModelCall.Current?.Run.Resumed?.Approvals?.GetValueOrDefault(to?.ToString() ?? "") is { } given ? Task.FromResult(given) : null;

    /// <summary>Asks an approver, and their fallback if the question expires. A call that waits keeps its question if an update rewords it.</summary>
    private static async Task<Answer> AskApproverAsync(
        TaskContext context, ModelCall? call, Addressee? to, string? reason, string question, ApprovalEdit? edit)
    {
        var text = string.IsNullOrEmpty(reason) ? question : $"{reason} {question}";
        var answer = await (FindGiven(to) ?? context.AskForApprovalAsync(to, context.TaskHistory.GetValue(QuestionValue, text), edit, call?.ApprovedBy ?? []));
        if (answer is { Text: Question.Yes, By: { } by }) call?.ApprovedBy.Add(by);

        return answer == Answer.Expired && to?.Fallback is { } fallback ? await AskApproverAsync(context, call, fallback, reason, question, edit) : answer;
    }

    public static async Task<Answer> ObserveAsync(ModelCall? call, Func<Task<Answer>> ask)
    {
        var observer = call?.Run.Host?.Calls;
        if (observer is not null) await observer.BeginApprovalAsync(call!);

        var answer = await ask();
        if (answer.Text != Question.Yes || call is null) return answer;

        call.IsApproved = true;
        call.Amendment = answer is { Arguments: null, Reason: null } ? null : answer with { By = null };
        if (observer is not null) await observer.EndApprovalAsync(call);
        return answer;
    }
}
