using System.Text.Json;
using AgentNet.ModelSteps;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Says how the calls of a model's function are undone. See docs/durable/sagas.md.</summary>
public static class FunctionUndo
{
    /// <summary>Undoes each finished call of the function if its task fails for good, times out, or is cancelled or stopped.</summary>
    /// <param name="undo">Gets the result of the call, read from JSON. The undos of a task run once, the last one first.</param>
    public static AIFunction WithUndo<TResult>(this AIFunction function, Func<TResult, Task> undo)
    {
        ArgumentNullException.ThrowIfNull(undo);
        return function.WithUndo<TResult>((result, _) => undo(result));
    }

    /// <inheritdoc cref="WithUndo{TResult}(AIFunction, Func{TResult, Task})"/>
    /// <param name="undo">Gets the result of the call, and its arguments with the services of the task.</param>
    public static AIFunction WithUndo<TResult>(this AIFunction function, Func<TResult, AIFunctionArguments, Task> undo)
    {
        ArgumentNullException.ThrowIfNull(function);
        ArgumentNullException.ThrowIfNull(undo);

        // The step must not contain the question, or an approval that is open would look like unfinished work.
        return function.GetService<ApprovalRequiredAIFunction>() is null
            ? new UndoableFunction(function, (result, arguments) => undo(result.Deserialize<TResult>(function.JsonSerializerOptions)!, arguments))
            : throw new ArgumentException($"{function.Name} needs an approval. Call WithUndo first, and ApprovedBy on its result.", nameof(function));
    }
}
