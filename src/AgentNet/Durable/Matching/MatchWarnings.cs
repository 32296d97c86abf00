using AgentNet;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

[assembly: ErrorCode("uses-ambiguous", 200, "Only their order tells several steps, ids or calls apart, and that order can differ from run to run",
    "In a parallel or throttled loop, give each use a key: context.Steps.EachAsync(name, work, key), context.NewGuid(key: key) or "
    + "context.CallAsync(capability, input, key). For a task that is held, check which items are done. "
    + "Then cancel it, or match the uses by their order with `agentnet retry ID --reuse`.")]
[assembly: ErrorCode("order-shifted", 200, "An update has added or removed one of several ids or steps that only their order tells apart",
    "Give what is new a name of its own, as in context.NewGuid(\"audit\"), and keep a call of NewGuid whose id is no longer needed. "
    + "The task then goes on by itself. If the earlier ones have kept their places, use `agentnet retry ID --reuse`.")]

namespace AgentNet.Durable.Matching;

/// <summary>The warnings about operations that a replay cannot recognize with certainty.</summary>
internal static class MatchWarnings
{
    public const string WorkReplacedCode = "work-replaced";

    private const string AmbiguousCode = "uses-ambiguous";
    private const string ShiftedCode = "order-shifted";

    /// <summary>Whether a held task may give one use the result of another if it goes on.</summary>
    public static bool MaySwap(ProblemReason hold) => hold.HeldFor is AmbiguousCode or ShiftedCode;

    public static CodeWarning UsesAmbiguous(OperationBegun use)
    {
        var (subject, remedy) = use switch
        {
            { HasKey: true } => (use.Name, "Give each use a key of its own before the task begins"),
            { Kind: OperationKind.Step } => (use.Name, "Give each use a key: context.Steps.EachAsync(name, work, key)"),
            { Kind: OperationKind.Race } => (use.Name, "Put the id of the item into the name of the race"),
            { Kind: OperationKind.Signal } => (use.Name, "Give each branch a signal key of its own"),
            { Kind: OperationKind.Call } => (use.Name, "Give each call or question a key"),
            _ when ValueNames.IsId(use.Name) => ("NewGuid", "Give each id a key: context.NewGuid(key: key)"),
            _ => ("GetUtcNow", "Give each time a name"),
        };
        return new CodeWarning(
            AmbiguousCode,
            subject,
            $"'{subject}' is used by parallel branches in no fixed order, so a replay may give one of them the result of another. {remedy}.");
    }

    public static CodeWarning UseInserted(string step) => new(
        ShiftedCode,
        step,
        $"'{step}' is used more often than before the update, so an earlier use may run again. Give the new use a name of its own.");

    public static CodeWarning IdsMoved(string follower) => new(
        ShiftedCode,
        "NewGuid",
        $"'NewGuid' is used more or less often before '{follower}' than in an earlier run, so an id may have changed. "
        + "Give a new id a name, as in context.NewGuid(\"audit\"), and keep the earlier calls of NewGuid as they were.");

    public static CodeWarning WorkReplaced(string earlier, string now) => new(
        WorkReplacedCode,
        earlier,
        $"The method has left out '{earlier}' of an earlier run and is about to begin '{now}', although the program was not updated. "
        + "Read what decides between them in a step. If both may happen, let this task go on with `agentnet retry ID --reuse`.");
}
