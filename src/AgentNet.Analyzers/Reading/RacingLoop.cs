namespace AgentNet.Analyzers.Reading;

/// <summary>A parallel or throttled loop whose items reach some code in no fixed order.</summary>
internal sealed class RacingLoop
{
    private const string ParallelType = "System.Threading.Tasks.Parallel";

    private RacingLoop(IOperation body) => Body = body;

    /// <summary>The loop statement, or the lambda or method group that runs for each item.</summary>
    public IOperation Body { get; }

    public static RacingLoop? Around(IOperation use, SourceCode source) => Find(use, followsPause: null, source, []);

    /// <summary>Returns an expression for the key of the item, if the code is inside the loop and the item is a text, a whole number or a Guid.</summary>
    public string? FindKey(IOperation use)
    {
        var (name, type) = Body switch
        {
            IAnonymousFunctionOperation { Symbol.Parameters: { Length: > 0 } parameters } => (parameters[0].Name, parameters[0].Type),
            IForEachLoopOperation { Locals: { Length: 1 } locals } => (locals[0].Name, locals[0].Type),
            _ => ("_", null),
        };
        if (name == "_" || !Body.Contains(use)) return null;

        return type?.SpecialType switch
        {
            SpecialType.System_String => name,
            SpecialType.System_Int32 or SpecialType.System_Int64 => $"$\"{{{name}}}\"",
            _ => type.Is("System.Guid") ? $"$\"{{{name}}}\"" : null,
        };
    }

    /// <param name="use">The operation, or a use of the function that contains it.</param>
    /// <param name="followsPause">Whether the last await before the operation is one that the history does not see; null if there was none so far.</param>
    private static RacingLoop? Find(IOperation use, bool? followsPause, SourceCode source, HashSet<IOperation> visited)
    {
        if (!visited.Add(use)) return null;
        if (use is IMethodReferenceOperation or IAnonymousFunctionOperation) return FindByReceiver(use, followsPause, source, visited);

        var function = use.Function();
        var around = use.Ancestors().TakeWhile(outer => outer != function).ToList();
        if (followsPause == true && around.OfType<ILoopOperation>().FirstOrDefault(loop => loop.Body.Contains(use)) is { } loop && !IsAwaitedIn(loop, use))
            return new RacingLoop(loop);

        followsPause ??= function.OwnCode().OfType<IAwaitOperation>().Where(awaited => awaited.IsBefore(use))
            .SelectMany(awaited => AwaitedWork.Of(awaited.Operation, source)).Select(IsPause).LastOrDefault(isPause => isPause is not null);
        if (followsPause == false) return null;
        if (function is IAnonymousFunctionOperation) return Find(function, followsPause, source, visited);

        return source.FindMethod(use) is { } helper
            ? source.FindUses(helper).Select(call => Find(call, followsPause, source, visited)).FirstOrDefault(found => found is not null)
            : null;
    }

    private static RacingLoop? FindByReceiver(IOperation function, bool? followsPause, SourceCode source, HashSet<IOperation> visited) =>
        function.Receiver() switch
        {
            { } call when call.Calls(ParallelType, "ForEachAsync", "ForAsync", "ForEach", "For") => new RacingLoop(function),
            { } call when call.Calls(Operations.LinqType, "Select") && followsPause == true => new RacingLoop(function),
            { } call when call.Calls(Operations.TaskType, "Run") => Find(call, followsPause: true, source, visited),
            _ => null,
        };

    /// <summary>Whether a round waits for the work that it has begun, at once or through a variable.</summary>
    private static bool IsAwaitedIn(ILoopOperation loop, IOperation work)
    {
        var variable = work.Ancestors().OfType<IVariableDeclaratorOperation>().FirstOrDefault()?.Symbol;
        return loop.Body.OwnCode().OfType<IAwaitOperation>().Any(awaited => awaited.Contains(work) || (variable is not null && awaited.Mentions(variable)));
    }

    /// <summary>Returns null for work that takes no time, or of which it is unknown whether it uses the context.</summary>
    private static bool? IsPause(IOperation work) => work switch
    {
        _ when DurableCall.From(work) is not null => false,
        _ when AwaitedWork.IsUnrecorded(work) => true,
        IInvocationOperation call when !call.TargetMethod.IsOfDotNet() && call.TargetMethod.MethodKind == MethodKind.Ordinary
            && !call.Arguments.Any(argument => argument.Value.Type.Is(DurableCall.ContextType)) => true,
        _ => null,
    };
}
