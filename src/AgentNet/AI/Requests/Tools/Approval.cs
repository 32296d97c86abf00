using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks.Inputs;
using AgentNet.Tasks.People;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Asks a person whether a call may run, and tells the model what they have decided.</summary>
internal static class Approval
{
    public const string QuestionValue = "question";
    public const string AgentValue = "agent";

    /// <summary>Asks about a function that needs an approval by itself. A rule that asks too shares its questions.</summary>
    /// <param name="call">Null if the function was not called through a known loop.</param>
    /// <param name="appliesEdits">Whether the caller runs the function with the arguments of the answer. Otherwise edits are refused.</param>
    public static Task<Answer> AskAsync(TaskContext context, ModelCall? call, AIFunction function, AIFunctionArguments arguments, bool appliesEdits) =>
        ObserveAsync(call, () => (call?.Approval ?? new CallApproval(context, call: null)).AskAsync(function, arguments, needsApproval: true, appliesEdits));

    /// <summary>Asks clients with keys about a call.</summary>
    /// <param name="shown">Null if only these arguments are known.</param>
    public static Task<Answer> AskAsync(
        TaskContext context, string tool, IEnumerable<KeyValuePair<string, object?>>? arguments, string member = "", ApprovalCall? shown = null,
        StoredApproval? record = null)
    {
        // Another agent of the pool may continue the task, and must find the same question.
        var agent = context.TaskHistory.GetValue(AgentValue, Tenant.Current.LeaveAgent(context.AgentId), record);
        var values = JsonSerializer.Serialize(new Dictionary<string, object?>(arguments ?? []), AgentJson.Options);
        var question = $"{(member == "" ? agent : $"{member} of {agent}")} wants to call {tool} {values}. May it?";
        shown ??= new ApprovalCall(tool, JsonElement.Parse(values), [Demands.Key]);
        return context.AskForApprovalAsync(to: null, Warn(context, tool, question), shown, edit: null, approvedBy: []);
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

    public static string Warn(TaskContext context, string function, string question) =>
        context.Turn.ReplacedCalls?.FindWarning(function) is { } warning ? $"{warning} {question}" : question;

    public static async Task<Answer> ObserveAsync(ModelCall? call, Func<Task<Answer>> ask)
    {
        var observer = call?.Run.Host?.Calls;
        if (observer is not null) await observer.BeginApprovalAsync(call!);

        var answer = await ask();
        if (answer.Text != Question.Yes || call is null) return answer;

        call.IsApproved = true;
        var amendment = answer with { By = null, Arguments = answer.Arguments ?? call.Amendment?.Arguments };
        call.Amendment = amendment is { Arguments: null, Reason: null } ? null : amendment;
        if (observer is not null) await observer.EndApprovalAsync(call);
        return answer;
    }
}
