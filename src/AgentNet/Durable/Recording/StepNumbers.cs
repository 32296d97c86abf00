using System.Globalization;
using System.Text.RegularExpressions;
using AgentNet.Common.Compatibility;

namespace AgentNet.Durable.Recording;

/// <summary>
/// The numbers by which users name the steps of a task. A history also numbers what no list shows, such as times and verdicts. Scripts may know those
/// numbers, so the gaps close only with the defaults of 0.4.
/// </summary>
internal sealed partial class StepNumbers(StoredHistory history, AgentNetOptions options)
{
    private readonly List<int>? _listed = HaveGaps(options)
        ? null
        : [.. history.Summarize().Where(step => !IsKeptFailure(step.Name)).Select(step => step.Number)];

    public static bool HaveGaps(AgentNetOptions options) => !options.Has(Change.StepNumbersHaveNoGaps);

    /// <summary>Whether a step only keeps the exception of a request to a model for replays.</summary>
    public static bool IsKeptFailure(string name) => KeptFailure().IsMatch(name);

    /// <summary>Returns 0 for an operation that is not listed.</summary>
    public int Show(int stored) => _listed is null ? stored : Math.Max(0, _listed.BinarySearch(stored) + 1);

    /// <summary>Returns what names a step in the request of a retry, which nodes of all releases read alike.</summary>
    /// <exception cref="AgentNetException">No step has this number.</exception>
    public string ToStored(string nameOrNumber)
    {
        if (_listed is null || !int.TryParse(nameOrNumber, NumberStyles.None, CultureInfo.InvariantCulture, out var shown)) return nameOrNumber;

        var steps = history.Summarize();
        if (steps.Any(step => step.Name == nameOrNumber)) return nameOrNumber;
        if (shown < 1 || shown > _listed.Count)
            throw new AgentNetException("unknown-step", $"The task has no step or call {shown}. `agentnet task ID --history` lists their numbers.");

        var chosen = steps.First(step => step.Number == _listed[shown - 1]);
        if (chosen.Name != "" && steps.First(step => step.Name == chosen.Name) == chosen) return chosen.Name;

        // A name wins over a number, so the retry would begin at another step.
        var stored = chosen.Number.ToString(CultureInfo.InvariantCulture);
        return steps.All(step => step.Name != stored)
            ? stored
            : throw new AgentNetException("unknown-step", $"Step {shown} cannot be told from the step named '{stored}'. Retry from an earlier step.");
    }

    [GeneratedRegex("(^|/)model [0-9]{1,8} failure$")]
    private static partial Regex KeptFailure();
}
