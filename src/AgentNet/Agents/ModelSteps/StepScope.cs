using AgentNet.History;
using AgentNet.History.Operations;

namespace AgentNet.ModelSteps;

/// <summary>The place in a task at which agents run. Its name precedes those of their steps, since a replay may skip the whole place.</summary>
internal static class StepScope
{
    private static readonly AsyncLocal<Entered?> Current = new();

    /// <summary>Names the place for the rest of the calling async method.</summary>
    public static void Enter(TaskContext context, Func<string> name)
    {
        var outer = NameOf(context);
        Current.Value = new Entered(context, context.TaskHistory.CurrentStep, () => $"{outer}{name()}/");
    }

    /// <summary>Enters a function that is not a step. Its name is unique by itself.</summary>
    public static void Enter(TaskContext context, ModelCall call) =>
        Current.Value = new Entered(context, context.TaskHistory.CurrentStep, () => $"{call.Step}/");

    /// <summary>Returns "" in the method of the task, and otherwise a name that ends with a slash.</summary>
    public static string NameOf(TaskContext context)
    {
        var step = context.TaskHistory.CurrentStep;
        if (Current.Value is { } entered && entered.Context == context && entered.Step == step) return entered.Name();
        if (step?.Record?.Begun is not { } begun) return "";

        return $"{(begun.Slot == Slots.OfStep(begun.Name) ? begun.Name : begun.Slot)}/";
    }

    private sealed record Entered(TaskContext Context, StepOperation? Step, Func<string> Name);
}
