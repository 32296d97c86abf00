using System.Runtime.CompilerServices;
using A2A;
using AgentNet.People;
using AgentNet.Tasks.People;
using TaskStatus = A2A.TaskStatus;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>Streams the updates of a task, at any node: first the whole task, then each change until it has ended.</summary>
internal sealed class TaskUpdates(TaskClient tasks, TaskView view)
{
    /// <param name="task">The task as the stream begins with it.</param>
    /// <param name="events">The events of the task and its sub-tasks, beginning before the task was in this state.</param>
    /// <param name="after">The last update that the client has; null to begin with the whole task.</param>
    public async IAsyncEnumerable<TaskUpdate> FollowAsync(
        TaskInfo task, IAsyncEnumerable<TaskEvent> events, AgentAddress address, StreamPosition? after = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var (taskId, request, context) = (task.Request.Id, task.Request, TaskView.ContextOf(task.Request));
        var (status, nextPart) = (after?.Status ?? "", after?.NextPart ?? 0);
        if (after?.IsEnd == true) yield break;

        // A client that resumes with an event id of another stream gets the whole task if it has ended.
        if (status == "" && (after is null || task.EndedAt > 0))
        {
            var current = await view.DescribeAsync(task, address, cancellationToken: cancellationToken);
            yield return new TaskUpdate(null, new StreamResponse { Task = current });
            if (task.EndedAt > 0) yield break;
            status = StreamPosition.StatusOf(current.Status);
        }

        await foreach (var happened in events.WithCancellation(cancellationToken))
        {
            var (before, isOwn, updates) = (new StreamPosition(happened.Id, 0, nextPart, status), happened.TaskId == taskId, new List<StreamResponse>());
            if (isOwn && happened.Part is { } part)
            {
                // The first part replaces the parts of an earlier attempt.
                nextPart = happened.PartNumber == nextPart || happened.PartNumber == 0 ? happened.PartNumber + 1 : int.MinValue;
                updates.Add(await ResultAsync(part, isContinued: happened.PartNumber > 0));
            }

            // A client that has all parts already has the result.
            if (isOwn && happened.Ended?.Result is { } result && nextPart <= 0) updates.Add(await ResultAsync(result, isContinued: false));

            // What an agent reports while it runs can arrive later than its question, and the question stays open when its attempt ends.
            var isLateReport = (happened.Started ?? (object?)happened.Progressed ?? happened.AttemptEnded) is not null && IsAsking();
            var next = !isOwn ? await AskAsync(happened) : isLateReport ? null : StatusAfter(happened, request);
            if (next is not null && StreamPosition.StatusOf(next) != status)
            {
                status = StreamPosition.StatusOf(next);
                updates.Add(new StreamResponse
                {
                    StatusUpdate = new TaskStatusUpdateEvent { TaskId = taskId, ContextId = context, Status = next, Metadata = TaskView.MetadataOf(request, happened.Ended?.Problem) },
                });
            }

            for (var number = after?.Event == happened.Id ? after.Sent : 0; number < updates.Count; number++)
            {
                var isLast = number == updates.Count - 1;
                yield return new TaskUpdate(isLast ? new StreamPosition(happened.Id, 0, nextPart, status) : before with { Sent = number + 1 }, updates[number]);
            }

            if (isOwn && happened.Ended is not null) yield break;
        }

        async Task<StreamResponse> ResultAsync(Payload content, bool isContinued) => new()
        {
            ArtifactUpdate = new TaskArtifactUpdateEvent
            {
                TaskId = taskId,
                ContextId = context,
                Artifact = await view.DescribeResultAsync(taskId, content, address, cancellationToken),
                Append = isContinued,
            },
        };

        // A question is a sub-task of the task that waits for its answer.
        async Task<TaskStatus?> AskAsync(TaskEvent happened) => happened switch
        {
            { Submitted: { Capability: Question.Capability } asked } =>
                await tasks.ReadAsync<EditableQuestion>(asked.Input, cancellationToken) is { } question
                    ? TaskView.StatusOf(
                        request, A2AState.InputRequired, happened.At, TaskView.Write(question.Text, question.Choices, FormOf(asked), question.Edit))
                    : null,
            { Ended: not null } when IsAsking() && (await tasks.GetAsync(taskId, cancellationToken)).AsksPersonSince == 0 =>
                TaskView.StatusOf(request, A2AState.Working, happened.At, null),
            _ => null,
        };

        static AnswerForm? FormOf(TaskRequest question) =>
            question.AnswerSchema == "" || FourEyes.IsDemanded(question) ? null : new AnswerForm(question.AnswerSchema);

        bool IsAsking() => status.StartsWith($"{(int)A2AState.InputRequired}-", StringComparison.Ordinal);
    }

    private static TaskStatus? StatusAfter(TaskEvent happened, TaskRequest task) => happened switch
    {
        { Started: not null } => TaskView.StatusOf(task, A2AState.Working, happened.At, null),
        { Progressed: { } progress } => TaskView.StatusOf(task, A2AState.Working, happened.At, progress.Message),
        { AttemptEnded: { } attempt } => TaskView.StatusOf(task, A2AState.Submitted, happened.At, attempt.Problem?.Message),
        { Ended: { } ended } => TaskView.StatusOf(task, TaskView.StateOf(ended.State), happened.At, ended.Problem?.Message),
        _ => null,
    };
}

/// <summary>A change of a task, in the format of A2A. A client resumes a stream with the id of the last one that it has.</summary>
internal sealed record TaskUpdate(StreamPosition? Id, StreamResponse Content);
