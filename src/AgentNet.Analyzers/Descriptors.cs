namespace AgentNet.Analyzers;

/// <summary>The rules of docs/durable/analyzer.md. Users write their ids into their code, so an id never changes its meaning.</summary>
internal static class Descriptors
{
    /// <summary>The property of a finding that has the member of TaskContext which replaces the reported code, such as "NewGuid()".</summary>
    public const string Replacement = nameof(Replacement);

    /// <summary>The property of a finding in a parallel or throttled loop. It has the expression for the key of an item, or null if none is obvious.</summary>
    public const string Key = nameof(Key);

    public static readonly DiagnosticDescriptor ChangingValue = Create(
        "AGN001",
        "A changing value identifies a call, step or wait",
        "'{0}' has another value each time the method runs, so the history does not recognize this {1}. {2}.");

    public static readonly DiagnosticDescriptor SwallowedSleep = Create(
        "AGN002",
        "The sleep of a task is caught",
        "This also catches the TaskSleepsException of {0}, although the task only sleeps. {1}.");

    public static readonly DiagnosticDescriptor StepInLoop = Create(
        "AGN003",
        "A step has the same name in each round of a loop",
        "The step {0} has the same name in each round of a loop, so it runs only once. Use EachAsync with the id of the item as its key.");

    public static readonly DiagnosticDescriptor UnrecordedRace = Create(
        "AGN004",
        "A race depends on work that the history does not see",
        "The history does not see '{0}', so this race can end differently when the method runs again. {1}.");

    public static readonly DiagnosticDescriptor LostSignal = Create(
        "AGN005",
        "A wait that has lost a race can take the signal of the next round",
        "After this wait has lost Task.WhenAny, it takes a signal that arrives during {0}, and the next round misses it. Use context.FirstAsync.");

    public static readonly DiagnosticDescriptor UnreadableResult = Create(
        "AGN006",
        "A result cannot be read back from JSON",
        "The result of this {0} cannot be read back from JSON: {1}. {2}.");

    // Projects that have made the first category an error must still build after an update, so later rules have another one.
    public static readonly DiagnosticDescriptor MissingKey = Create(
        "AGN007",
        "The items of a parallel loop need keys",
        "The items of this loop come to this {0} in no fixed order, so a replay cannot tell whose result is whose. {1}.",
        category: "AgentNet.Keys");

    public static readonly DiagnosticDescriptor LostScope = Create(
        "AGN008",
        "The scope of a user or tenant does not reach into a stream",
        "{0} no longer holds for what runs after this. Open the scope in a middleware, or around the loop that reads the stream.",
        category: "AgentNet.People");

    // Suggestions, so that a new rule breaks no build that treats warnings as errors. A project raises the whole category in its .editorconfig.
    private static DiagnosticDescriptor Create(string id, string title, string message, string category = "AgentNet") =>
        new(id, title, message, category, DiagnosticSeverity.Info, isEnabledByDefault: true);
}
