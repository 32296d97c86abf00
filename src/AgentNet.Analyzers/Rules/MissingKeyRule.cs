using System.Collections.Immutable;
using AgentNet.Analyzers.Reading;

namespace AgentNet.Analyzers.Rules;

/// <summary>AGN007: the items of a parallel or throttled loop use equal steps, ids, questions or calls, which only their order tells apart.</summary>
internal static class MissingKeyRule
{
    public static IEnumerable<Diagnostic> Check(DurableCall call, SourceCode source)
    {
        var use = call.Invocation;
        if (FindIdentity(call) is not { } identity || use.Argument("key") is { ConstantValue: not { HasValue: true, Value: null } }) yield break;
        if (RacingLoop.Around(use, source) is not { } loop) yield break;

        // In a helper method, only a constant is known to be the same for each item.
        if (!identity.All(value => loop.Body.Contains(use) ? StepInLoopRule.IsSameInEachRound(value, loop.Body) : value.Unwrap().ConstantValue.HasValue))
            yield break;

        var key = call.Name is "EachAsync" or "NewGuid" && use.Argument("key") is null ? loop.FindKey(use) : null;
        yield return Diagnostic.Create(
            Descriptors.MissingKey,
            call.NameLocation,
            ImmutableDictionary<string, string?>.Empty.Add(Descriptors.Key, key),
            call.Kind == DurableKind.Value ? "id" : call.Noun,
            call.Kind == DurableKind.Race ? "Put the id of the item into its name" : "Pass the id of the item as 'key'");
    }

    /// <summary>Returns the arguments that may tell the uses apart, or null for an operation that this rule is not about.</summary>
    private static IEnumerable<IOperation>? FindIdentity(DurableCall call) => call.Name switch
    {
        "EachAsync" or "FirstAsync" or "NewGuid" or "ApproveAsync" or "AskPersonAsync" =>
            call.Identity.Concat([call.Invocation.Argument("to")]).OfType<IOperation>().SelectMany(value => value.Elements() ?? [value]),
        "CallAsync" when call.Invocation.Argument("input") is { } input
            && (call.Invocation.Argument("configure") ?? call.Invocation.Argument("options")) is null => [.. call.Identity, input],
        _ => null,
    };
}
