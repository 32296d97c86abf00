using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.People;

namespace AgentNet.Durable;

/// <summary>The questions that a verdict puts before a sub-task, one after the other. Each attempt finds the same ones.</summary>
internal sealed class ApprovalRound
{
    private readonly Demands _demands = new();
    private readonly StoredVerdict _first;
    private readonly TaskRequest _task;
    private readonly string _subTaskId;
    private readonly JsonElement _input;
    private StoredVerdict _latest;
    private Addressee? _fallback;
    private int _expired;

    public ApprovalRound(StoredVerdict verdict, TaskRequest task, string subTaskId, JsonElement input)
    {
        _first = _latest = verdict;
        _task = task;
        _subTaskId = subTaskId;
        _input = input;
        _demands.Require(verdict.Approvers);
    }

    /// <summary>Returns the stored verdict after the last yes, or null if no rule applies.</summary>
    public delegate Task<StoredVerdict?> Judge(Recheck recheck, string tool, JsonElement input);

    /// <summary>Null unless the task has <see cref="Change.RulesAreAskedAgain"/>.</summary>
    public Judge? JudgeAgain { get; init; }

    /// <summary>Whether another question must be asked.</summary>
    public bool IsOpen => Denial is null && _demands.IsOpen;

    /// <summary>The message for the caller, if the call may not run.</summary>
    public string? Denial { get; private set; }

    private Addressee? Asked => _fallback ?? _demands.Next;

    public TaskRequest CreateQuestion(DateTimeOffset now)
    {
        var (to, index) = (Asked, _demands.YesCount);
        var prefix = _expired > 0 ? $"{index + 1}-{_expired + 1}-" : index > 0 ? $"{index + 1}-" : "";
        var question = new TaskRequest
        {
            Id = TaskIds.OfCall(_subTaskId, prefix + StoredVerdict.ApprovalName, 1),
            Capability = Question.Capability,
            Input = Payload.FromObject(new Question(_latest.WriteQuestion(_input), [Question.Yes, Question.No])),
            ParentId = _task.Id,
            Person = _task.Person,
            Addressee = to is null || (to.IsPerson && _task.Person == "") ? "" : to.ToString(),
            TraceParent = _task.TraceParent,
            ApprovalCall = _demands.Describe(_first.Tool, _input).ToJson(),
        };
        to?.ApplyTo(question, now, _demands.ApprovedBy);
        return question;
    }

    /// <summary>Notes how the current question has ended. After the last yes, the rules may refuse the call or ask further.</summary>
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
        if (Denial is not null) return;

        _demands.NoteYes(answer!);
        _fallback = null;
        _expired = 0;
        if (_demands.IsOpen || JudgeAgain is null || await JudgeAgain(new Recheck(_first.Key, _first, _demands), _first.Tool, _input) is not { } verdict) return;

        _latest = verdict;
        Denial = verdict.Refusal;
        _demands.RequireAgain(verdict.Approvers);
    }
}
