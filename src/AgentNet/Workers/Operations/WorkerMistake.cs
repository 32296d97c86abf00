using AgentNet.Durable.Warnings;

namespace AgentNet.Workers.Operations;

/// <summary>A mistake that only the worker can see in its code.</summary>
/// <param name="Kind">The kind of the operation, such as step or call.</param>
/// <param name="Name">Its name, or its capability.</param>
/// <param name="Detail">For result-unreadable: the kind of value that JSON cannot keep.</param>
internal sealed record WorkerMistake(string Code, string Kind, string Name, string? Detail = null)
{
    public const string Ambiguous = "uses-ambiguous";
    private const string Unawaited = "work-unawaited";
    private const string Abandoned = "work-abandoned";
    private const string Unreadable = "result-unreadable";

    private const int MaxTextLength = 200;

    /// <summary>Whether the task is held for it if AgentNet:Tasks:ChangedCalls is hold. The other mistakes have the same effect in each run.</summary>
    public bool CanHold => Code is Ambiguous or Unawaited;

    private string Subject => Name == "" ? $"{Kind} without a name" : $"{Kind} '{Name}'";

    /// <exception cref="AgentNetException">The code is unknown, or a text is missing or too long.</exception>
    public CodeWarning ToWarning()
    {
        string?[] texts = [Kind, Name, Detail ?? ""];
        if (Kind == "" || texts.Any(text => text is not { Length: <= MaxTextLength } || text.Any(char.IsControl)))
            throw Invalid($"A warning needs a 'kind' and a 'name'. Each text has up to {MaxTextLength} characters, and no control characters.");

        return Code switch
        {
            Ambiguous => DescribeAmbiguous(Subject),
            Unawaited => new(Code, Subject,
                $"The function has returned without waiting for the {Subject}, so that work or the code after it may be left out. "
                + "Wait for each step, call and wait. Use task.first for a timeout, and in JavaScript Promise.all instead of forEach."),
            Abandoned => new(Code, Subject,
                $"The function has returned before it had the outcome of the {Subject}. An open call is cancelled, and the code after it does not run. "
                + "Wait for it if it must happen. For a race, use task.first."),
            Unreadable => new(Code, Subject,
                $"The result of the {Subject} contains {Detail ?? "a value"}, which JSON cannot keep. Every run gets the changed value. "
                + "Return only lists, texts, finite numbers, and objects whose keys are texts."),
            _ => throw Invalid($"'code' is not a warning of workers. Use {Ambiguous}, {Unawaited}, {Abandoned} or {Unreadable}."),
        };
    }

    public static CodeWarning DescribeAmbiguous(string subject) => new(
        Ambiguous,
        subject,
        $"Parallel branches use the same {subject}, and their order is not fixed, so the next run may swap the outcomes. Give each use a key or a name. "
        + "If this task is held, `agentnet retry ID --reuse` lets it go on: uses without a key are matched by their order, and those with a new key run.");

    private static AgentNetException Invalid(string message) => new("invalid-request", message);
}
