using System.Text;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Waits;

namespace AgentNet.Workers.Operations;

/// <summary>A step, call, wait or race that the code of a worker has reached. It is sent again until it has an outcome, and in each later attempt.</summary>
/// <param name="Name">The name of the step, race or delay, the capability of the call, or the topic of the signal.</param>
internal sealed record WorkerOperation(OperationKind Kind, string Name)
{
    private const int MaxNameLength = 200;
    private const int MaxContenders = 100;

    /// <summary>1 for the first of several equal operations in a run of the code, 2 for the second, and so on.</summary>
    public int Count { get; init; } = 1;

    /// <summary>The sub-task of a call, without an id. Its list May is that of the worker's client.</summary>
    public TaskRequest? Call { get; init; }

    /// <summary>Identifies a call instead of its input, or a step together with its name.</summary>
    public string? Key { get; init; }

    /// <summary>The length of a delay, or the longest wait for a signal.</summary>
    public TimeSpan Time { get; init; } = SignalRules.LongestWait;

    /// <summary>The calls and waits of a race.</summary>
    public IReadOnlyList<WorkerOperation> Contenders { get; init; } = [];

    /// <summary>The numbers of the earlier calls that this run has not repeated. Null if the worker has not compared them yet.</summary>
    public IReadOnlyList<int>? Missing { get; init; }

    /// <summary>The result of a step that has just run, as JSON.</summary>
    public byte[]? Result { get; init; }

    /// <summary>The failure of a step that has just run.</summary>
    public Problem? Failure { get; init; }

    /// <summary>The retries of a step. Without them, its failure ends it.</summary>
    public StepOptions? Retries { get; init; }

    /// <summary>The number of the try that has failed, so that a report which is repeated counts once.</summary>
    public int? Try { get; init; }

    public ReadOnlyMemory<byte> Input => Call?.Input?.Inline.Memory ?? "null"u8.ToArray();

    /// <exception cref="AgentNetException">A name, count or time is out of range.</exception>
    public void Check()
    {
        if (Name == "" && Kind != OperationKind.Delay) throw Invalid("The name of the step, race or capability is empty.");
        if (Kind != OperationKind.Signal && (Name.Length > MaxNameLength || Name.Any(char.IsControl)))
            throw Invalid($"The name of a step, race, delay or capability may have up to {MaxNameLength} characters, and no control characters.");
        if (Count < 1) throw Invalid($"'count' is {Count}. Use 1 for the first of several equal operations, 2 for the second, and so on.");
        if (Key == "") throw Invalid($"The key of '{Name}' is empty. Name what the step or call concerns, or leave the key out.");
        if (Try < 1 || (Try is null && Failure is not null && Retries is not null))
            throw Invalid($"The failure of the step '{Name}' needs the number in 'try' that came with the state run.");
        if (Call is { Person: not "" }) throw Invalid($"The call of '{Name}' names a user, but a sub-task has the user of its parent. Leave it out.");
        if (Call is { Id: not "" }) throw Invalid($"The call of '{Name}' has an id, but the cluster chooses the ids of sub-tasks. Give it a key instead.");
        if (Kind == OperationKind.Race && Contenders.Count is 0 or > MaxContenders)
            throw Invalid($"The race '{Name}' has {Contenders.Count} contenders. List 1 to {MaxContenders} in 'of'.");
        foreach (var contender in Contenders) contender.Check();
    }

    /// <summary>Returns the entry that begins this operation, without its slot.</summary>
    public OperationBegun Describe(DateTimeOffset now)
    {
        var begun = new OperationBegun { Kind = Kind, Name = Name, Count = Count, HasKey = Key is not null, At = now.ToUnixTimeMilliseconds() };
        var time = Time < SignalRules.LongestWait ? Time : SignalRules.LongestWait;
        if (Kind is OperationKind.Delay or OperationKind.Signal) begun.Until = (now + time).ToUnixTimeMilliseconds();
        if (Kind == OperationKind.Delay) begun.Identity = time.ToString("c");
        if (Kind == OperationKind.Step && Key is not null) begun.Identity = TaskIds.Hash(Encoding.UTF8.GetBytes(Key));
        if (Call is null) return begun;

        // No JSON begins with "key", so a key never stands for an input.
        begun.Identity = TaskIds.Hash(Key is null
            ? [.. Encoding.UTF8.GetBytes($"{Name}\0{Call.Agent}\0"), .. Input.Span]
            : Encoding.UTF8.GetBytes($"{Name}\0key {Key}"));
        return begun;
    }

    private static AgentNetException Invalid(string message) => new("invalid-request", message);
}
