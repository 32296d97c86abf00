using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.Retries;

namespace AgentNet.Dashboard.Tasks;

/// <summary>Joins the history of a task with its timeline, so that its page lists each step once.</summary>
/// <param name="Timed">The entries of the timeline that the rows stand for.</param>
internal sealed record StepRows(IReadOnlyList<TaskOperation> Rows, IReadOnlySet<TaskStep> Timed)
{
    public static readonly StepRows None = new([], new HashSet<TaskStep>());

    public static StepRows Of(TaskInfo task, IReadOnlyList<TaskOperation> history)
    {
        var (rows, timed) = (new List<TaskOperation>(), new HashSet<TaskStep>());
        foreach (var operation in history)
        {
            var kind = operation.Kind == "step" ? ListedStep.KindOf(operation.Name) : operation.Kind;
            var step = kind is ListedStep.Model or ListedStep.Function ? ListedStep.FindTimed(task, operation.Name) : null;
            rows.Add(Describe(operation with { Kind = kind }, step));
            if (step is not null) timed.Add(step);
        }

        // A history has a request to a model only once it has an answer.
        var hasGaps = history.Count > 0 && history[^1].Number != history.Count;
        var requests = task.Steps.Where(step => step.Usage is not null && ListedStep.KindOf(TaskStep.WithoutTry(step.Name)) == ListedStep.Model);
        foreach (var tries in requests.GroupBy(step => TaskStep.WithoutTry(step.Name)))
        {
            if (!tries.Any(timed.Contains))
            {
                if (task.State == TaskState.Completed) continue;

                var state = task.State is TaskState.Failed or TaskState.TimedOut ? TaskOperation.Failed : TaskOperation.Open;
                rows.Add(Describe(new TaskOperation(hasGaps ? 0 : rows.Count + 1, ListedStep.Model, tries.Key, state), tries.Last()));
            }

            timed.UnionWith(tries);
        }

        return new StepRows(rows, timed);
    }

    /// <summary>Gives "function 0.0" the name of its tool, which the timeline has once the tool has ended.</summary>
    private static TaskOperation Describe(TaskOperation operation, TaskStep? step)
    {
        if (step is null)
        {
            return operation.Kind == ListedStep.Function
                ? operation with { Name = $"called by {new ListedStep(0, ListedStep.Function, operation.Name).FindCall().Answer}" }
                : operation;
        }

        var isTool = operation.Kind == ListedStep.Function;
        string?[] facts =
        [
            isTool || step.What == "" ? null : step.What,
            step.EndedAt == 0 ? null : Format.Duration(step.EndedAt - step.StartedAt),
            step is { EndedAt: > 0, Usage.Tokens: > 0 } ? $"{step.Usage.Tokens:N0} tokens" : null,
            operation.Note,
        ];
        var name = isTool ? ListedStep.RunOf(operation.Name) + step.What : operation.Name;
        return operation with { Name = name, Note = string.Join(", ", facts.OfType<string>()) };
    }
}
