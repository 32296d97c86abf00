namespace AgentNet.Storage;

/// <summary>
/// The first store format of each feature that earlier builds would lose or misread. A feature can be used as soon as all nodes know its format,
/// see <see cref="StoreFormat.Require"/>.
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
    public const int Schedules = 7;      // earlier versions would not run them
    public const int ManySubmissions = 8;   // in one message
    public const int ManyAttempts = 8;      // and their results, in one message
    public const int AwayWorkers = 8;    // earlier coordinators would give their tasks to others
    internal const int Bidding = 9;      // calls for bids, and the state of groups
    internal const int Costs = 9;        // reservations of tasks without a budget
    internal const int DashboardKeys = 9;  // under an owner that no task can have
    internal const int DataBesideResults = 9;   // {"$from":"ada@example.com"} in an input that also refers to a result
    internal const int DurableMessages = 9;   // earlier coordinators would neither deliver them nor keep their order
    internal const int Exchanges = 9;    // inputs that consist of messages
    public const int History = 9;        // tasks that are held, retried, start over, or sleep until a person answers
    public const int People = 9;         // earlier versions would neither pass the person on to sub-tasks, nor store it for searches
    internal const int PoolRequests = 9; // earlier coordinators would not answer them
    internal const int ProcessLocks = 9; // by which other nodes see that a process has ended
    internal const int Relays = 9;       // nodes that send others the events which they wait for
    internal const int Versions = 9;     // attempts that run on another node than their agent, and rollouts
    internal const int Regions = 10;     // earlier versions would run a bound task anywhere, so they must not open the store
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
}

/// <summary>The list of formats. A test compares the constants in this file with it, and CONTRIBUTING.md tells how to add one.</summary>
internal static class Formats
{
    /// <summary>The last format in the list. It is a constant, because a public one repeats it.</summary>
    public const int Newest = 12;

    /// <summary>The last format that changes data. It is a constant for the same reason.</summary>
    public const int NewestOfData = 12;

    public static IReadOnlyList<Format> All { get; } =
    [
        new(3, ChangesData: true, new Release("0.2a", "f8bfa30", ReadsSealed: false)),
        new(4, ChangesData: false),
        new(5, ChangesData: false),
        new(6, ChangesData: true),
        new(7, ChangesData: false),
        new(8, ChangesData: false, new Release("0.2b", "df7b3496")),
        new(9, ChangesData: false),
        new(10, ChangesData: true, new Release("0.2c", "6e5884f5")),
        new(11, ChangesData: false),
        new(12, ChangesData: true, new Release("0.3", "6c5fbb7e")),
    ];

    /// <summary>The formats that a store records. Builds that do not know such a format refuse to open the store.</summary>
    public static int[] OfData { get; } = [.. All.Where(format => format.ChangesData).Select(format => format.Number)];

    /// <summary>Each release with the newest format of data that it opens, the oldest first.</summary>
    public static IEnumerable<(string Name, string Commit, int DataFormat, bool ReadsSealed)> Releases =>
        from format in All
        from release in format.Releases
        select (release.Name, release.Commit, OfData.Last(number => number <= format.Number), release.ReadsSealed);

    /// <param name="ChangesData">False if the format concerns only running nodes, so that earlier builds can still open the store.</param>
    /// <param name="Releases">The releases whose newest format this is.</param>
    public sealed record Format(int Number, bool ChangesData, params Release[] Releases);

    public sealed record Release(string Name, string Commit, bool ReadsSealed = true);
}
