namespace AgentNet.Storage;

/// <summary>
/// The first store format of each feature that earlier builds would lose or misread. A feature can be used as soon as all nodes know its format,
/// see <see cref="StoreFormat.Require"/>. The public ones are released, and need no check: all nodes that run beside this one know them.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Feature
{
    public const int Budgets = 3;
    public const int ChangedPriorities = 3;
    public const int PoolSizes = 3;
    public const int Questions = 3;
    public const int SharedState = 3;
    public const int Steps = 3;
    public const int Workers = 3;
    public const int ResultsAsInput = 4;
    public const int SingleAgents = 4;   // restarted, moved or stopped by force
    public const int Only = 5;           // the capabilities that a task may use
    public const int Tenants = 5;
    public const int Sleep = 6;          // tasks that wait for a time or a signal
    public const int Resources = 6;
    public const int Schedules = 7;
    public const int ManySubmissions = 8;   // in one message
    public const int ManyAttempts = 8;      // and their results, in one message
    public const int AwayWorkers = 8;
    public const int History = 9;        // tasks that are held, retried, start over, or sleep until a person answers
    public const int People = 9;
    internal const int Admission = 11;   // earlier coordinators would not answer whether an exchange is admitted
    internal const int DeclaredTools = 11;   // earlier versions would not show them to the model
    internal const int ExecutorSteps = 11;   // earlier versions would find no checkpoint, and run the whole workflow again
    internal const int WorkerSteps = 11;     // with keys or retries, whose results earlier versions would refuse
    internal const int TypedQuestions = 11;  // earlier versions would accept any answer
    internal const int Replacements = 11;    // earlier versions would answer an edited message as a further one
    internal const int SealedTexts = 11;     // earlier versions show a placeholder for the messages of progress and errors
    internal const int SealedTokens = 11;    // earlier versions accept only short tokens that are signed with the stored secret
    internal const int ConversationTable = 11;   // earlier versions write conversations only to the journal
    internal const int AccessTokens = 12;    // earlier versions could not read the question, and would keep the tokens of a forgotten person
    internal const int ConversationLog = 12;   // earlier versions would find no messages in a session
    internal const int Undo = 12;        // earlier versions would end a task without undoing its work
    internal const int EditedApprovals = 12;   // earlier versions could read neither the question nor its answer
    internal const int Openings = 12;    // earlier versions would fail a message that the agent writes first
    internal const int Notes = 12;       // earlier versions would not forget them with their person
    internal const int ApprovalReasons = 11;   // earlier versions would refuse the answer
    internal const int Untrusted = 12;   // earlier versions would lose the mark of work that has read something untrusted
    internal const int SleepingTrees = 12;   // earlier versions would wake a stored task without its parent and its sub-tasks
    internal const int Places = 11;      // earlier coordinators would not tell a task that it may continue after its sub-tasks
    internal const int Callers = 13;     // earlier versions would run a task without its caller, and not erase that with its person
    internal const int Fitness = 13;     // earlier versions send no reports, and would drop those of others
    internal const int CarriedSteps = 13;   // earlier coordinators would ignore the steps in a reservation or a result
}

/// <summary>The list of formats. A test compares the constants in this file with it, and CONTRIBUTING.md tells how to add one.</summary>
internal static class Formats
{
    /// <summary>The last format in the list. It is a constant, because a public one repeats it.</summary>
    public const int Newest = 13;

    /// <summary>The last format that changes data. It is a constant for the same reason.</summary>
    public const int NewestOfData = 12;

    /// <summary>
    /// The format of the oldest release whose nodes run beside this one. A network raises its store to it when it starts, so older releases refuse
    /// the store, and features up to this format need no check. It must be a format that changes data.
    /// </summary>
    public const int Oldest = 10;

    public static IReadOnlyList<Format> All { get; } =
    [
        new(3, ChangesData: true, new Release("0.2a", "f8bfa30")),
        new(4, ChangesData: false),
        new(5, ChangesData: false),
        new(6, ChangesData: true),
        new(7, ChangesData: false),
        new(8, ChangesData: false, new Release("0.2b", "df7b3496")),
        new(9, ChangesData: false),
        new(10, ChangesData: true, new Release("0.2c", "6e5884f5")),
        new(11, ChangesData: false),
        new(12, ChangesData: true, new Release("0.3", "6c5fbb7e"), new Release("0.4", "17e933bf")),
        new(13, ChangesData: false),
    ];

    /// <summary>The formats that a store records. Builds that do not know such a format refuse to open the store.</summary>
    public static int[] OfData { get; } = [.. All.Where(format => format.ChangesData).Select(format => format.Number)];

    /// <summary>Each release with the newest format of data that it opens, the oldest first.</summary>
    public static IEnumerable<(string Name, string Commit, int DataFormat)> Releases =>
        from format in All
        from release in format.Releases
        select (release.Name, release.Commit, OfData.Last(number => number <= format.Number));

    /// <param name="ChangesData">False if the format concerns only running nodes, so that earlier builds can still open the store.</param>
    /// <param name="Releases">The releases whose newest format this is.</param>
    public sealed record Format(int Number, bool ChangesData, params Release[] Releases);

    public sealed record Release(string Name, string Commit);
}
