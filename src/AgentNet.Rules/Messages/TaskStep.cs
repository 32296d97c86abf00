namespace AgentNet.Messages;

public sealed partial class TaskStep
{
    /// <summary>The number of steps that a task lists. Older ones are dropped.</summary>
    internal const int MaxListed = 100;

    private const string Refused = "refused ";
    private const string Warning = "warning ";
    private const string Undo = "undo ";
    private const string Untrusted = "untrusted ";
    private const string Try = " try ";

    /// <summary>Creates the step of a task that tried to use something that it may not use.</summary>
    public static TaskStep OfRefusal(string what, long at) => new() { Name = $"{Refused}{what}", What = what, StartedAt = at, EndedAt = at };

    /// <param name="name">The name of a step.</param>
    public static bool IsRefusal(string name) => name.StartsWith(Refused, StringComparison.Ordinal);

    /// <summary>Returns the error code of a step that is a warning about the task's code, or null. Its <see cref="What"/> is the message with the remedy.</summary>
    /// <param name="name">The name of a step.</param>
    public static string? FindWarningCode(string name) => name.StartsWith(Warning, StringComparison.Ordinal) ? name.Split(' ')[1] : null;

    /// <summary>Whether a step reports an undo, or a stage of undoing. Its <see cref="What"/> is a sentence.</summary>
    public static bool IsUndo(string name) => name.StartsWith(Undo, StringComparison.Ordinal);

    /// <summary>Whether a step reports that the task reads something untrusted. Its <see cref="What"/> names the sources.</summary>
    public static bool IsUntrusted(string name) => name.StartsWith(Untrusted, StringComparison.Ordinal);

    /// <summary>Whether a step reports that an operation is undone. It is named by the number of that operation.</summary>
    internal static bool IsUndone(string name) => IsUndo(name) && char.IsAsciiDigit(name[^1]);

    /// <summary>Names a request that is sent again within its attempt, to a fallback for example. Each try has its own cost.</summary>
    internal static string NameTry(string name, int number) => $"{WithoutTry(name)}{Try}{number}";

    internal static string WithoutTry(string name) =>
        name.LastIndexOf(Try, StringComparison.Ordinal) is >= 0 and var start && int.TryParse(name.AsSpan(start + Try.Length), out _) ? name[..start] : name;

    internal static TaskStep OfUndo(string name, string what, long at) =>
        new() { Name = $"{Undo}{name}", What = what, StartedAt = at, EndedAt = at, Token = new Token() };

    internal static TaskStep OfUntrusted(UntrustedSources read, long at) =>
        new() { Name = Untrusted + read.Names[0], What = $"reads untrusted content from {read.Describe()}", StartedAt = at, EndedAt = at, Token = new Token() };

    /// <param name="subject">The capability or step that the warning is about.</param>
    internal static TaskStep OfWarning(Problem warning, string subject, long at) =>
        new() { Name = $"{Warning}{warning.Code} {subject}".TrimEnd(), What = warning.Message, StartedAt = at, EndedAt = at };

    /// <summary>Returns the keys by which a later request to the same model is recognized. A correction of its settings may change its name.</summary>
    internal string[] AnswerKeys(string capability) => What == "" ? [$"agent {capability} {Member}"] : [$"agent {capability} {Member}", $"model {What}"];
}
