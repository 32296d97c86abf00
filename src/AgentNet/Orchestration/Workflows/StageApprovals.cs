using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Orchestration.Workflows;

/// <summary>
/// Applies the rules over calls to the tasks of stages. While a task waits for an approval, the run follows the question in its
/// place. A new attempt finds the same verdicts and questions.
/// </summary>
internal sealed class StageApprovals(TaskContext context, PayloadStore payloads, CancellationToken cancellationToken)
{
    // By the id of the open question.
    private readonly Dictionary<string, Approval> _asked = [];
    private readonly Queue<(Approval Approval, TaskEnded Question)> _ended = [];

    public bool HasAnswers => _ended.Count > 0;

    public bool IsQuestion(string taskId) => _asked.ContainsKey(taskId);

    /// <summary>Returns the allowed tasks, and a question for each that needs an approval. Refused tasks fail.</summary>
    public async Task<List<TaskRequest>> JudgeAsync(StageRun stage, List<TaskRequest> tasks)
    {
        if (context.Guard is not { } guard) return tasks;

        var objections = (await guard.FindObjectionsAsync(tasks, stopsAtFirst: false, cancellationToken))
            .ToDictionary(objection => objection.Task.Id);
        List<TaskRequest> next = [];
        foreach (var task in tasks)
        {
            if (objections.GetValueOrDefault(task.Id) is not var (_, input, verdict)) next.Add(task);
            else if (verdict.Refusal is { } refusal) Refuse(stage, task, refusal);
            else next.Add(await TakeNextAsync(new(stage, task, verdict, Begin(verdict, task, input))));
        }

        return next;

        ApprovalRound Begin(StoredVerdict verdict, TaskRequest task, JsonElement input) =>
            new(verdict, context.Request, task.Id, input) { JudgeAgain = context.Gate?.FindJudgeOfApproved(member: null) };
    }

    /// <summary>Returns false if the task is no question about an approval.</summary>
    public bool TryEnd(string taskId, TaskEnded outcome)
    {
        if (!_asked.Remove(taskId, out var approval)) return false;

        _ended.Enqueue((approval, outcome));
        return true;
    }

    /// <summary>Returns the next question or the task for each approval. Denied tasks fail.</summary>
    public async Task<List<(StageRun Stage, TaskRequest Request)>> ReadAnswersAsync()
    {
        List<(StageRun, TaskRequest)> next = [];
        while (_ended.TryDequeue(out var ended))
        {
            var (approval, question) = ended;
            await approval.Round.NoteEndAsync(question, payloads, cancellationToken);
            var denial = question.State is TaskState.Completed or TaskState.TimedOut
                ? approval.Round.Denial
                : $"The question about this call has no answer. {question.Problem?.Message}".TrimEnd();
            if (denial is null)
            {
                next.Add((approval.Stage, await TakeNextAsync(approval)));
                continue;
            }

            context.TaskHistory.WithdrawVerdict(approval.Verdict);
            Refuse(approval.Stage, approval.Task, denial);
        }

        return next;
    }

    private static void Refuse(StageRun stage, TaskRequest task, string reason) =>
        stage.EndTask(task.Id, new TaskEnded { State = TaskState.Failed, Problem = new Problem(Problem.NotAllowed, reason) });

    private async Task<TaskRequest> TakeNextAsync(Approval approval)
    {
        if (!approval.Round.IsOpen) return approval.Task;

        // A new attempt submits the question again, and the coordinator accepts only the same request.
        var question = approval.Round.CreateQuestion(context.Clock.GetUtcNow());
        if (question.Deadline > 0 && await context.TaskHistory.Services.FindAsync(question.Id, cancellationToken) is { } asked)
            question.Deadline = asked.Request.Deadline;

        _asked.Add(question.Id, approval);
        return question;
    }

    private sealed record Approval(StageRun Stage, TaskRequest Task, StoredVerdict Verdict, ApprovalRound Round);
}
