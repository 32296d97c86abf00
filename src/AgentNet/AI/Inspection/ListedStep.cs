using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.AI.Inspection;

/// <summary>A step before its content is read: what the history, the timeline and the sub-tasks have of it.</summary>
internal sealed class ListedStep(int number, string kind, string name)
{
    public const string Model = "model";
    public const string Function = "function";
    public const string Call = "call";

    /// <summary>Ends the name of the step that keeps the exception of a request for replays.</summary>
    public const string FailureSuffix = " failure";

    public int Number { get; set; } = number;

    public string Kind => kind;

    public string Name => name;

    public RecordedOperation? Operation { get; private init; }

    /// <summary>The name of the payload with its result.</summary>
    public string Slot { get; private init; } = "";

    /// <summary>The last request of a model's step.</summary>
    public ModelRequest? Request { get; private set; }

    public TaskInfo? SubTask { get; private init; }

    public List<StepFailure> Failures { get; private init; } = [];

    /// <summary>Lists the operations of a history, and then what it lacks.</summary>
    /// <param name="subTasks">Oldest first.</param>
    public static List<ListedStep> Of(TaskInfo task, StoredHistory history, IReadOnlyList<TaskInfo> subTasks, Func<string, string> leaveTenant)
    {
        var (steps, unanswered) = (new List<ListedStep>(), new Dictionary<string, ListedStep>());
        var unlisted = subTasks.ToDictionary(subTask => subTask.Request.Id);
        ListedStep? asking = null;
        foreach (var entry in history.Entries)
        {
            if (entry.Request is { } request)
            {
                asking = unanswered[request.Step] = unanswered.GetValueOrDefault(request.Step) ?? new ListedStep(0, Model, request.Step);
                asking.Request = request;
            }
            else if (entry.RequestFailed is { } failed)
            {
                // Earlier releases have sent one request at a time, and have not named it.
                var step = failed.Step == "" ? asking : unanswered.GetValueOrDefault(failed.Step);
                step?.Failures.Add(new StepFailure(failed.Message, OrNull(failed.Stack), failed.Answer.IsEmpty ? null : StepJson.Read(failed.Answer.Span)));
            }
            else if (entry.Begun is not null)
            {
                steps.Add(Begin(history.Operations[steps.Count]));
            }
            else if (entry.Ended is { } end && FailureOf(end) is { } failure)
            {
                steps[end.Operation - 1].Failures.Add(failure);
            }
        }

        // Releases without a history have stored only results. A short task with only calls stores no history at all.
        var slots = steps.Select(step => step.Slot).ToHashSet();
        foreach (var slot in history.Round is null && steps.Count == 0 ? ListResults(task, history) : [])
            if (slots.Add(slot)) steps.Add(new ListedStep(steps.Count + 1, KindOf(slot[5..]), slot[5..]) { Slot = slot });
        foreach (var subTask in subTasks.Where(subTask => unlisted.ContainsKey(subTask.Request.Id) && subTask.Number > task.RoundAfterNumber))
            steps.Add(new ListedStep(steps.Count + 1, Call, subTask.Request.Capability) { SubTask = subTask });
        foreach (var open in unanswered.Values)
            steps.Add(new ListedStep(steps.Count + 1, Model, open.Name) { Request = open.Request, Failures = open.Failures });

        // The request lists its failures itself, without the client's message, which may repeat a key.
        steps.RemoveAll(step => StepNumbers.IsKeptFailure(step.Name));
        return steps.FindAll(step => step.Operation is null or { IsDropped: false, Begun.Kind: not OperationKind.Value });

        ListedStep Begin(RecordedOperation operation)
        {
            var (begun, asked, subTask) = (operation.Begun, (ListedStep?)null, (TaskInfo?)null);
            if (begun.Kind == OperationKind.Saved) unanswered.Remove(begun.Name, out asked);
            if (begun.Kind == OperationKind.Call)
            {
                var id = operation.End is { TaskId: not "" } end ? leaveTenant(end.TaskId)
                    : unlisted.ContainsKey(leaveTenant(begun.Slot)) ? leaveTenant(begun.Slot)
                    : TaskIds.OfCall(task.Request.Id, begun.Slot, 1);
                unlisted.Remove(id, out subTask);
            }

            var kind = begun.Kind is OperationKind.Saved or OperationKind.Step ? KindOf(begun.Name) : begun.Kind.ToString().ToLowerInvariant();
            return new ListedStep(operation.Number, kind, begun is { Kind: OperationKind.Delay, Name: "" } ? begun.Identity : begun.Name)
            {
                Operation = operation,
                Slot = begun.Kind is OperationKind.Call or OperationKind.Delay ? "" : history.NameOf(begun.Slot),
                Request = asked?.Request,
                Failures = asked?.Failures ?? [],
                SubTask = subTask,
            };
        }
    }

    /// <summary>Returns the answer of the model that has called a function, and the position of the call in it.</summary>
    public (string Answer, int Index) FindCall() => Name[(Name.LastIndexOf(' ') + 1)..].Split('.') is [var round, var index]
        ? ($"{RunOf(Name)}{Model} {int.Parse(round, null) + 1}", int.Parse(index, null))
        : default;

    /// <summary>Returns the run of an agent to which a step belongs: "cashier/" for "cashier/model 2", and "" for the hosted agent itself.</summary>
    public static string RunOf(string name) => name[..(name.LastIndexOf('/') + 1)];

    /// <summary>Finds a step in the timeline, where a request without an agent has the name of its run.</summary>
    public static TaskStep? FindTimed(TaskInfo task, string name) =>
        task.Steps.LastOrDefault(step => step.Name == name || (step.Usage is not null && TaskStep.WithoutTry(step.Name) == name))
        ?? (KindOf(name) == Model ? task.Steps.LastOrDefault(step => step.Usage is not null && $"{TaskStep.WithoutTry(step.Name)}/" == RunOf(name)) : null);

    public static string KindOf(string name) => name[RunOf(name).Length..].Split(' ') switch
    {
        [Model, var count] when IsNumber(count) => Model,
        [Function, var place] when place.Split('.') is [var round, var index] && IsNumber(round) && IsNumber(index) => Function,
        _ => "step",
    };

    private static bool IsNumber(string text) => text.Length is > 0 and < 9 && text.All(char.IsAsciiDigit);

    private static IEnumerable<string> ListResults(TaskInfo task, StoredHistory history) => history.Values.Keys
        .Where(slot => slot.StartsWith(Slots.OfStep(""), StringComparison.Ordinal))
        .OrderBy(slot => task.Steps.LastOrDefault(step => Slots.OfStep(step.Name) == slot)?.StartedAt ?? 0).ThenBy(slot => slot, StringComparer.Ordinal);

    private static StepFailure? FailureOf(OperationEnded end) =>
        end.Failure is { } failure ? new StepFailure($"{failure.Type.Split(',')[0]}: {failure.Message}", OrNull(end.Stack))
        : end.HasThrown ? new StepFailure(end.Stack == "" ? "The function threw an exception." : end.Stack.Split('\n')[0], OrNull(end.Stack))
        : null;

    private static string? OrNull(string text) => text == "" ? null : text;
}
