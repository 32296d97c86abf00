using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace AgentNet.Analyzers.Reading;

/// <summary>A use of a method of TaskContext or TaskSteps that the history records.</summary>
internal sealed class DurableCall(IInvocationOperation invocation, DurableKind kind, string[] identity)
{
    public const string ContextType = "AgentNet.TaskContext";

    // Each method with the parameters by which the history recognizes it. The length of a wait is none of them: the history keeps its end.
    private static readonly Dictionary<string, (DurableKind Kind, string[] Identity)> Methods = new()
    {
        ["CallAsync"] = (DurableKind.Call, ["capability"]),
        ["ResultOfAsync"] = (DurableKind.Call, ["taskId"]),
        ["SignalAsync"] = (DurableKind.Call, ["name", "key", "content"]),
        ["SendDurableAsync"] = (DurableKind.Call, ["agent", "type", "content"]),
        ["BroadcastDurableAsync"] = (DurableKind.Call, ["type", "content", "tag"]),
        ["AskPersonAsync"] = (DurableKind.Question, ["question", "choices"]),
        ["ApproveAsync"] = (DurableKind.Question, ["what"]),
        ["OnceAsync"] = (DurableKind.Step, ["step"]),
        ["EachAsync"] = (DurableKind.Step, ["step", "key"]),
        ["FirstAsync"] = (DurableKind.Race, ["name"]),
        ["WaitForAsync"] = (DurableKind.Signal, ["name", "key"]),
        ["DelayAsync"] = (DurableKind.Delay, ["name"]),
        ["StartOverAsync"] = (DurableKind.StartOver, []),
        ["GetUtcNow"] = (DurableKind.Value, ["name"]),
        ["NewGuid"] = (DurableKind.Value, ["name", "key"]),
    };

    public IInvocationOperation Invocation => invocation;

    public DurableKind Kind => kind;

    public string Name => invocation.TargetMethod.Name;

    public Location NameLocation => (invocation.Syntax is InvocationExpressionSyntax call ? SourceCode.NameOf(call)! : invocation.Syntax).GetLocation();

    /// <summary>What messages call it.</summary>
    public string Noun => kind switch
    {
        DurableKind.Signal or DurableKind.Delay => "wait",
        _ => kind.ToString().ToLowerInvariant(),
    };

    /// <summary>The arguments that identify it, without the input or key of a sub-task. A question with a key needs no others.</summary>
    public IEnumerable<IOperation> Identity =>
        kind == DurableKind.Question && invocation.Argument("key") is { ConstantValue: not { HasValue: true, Value: null } } key
            ? [key]
            : identity.Select(invocation.Argument).OfType<IOperation>();

    /// <summary>The work of a step, or the branches of a race.</summary>
    public IOperation? Work => invocation.Argument("work") ?? invocation.Argument("branches");

    public static bool IsKnownName(string name) => Methods.ContainsKey(name);

    public static DurableCall? From(IOperation? operation) =>
        operation is IInvocationOperation { TargetMethod: var method } invocation
        && Methods.TryGetValue(method.Name, out var known)
        && (method.ContainingType.Is(ContextType) || method.ContainingType.Is("AgentNet.TaskSteps") || invocation.Instance?.Type?.Is(ContextType) == true)
            ? new DurableCall(invocation, known.Kind, known.Identity)
            : null;

    /// <summary>Returns the step or race whose work is this lambda or method group.</summary>
    public static DurableCall? FromWork(IOperation function) =>
        From(function.Receiver()) is { Kind: DurableKind.Step or DurableKind.Race } call ? call : null;
}
