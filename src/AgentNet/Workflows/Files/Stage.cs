using AgentNet.Messages;

namespace AgentNet.Workflows.Files;

/// <summary>A stage as the workflow file defines it. Each of its tasks is a copy of <paramref name="Task"/> with its own id and input. A stage that waits has none.</summary>
/// <param name="Input">The <see cref="Template"/> for the input of its tasks.</param>
/// <param name="Map">A reference to a list: the stage runs one task for each item. Null for a single task.</param>
/// <param name="References">All references in the map and the input.</param>
/// <param name="Dependencies">The ids of the stages that it waits for.</param>
internal sealed record Stage(
    string Id,
    TaskRequest Task,
    JsonNode Input,
    string? Map,
    DependencyPolicy OnDependencyFailure,
    IReadOnlyList<Template.Reference> References,
    IReadOnlyList<string> Dependencies)
{
    /// <summary>What the stage waits for; null if it runs tasks.</summary>
    public StageWait? Wait { get; init; }

    /// <summary>Finds stages that wait for each other, such as a, b, a. Returns null if there are none.</summary>
    public static List<string>? FindCycle(IEnumerable<Stage> stages)
    {
        // Remove all stages that could run. Each remaining one waits for another remaining one.
        var rest = stages.ToDictionary(stage => stage.Id);
        while (rest.Values.FirstOrDefault(stage => !stage.Dependencies.Any(rest.ContainsKey)) is { } free) rest.Remove(free.Id);
        if (rest.Count == 0) return null;

        var path = new List<string>();
        var next = rest.Keys.First();
        while (!path.Contains(next))
        {
            path.Add(next);
            next = rest[next].Dependencies.First(rest.ContainsKey);
        }

        return [.. path[path.IndexOf(next)..], next];
    }
}
