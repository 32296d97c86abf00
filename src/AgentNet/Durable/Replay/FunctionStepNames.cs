using System.Text.RegularExpressions;
using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Durable.Replay;

/// <summary>Keeps apart the steps inside the functions of a model, the executors of a workflow and undos, which may be called any number of times.</summary>
internal sealed partial class FunctionStepNames
{
    private readonly HashSet<string> _used = [];
    private readonly HashSet<(string Step, string Call)> _plain = [];

    public FunctionStepNames(IEnumerable<RecordedOperation> operations)
    {
        foreach (var step in operations.Where(operation => operation is { Begun.Kind: OperationKind.Step, IsDropped: false }))
        {
            if (FindCall(step.Parent) is not { } call) continue;

            _used.Add(step.Begun.Name);
            _plain.Add((step.Begun.Name, call));
        }
    }

    [GeneratedRegex(@"(^|/)(function \d+\.\d+|executor .+ \d+( starting| finished)?|\.undo \d+)$")]
    private static partial Regex CallName { get; }

    /// <summary>Returns the name under which a step is stored. The first call of a function that uses a name keeps it, and later ones add their own.</summary>
    public string NameOf(string step, RecordedOperation outer)
    {
        if (FindCall(outer) is not { } call) return step;
        if (_used.Add(step)) _plain.Add((step, call));
        return _plain.Contains((step, call)) ? step : $"{call}/{step}";
    }

    /// <summary>Whether a step of this name is the function of a model.</summary>
    public static bool IsFunction(string step) => CallName.Match(step).Groups[2].ValueSpan.StartsWith("function ");

    /// <summary>Whether a step of this name is the function of a model or the executor of a workflow.</summary>
    public static bool IsCall(string step) => CallName.IsMatch(step);

    /// <summary>Returns the name of the innermost function of a model that is this step or contains it.</summary>
    public static string? FindCall(RecordedOperation? step) => step is null || IsCall(step.Begun.Name) ? step?.Begun.Name : FindCall(step.Parent);
}
