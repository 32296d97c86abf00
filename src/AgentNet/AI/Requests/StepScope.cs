using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;

namespace AgentNet.AI.Requests;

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

    /// <summary>Whether the framework runs here, and not the program's own method or step.</summary>
    public static bool IsEntered(TaskContext context) =>
        Current.Value is { } entered && entered.Context == context && entered.Step == context.TaskHistory.CurrentStep;

    /// <summary>Returns "" in the method of the task, and otherwise a name that ends with a slash.</summary>
    public static string NameOf(TaskContext context)
    {
        if (IsEntered(context)) return Current.Value!.Name();
        if (context.TaskHistory.CurrentStep?.Record?.Begun is not { } begun) return "";

        return $"{(begun.Slot == Slots.OfStep(begun.Name) ? begun.Name : begun.Slot)}/";
    }

    private sealed record Entered(TaskContext Context, StepOperation? Step, Func<string> Name);
}
