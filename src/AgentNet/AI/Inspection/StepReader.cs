using AgentNet.AI.Requests;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.AI.Inspection;

/// <summary>Reads the content of the steps of one task.</summary>
internal sealed class StepReader(
    TaskInfo task, StoredHistory history, PromptReader prompts, TaskClient tasks, PayloadStore payloads,
    Func<string, bool> mayUse, CancellationToken cancellationToken)
{
    /// <summary>The result of a function that has thrown an exception. Earlier releases have stored nothing else about it.</summary>
    public const string FunctionFailed = "Error: the function failed.";

    /// <summary>The same in the words of the framework, which a caller in C# gets.</summary>
    public const string FailedAsLocal = "Error: Function failed.";

    public const string Failed = "failed";
    private const string Completed = "completed";
    private const string Open = "open";

    public static bool IsFailure(string result) =>
        result.StartsWith(FunctionFailed, StringComparison.Ordinal) || result.StartsWith(FailedAsLocal, StringComparison.Ordinal);

    /// <summary>Returns the number of an attempt. A task lists only its first attempt and the newest ones.</summary>
    public static int NumberOf(TaskInfo task, int index) => index == 0 ? 1 : task.AttemptCount - (task.Attempts.Count - 1 - index);

    public async Task<StepDetails> ReadAsync(ListedStep step)
    {
        var result = await FindValueAsync(step.Slot);
        var state = step.Operation?.End is { HasThrown: true } ? Failed
            : result is not null || step.Operation is { IsCompleted: true } ? Completed
            : step.Failures.Count > 0 ? Failed
            : Open;
        var details = new StepDetails(step.Number, step.Kind, step.Name, state) { Result = result, Failures = step.Failures.Count > 0 ? step.Failures : null };
        return step.Kind switch
        {
            ListedStep.Model => await ReadModelAsync(step, AddTimeline(details)),
            ListedStep.Function => await ReadFunctionAsync(step, AddTimeline(details)),
            ListedStep.Call => await ReadCallAsync(step, details),
            _ => details,
        };
    }

    private static DateTimeOffset? ToTime(long milliseconds) => milliseconds == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);

    private StepDetails AddTimeline(StepDetails details)
    {
        if (ListedStep.FindTimed(task, details.Name) is not { } timed) return details;

        var attempt = task.Attempts.ToList().FindIndex(attempt => attempt.Token.Equals(timed.Token));
        return details with
        {
            What = timed.What, Attempt = attempt < 0 ? null : NumberOf(task, attempt), StartedAt = ToTime(timed.StartedAt), EndedAt = ToTime(timed.EndedAt),
            Member = timed.Member == "" ? null : timed.Member,
        };
    }

    private async Task<StepDetails> ReadModelAsync(ListedStep step, StepDetails details)
    {
        if (step.Request is not { } request) return details with { Note = "The release that ran this step did not record prompts." };

        var prompt = request.Settings == "" ? null : await prompts.ReadAsync(step.Number, request, cancellationToken);
        return details with
        {
            What = details.What ?? request.Model,
            Attempt = request.Attempt,
            StartedAt = ToTime(request.At),
            EndedAt = details.Attempt == request.Attempt ? details.EndedAt : null,
            InstructionsHash = request.InstructionsHash == "" ? null : request.InstructionsHash,
            Prompt = prompt,
            Note = prompt is not null ? null
                : request.Settings == "" ? "The prompt was not recorded: AgentNet:Tasks:RecordSteps was false, or the prompt cannot be written as JSON."
                : "The prompt is no longer stored.",
        };
    }

    /// <summary>The name and the arguments of a function are in the answer that has called it.</summary>
    private async Task<StepDetails> ReadFunctionAsync(ListedStep step, StepDetails details)
    {
        var (answer, index) = step.FindCall();
        var call = (await FindValueAsync(history.NameOf(Slots.OfStep(answer))))?.ItemsOf("messages").SelectMany(message => message.ItemsOf("contents"))
            .Where(content => content.TextOf("$type") == "functionCall" && content.Find("informationalOnly")?.ValueKind != JsonValueKind.True)
            .ElementAtOrDefault(index);
        if (details.Result is { } stored) details = details with { Result = FunctionOutcome.Read(stored).Result };
        var hasThrown = details.Result is { ValueKind: JsonValueKind.String } result
            && IsFailure(result.GetString()!);
        return details with { What = details.What ?? call?.TextOf("name"), Input = call?.Find("arguments"), State = hasThrown ? Failed : details.State };
    }

    private async Task<StepDetails> ReadCallAsync(ListedStep step, StepDetails details)
    {
        var end = step.Operation?.End;
        if (end is { Result.IsEmpty: false }) details = details with { Result = StepJson.Read(end.Result.Span) };

        // A retry has inherited calls whose sub-tasks belong to the failed task.
        var subTask = step.SubTask;
        if (subTask is null && end is { TaskId: not "" })
            subTask = (await tasks.FindAsync(new FindTasks { Ids = { Tenant.Current.Leave(end.TaskId) }, Limit = 1 }, cancellationToken)).FirstOrDefault();
        if (subTask is null) return end is { TaskId: not "" } ? details with { Note = "Its sub-task was deleted." } : details;

        var (request, isAllowed) = (subTask.Request, mayUse(subTask.Request.Capability));
        var hasFailed = subTask is { EndedAt: > 0, State: not TaskState.Completed };
        return details with
        {
            State = hasFailed ? Failed : subTask.EndedAt > 0 ? Completed : Open,
            TaskId = request.Id,
            StartedAt = ToTime(subTask.SubmittedAt),
            EndedAt = ToTime(subTask.EndedAt),
            Input = isAllowed ? await ReadAsync(request.Input) : null,
            Result = details.Result ?? await ReadAsync(subTask.Result),
            Failures = hasFailed && subTask.Problem is { } problem ? [new StepFailure(problem.Message)] : details.Failures,
            Note = isAllowed ? null : $"The client may not use '{request.Capability}', so the input is left out.",
        };
    }

    private async Task<JsonElement?> ReadAsync(Payload? payload)
    {
        try
        {
            return payload is null ? null : StepJson.Read((await payloads.ReadAsync(payload, cancellationToken)).Span);
        }
        catch (PermanentTaskException deleted) when (deleted.Code == "payload-missing")
        {
            // A conversation keeps only its newest answers.
            return null;
        }
    }

    private async Task<JsonElement?> FindValueAsync(string name) =>
        history.Values.TryGetValue(name, out var small)
        && (small ?? await payloads.FindAsync(Tenant.Current.Enter(task.Request.Id), name, cancellationToken)) is { } content
            ? StepJson.Read(content)
            : null;
}
