using System.Collections.Immutable;
using AgentNet.Analyzers.Reading;

namespace AgentNet.Analyzers.Rules;

/// <summary>AGN003: OnceAsync gets the same name in each round of a loop.</summary>
internal static class StepInLoopRule
{
    public static IEnumerable<Diagnostic> Check(DurableCall call, SourceCode source)
    {
        if (call.Name != "OnceAsync" || call.Invocation.Argument("step") is not { } name || !IsRepeated(call.Invocation, name, source, [])) yield break;

        var properties = ImmutableDictionary<string, string?>.Empty;
        if (RacingLoop.Around(call.Invocation, source) is { } loop) properties = properties.Add(Descriptors.Key, loop.FindKey(call.Invocation));
        yield return Diagnostic.Create(Descriptors.StepInLoop, call.NameLocation, properties, name.Syntax);
    }

    /// <param name="use">The step, or a use of the helper method that contains it.</param>
    private static bool IsRepeated(IOperation use, IOperation name, SourceCode source, HashSet<IOperation> visited)
    {
        if (!visited.Add(use)) return false;
        if (use is IMethodReferenceOperation) return IsForEachElement(use) && name.ConstantValue.HasValue;

        var function = use.Function();
        foreach (var loop in use.Ancestors().TakeWhile(outer => outer != function).OfType<ILoopOperation>().Where(loop => loop.Body.Contains(use)))
            if (IsSameInEachRound(name, loop) && !MayRunOnce(use, loop)) return true;

        if (FindConditions(use, function).Any()) return false;
        if (function is IAnonymousFunctionOperation)
        {
            if (IsForEachElement(function)) return IsSameInEachRound(name, function);

            // An outer step that runs only once has the mistake itself.
            return DurableCall.FromWork(function) is { Kind: DurableKind.Step } outer
                && !(outer.Name == "OnceAsync" && outer.Identity.All(value => value.ConstantValue.HasValue))
                && IsRepeated(outer.Invocation, name, source, visited);
        }

        return name.ConstantValue.HasValue && source.FindMethod(use) is { } helper
            && source.FindUses(helper).Any(call => IsRepeated(call, name, source, visited));
    }

    private static bool IsForEachElement(IOperation function) => function.Receiver() is { } call
        && (call.Calls(Operations.LinqType, "Select") || call.Calls("System.Threading.Tasks.Parallel", "ForEachAsync", "ForAsync"));

    public static bool IsSameInEachRound(IOperation value, IOperation loop) => value.Unwrap() switch
    {
        { ConstantValue.HasValue: true } => true,
        IInterpolatedStringOperation text => text.Parts.OfType<IInterpolationOperation>().All(part => IsSameInEachRound(part.Expression, loop)),
        IBinaryOperation sum => IsSameInEachRound(sum.LeftOperand, loop) && IsSameInEachRound(sum.RightOperand, loop),
        IPropertyReferenceOperation { Instance: { } instance, Property: var property } =>
            (property.SetMethod is { IsInitOnly: true } || property.Name == "TaskId") && IsSameInEachRound(instance, loop),
        var other => other.Variable() is { } variable && !IsDeclaredIn(variable, loop) && !IsWrittenAgain(variable, loop)

            // The text of an object may change with its content.
            && (other.Parent is IPropertyReferenceOperation || other.Type is { IsValueType: true } or { SpecialType: SpecialType.System_String }),
    };

    private static bool IsDeclaredIn(ISymbol variable, IOperation loop) =>
        variable.Locations.Any(location => location.SourceTree == loop.Syntax.SyntaxTree && loop.Syntax.Span.Contains(location.SourceSpan));

    /// <summary>Whether the loop changes a variable, or a local function that the loop may call.</summary>
    private static bool IsWrittenAgain(ISymbol variable, IOperation loop) => loop.Root().Descendants().Any(write =>
        write switch
        {
            IAssignmentOperation assignment => assignment.Target.Mentions(variable),
            IIncrementOrDecrementOperation step => step.Target.Mentions(variable),
            IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } argument => argument.Value.Mentions(variable),
            _ => false,
        }
        && (loop.Contains(write) || write.Function() != loop.Function()));

    /// <summary>Whether the loop may be a retry or a search, which ends the step successfully at most once.</summary>
    private static bool MayRunOnce(IOperation use, ILoopOperation loop)
    {
        var around = use.Ancestors().TakeWhile(outer => outer != loop).ToList();
        var following = around.OfType<IBlockOperation>().SelectMany(block => block.Operations).Where(use.IsBefore);
        if (around.Concat(following).Any(statement => statement.Leaves(loop))) return true;
        if (loop is not IForEachLoopOperation && around.Exists(outer => outer is ITryOperation { Catches.Length: > 0 })) return true;

        // Under a condition, only work on the loop's element is clearly meant for many rounds. A flag or counter may select a single one.
        var conditions = FindConditions(use, loop).ToList();
        return conditions.Count > 0 && (loop is not IForEachLoopOperation || !loop.Locals.Any(use.Mentions)
            || conditions.SelectMany(condition => condition.DescendantsAndSelf()).Any(part => part.Variable() is { } flag && IsWrittenAgain(flag, loop)));
    }

    /// <summary>Returns what decides whether code is reached: the conditions around it, and those of earlier jumps past it.</summary>
    private static IEnumerable<IOperation> FindConditions(IOperation use, IOperation scope)
    {
        var jumps = scope.OwnCode().Where(jump => jump.IsBefore(use)
            && (scope is ILoopOperation ? jump is IBranchOperation { BranchKind: BranchKind.Continue } : jump is IReturnOperation));
        return jumps.Append(use).SelectMany(code => code.Ancestors().TakeWhile(outer => outer != scope)).Select(outer => outer switch
        {
            IConditionalOperation choice => choice.Condition,
            ISwitchOperation choice => choice.Value,
            ISwitchExpressionOperation choice => choice.Value,
            ICoalesceOperation choice => choice.Value,
            ICoalesceAssignmentOperation choice => choice.Target,
            IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr } choice => choice.LeftOperand,
            ICatchClauseOperation clause => clause,
            _ => null,
        }).OfType<IOperation>().Where(condition => condition is ICatchClauseOperation || !condition.Contains(use));
    }
}
