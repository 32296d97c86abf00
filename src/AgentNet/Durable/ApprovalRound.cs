using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Durable;

/// <summary>The questions that a verdict puts before a sub-task, one after the other. Each attempt finds the same ones.</summary>
internal sealed class ApprovalRound(StoredVerdict verdict, TaskRequest task, string subTaskId, JsonElement input)
{
    private readonly Addressee?[] _approvers = verdict.Approvers;
    private readonly List<string> _approvedBy = [];
    private Addressee? _fallback;
    private int _index;
    private int _expired;

    /// <summary>Whether another question must be asked.</summary>
    public bool IsOpen => Denial is null && _index < _approvers.Length;

    /// <summary>The message for the caller, if the call may not run.</summary>
    public string? Denial { get; private set; }

    private Addressee? Asked => _fallback ?? _approvers[_index];

    /// <summary>Returns the ids of all questions that a round may ask, in their order.</summary>
    public static IEnumerable<string> ListIds(StoredVerdict verdict, string subTaskId)
    {
        foreach (var (index, approver) in verdict.Approvers.Index())
        {
            var expired = 0;
            yield return IdOf(subTaskId, index, expired);
            for (var next = approver?.Fallback; next is not null; next = next.Fallback) yield return IdOf(subTaskId, index, ++expired);
        }
    }

    public TaskRequest CreateQuestion(DateTimeOffset now)
    {
        var to = Asked;
        var question = new TaskRequest
        {
            Id = IdOf(subTaskId, _index, _expired),
            Capability = Question.Capability,
            Input = Payload.FromObject(new Question(verdict.WriteQuestion(input), [Question.Yes, Question.No])),
            ParentId = task.Id,
            Person = task.Person,
            Addressee = to is null || (to.IsPerson && task.Person == "") ? "" : to.ToString(),
            TraceParent = task.TraceParent,
        };
        to?.ApplyTo(question, now, _approvedBy);
        return question;
    }

    /// <summary>Notes how the current question has ended.</summary>
    public async Task NoteEndAsync(TaskEnded question, PayloadStore payloads, CancellationToken cancellationToken)
    {
        if (question.State == TaskState.TimedOut && Asked?.Fallback is { } fallback)
        {
            _fallback = fallback;
            _expired++;
            return;
        }

        var answer = question.State == TaskState.Completed ? await payloads.ReadAsync<Answer>(question.Result, cancellationToken)
            : question.State == TaskState.TimedOut ? Answer.Expired
            : null;
        Denial = StoredVerdict.FindDenial(answer);
        if (answer?.By is { } by) _approvedBy.Add(by);
        _fallback = null;
        _expired = 0;
        _index++;
    }

    private static string IdOf(string subTaskId, int index, int expired)
    {
        var prefix = expired > 0 ? $"{index + 1}-{expired + 1}-" : index > 0 ? $"{index + 1}-" : "";
        return TaskIds.OfCall(subTaskId, prefix + StoredVerdict.ApprovalName, 1);
    }
}
