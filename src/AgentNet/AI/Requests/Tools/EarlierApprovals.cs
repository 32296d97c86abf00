using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// The approvals that a call has asked for in earlier attempts. They still decide if an update has removed the function
/// or its guard, since the person may have denied the call, or changed its arguments.
/// </summary>
internal static class EarlierApprovals
{
    /// <summary>Awaits those that this attempt has not asked for. Returns the result for the model if one is denied.</summary>
    public static async ValueTask<string?> FindDenialAsync(TaskContext context, ModelCall call)
    {
        var history = context.TaskHistory;
        if (!history.ResumesStep) return null;

        var questions = ListAmong(history.ListOperationsHere()).ToList();
        foreach (var question in questions)
        {
            if (question.Live is not null || await history.FindSubTaskAsync(question) is not { } asked) continue;
            var answer = await Approval.ObserveAsync(call, () => TaskContext.OrExpiredAsync(context.FinishCallAsync<Answer>(question, asked)));
            var to = Addressee.Read(asked.Request.Addressee);
            if (answer.Text == Question.Yes) call.Approval.Demands.NoteYes(FourEyes.IsDemanded(asked.Request) ? to?.WithFourEyes() : to, answer);

            // Only its fallback can follow a question that has expired.
            if (answer == Answer.Expired && question != questions[^1]) continue;
            if (StoredVerdict.FindDenial(answer) is not { } denial) continue;

            history.WithdrawVerdict(call.Verdict);
            return denial;
        }

        return null;
    }

    /// <summary>Returns the approvals among the operations of one step. Unlike other questions, each first stores a part of its text.</summary>
    public static IEnumerable<RecordedOperation> ListAmong(IReadOnlyList<RecordedOperation> operations) =>
        operations.Where((question, index) => index > 0
            && operations[index - 1].Begun is { Kind: OperationKind.Value, Name: Approval.QuestionValue or Approval.AgentValue }
            && question.Begun is { Kind: OperationKind.Call, Name: Question.Capability });
}
