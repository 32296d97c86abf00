using A2A;
using AgentNet.People;
using AgentNet.Tasks.People;
using Message = A2A.Message;
using TaskState = AgentNet.Messages.TaskState;
using TaskStatus = A2A.TaskStatus;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>Converts tasks of the network to tasks of A2A.</summary>
internal sealed class TaskView(PayloadStore payloads, InboxClient inbox)
{
    /// <summary>The label with the id of the message that began a task.</summary>
    public const string MessageLabel = "message";

    // Clients accept at most 4 MiB in one message.
    private const int MaxPartSize = 1 << 20;

    /// <summary>The context of a task is its conversation or batch. A task that belongs to neither is a context of its own.</summary>
    public static string ContextOf(TaskRequest request) =>
        AgentId.IsConversation(request.Agent) ? request.Agent[(request.Agent.IndexOf('@') + 1)..] : request.BatchId == "" ? request.Id : request.BatchId;

    public static A2AState StateOf(TaskState state) => state switch
    {
        TaskState.Pending or TaskState.Waiting => A2AState.Submitted,
        TaskState.Completed => A2AState.Completed,
        TaskState.Failed or TaskState.TimedOut => A2AState.Failed,
        TaskState.Cancelled => A2AState.Canceled,
        _ => A2AState.Working,
    };

    public static A2AState StateOf(TaskInfo task) => task.AsksPersonSince > 0 ? A2AState.InputRequired : StateOf(task.State);

    /// <summary>Returns the time of a task's last change of status, in milliseconds.</summary>
    public static long ChangedAt(TaskInfo task)
    {
        if (task.AsksPersonSince > 0) return task.AsksPersonSince;

        var last = task.Attempts.LastOrDefault();
        return new[] { task.SubmittedAt, last?.AssignedAt ?? 0, last?.StartedAt ?? 0, last?.EndedAt ?? 0, task.EndedAt }.Max();
    }

    /// <param name="form">Null if the answer is a text.</param>
    public static string Write(string question, IReadOnlyList<string>? choices, AnswerForm? form, ApprovalEdit? edit) => choices is { Count: > 0 }
        ? $"{question} ({string.Join(" or ", choices)}){(edit is null ? "" : $"\n\n{edit.Instruction}")}"
        : form is null ? question : $"{question}\n\n{form.Instruction}";

    public static TaskStatus StatusOf(TaskRequest task, A2AState state, long at, string? text) => new()
    {
        State = state,
        Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(at),
        Message = string.IsNullOrEmpty(text) ? null : new Message
        {
            MessageId = $"{task.Id}-{at}",
            Role = Role.Agent,
            TaskId = task.Id,
            ContextId = ContextOf(task),
            Parts = [Part.FromText(text)],
        },
    };

    public async Task<AgentTask> DescribeAsync(
        TaskInfo task, AgentAddress address, int? historyLength = null, bool hasArtifacts = true, CancellationToken cancellationToken = default)
    {
        var (request, last) = (task.Request, task.Attempts.LastOrDefault());
        return new AgentTask
        {
            Id = request.Id,
            ContextId = ContextOf(request),
            Status = await FindQuestionAsync(task, cancellationToken) is { } question
                ? StatusOf(
                    request, A2AState.InputRequired, question.AskedAt.ToUnixTimeMilliseconds(),
                    Write(question.Text, question.Choices, AnswerForm.Of(question.Schema), question.Edit))
                : StatusOf(request, StateOf(task.State), ChangedAt(task), task.Problem?.Message ?? last?.Problem?.Message ?? task.Progress?.Message),
            History = historyLength == 0 || request.Input?.Stored is { Size: > MaxPartSize } ? null : [await DescribeInputAsync(request, address, cancellationToken)],
            Artifacts = hasArtifacts && task.Result is not null ? [await DescribeResultAsync(request.Id, task.Result, address, cancellationToken)] : null,
            Metadata = MetadataOf(request, task.Problem),
        };
    }

    /// <summary>Finds the question that the task or one of its sub-tasks asks a person.</summary>
    public async Task<OpenQuestion?> FindQuestionAsync(TaskInfo task, CancellationToken cancellationToken) => task.AsksPersonSince == 0
        ? null
        : (await inbox.GetAsync(task.Request.Id, cancellationToken)).FirstOrDefault();

    public async Task<Artifact> DescribeResultAsync(string taskId, Payload result, AgentAddress address, CancellationToken cancellationToken) =>
        new() { ArtifactId = "result", Parts = [await DescribeAsync(taskId, result, address, cancellationToken)] };

    public static Dictionary<string, JsonElement> MetadataOf(TaskRequest request, Problem? problem)
    {
        var metadata = new Dictionary<string, JsonElement> { [AgentCards.SkillKey] = JsonSerializer.SerializeToElement(request.Capability) };
        if (problem is not null) metadata["code"] = JsonSerializer.SerializeToElement(problem.Code);
        return metadata;
    }

    private async Task<Message> DescribeInputAsync(TaskRequest request, AgentAddress address, CancellationToken cancellationToken) => new()
    {
        MessageId = request.Labels.Select(label => label.Split('=', 2)).FirstOrDefault(label => label[0] == MessageLabel)?[^1] ?? $"{request.Id}-input",
        Role = Role.User,
        TaskId = request.Id,
        ContextId = ContextOf(request),
        Parts = [await DescribeAsync(request.Id, request.Input, address, cancellationToken)],
    };

    /// <summary>Converts a payload to a part: text, data for any other JSON, or a link for a large result.</summary>
    private async Task<Part> DescribeAsync(string taskId, Payload? payload, AgentAddress address, CancellationToken cancellationToken)
    {
        if (payload?.Stored is { Size: > MaxPartSize })
        {
            var type = payload.ContentType == "" ? "application/json" : payload.ContentType;
            return Part.FromUrl($"{address.Network}/v1/tasks/{Uri.EscapeDataString(taskId)}/result", type);
        }

        var content = await payloads.ReadAsync(payload, cancellationToken);
        if (payload is { ContentType: not "" }) return Part.FromRaw(content.ToArray(), payload.ContentType);

        var json = JsonElement.Parse(content.Span);
        return json.ValueKind == JsonValueKind.String ? Part.FromText(json.GetString()!) : Part.FromData(json);
    }
}
