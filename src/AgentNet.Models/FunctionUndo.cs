using System.Text.Json;
using AgentNet.AI.Requests.Tools;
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

    /// <inheritdoc cref="WithUndo{TResult}(AIFunction, Func{TResult, Task})" path="/summary"/>
    /// <param name="undo">Gets the result of the call, and its arguments with the services of the task.</param>
    public static AIFunction WithUndo<TResult>(this AIFunction function, Func<TResult, AIFunctionArguments, Task> undo)
    {
        ArgumentNullException.ThrowIfNull(function);
        ArgumentNullException.ThrowIfNull(undo);

        // Otherwise the mistake would show only when a task is undone.
        var returned = KindsOf(function.ReturnJsonSchema);
        var taken = KindsOf(AIJsonUtilities.CreateJsonSchema(typeof(TResult), serializerOptions: function.JsonSerializerOptions));
        if (returned.Count > 0 && taken.Count > 0 && !returned.Overlaps(taken))
        {
            throw new ArgumentException(
                $"{function.Name} returns a JSON {returned.First()}, which its undo cannot read as {typeof(TResult).Name}. Give WithUndo the type of the result.",
                nameof(undo));
        }

        // The step must not contain the question, or an approval that is open would look like unfinished work.
        return function.GetService<ApprovalRequiredAIFunction>() is null
            ? new UndoableFunction(function, (result, arguments) => undo(result.Deserialize<TResult>(function.JsonSerializerOptions)!, arguments))
            : throw new ArgumentException($"{function.Name} needs an approval. Call WithUndo first, and ApprovedBy on its result.", nameof(function));
    }

    /// <summary>Returns the JSON types that a schema allows beside null, or none if it names none.</summary>
    private static HashSet<string> KindsOf(JsonElement? schema)
    {
        if (schema is not { ValueKind: JsonValueKind.Object } known || !known.TryGetProperty("type", out var type)) return [];

        JsonElement[] names = type.ValueKind == JsonValueKind.Array ? [.. type.EnumerateArray()] : [type];
        return [.. names.Select(name => name.ToString()).Where(name => name != "null").Select(name => name == "integer" ? "number" : name)];
    }
}
