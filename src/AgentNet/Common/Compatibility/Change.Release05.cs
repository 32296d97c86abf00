namespace AgentNet.Common.Compatibility;

/// <summary>What the defaults of 0.5 change.</summary>
internal sealed partial class Change
{
    public static readonly Change RequestsActAsUser = new("0.5", "secure/people.md#the-signed-in-user")
    {
        When = "code uses the node during a signed-in request, outside of `CurrentPerson.Use`",
        Before = "it has all rights of the application, and the log warns when it submits a task",
        After = "it acts as the signed-in user, unless it is inside `CurrentPerson.Suppress()`",
        Risk = "a request that loses its user gets the application's rights",
    };

    public static readonly Change CallerTravels = new("0.5", "secure/caller.md")
    {
        When = "a tool reads `IHttpContextAccessor`, Blazor's authentication state or the culture",
        Before = "it finds no user, and the culture of the process",
        After = "it finds the user and the culture of the request",
    };

    public static readonly Change KeyedAgentsActLocal = new("0.5", "reference/semantics/callers.md#keyed-agents")
    {
        When = "code outside of a task runs a keyed agent that has a model",
        Before = "it gets only text, waits through approvals, and its token ends only the wait",
        After = "it gets calls, approval requests and continuation tokens, and its token stops the run",
    };

    public static readonly Change TasksImportSessions = new("0.5", "reference/semantics/callers.md#keyed-agents")
    {
        When = "a task gives a keyed agent the stored session of a local agent",
        Before = "the agent remembers nothing, and the log warns",
        After = "the session becomes a thread",
        StaysWithTask = true,
    };

    public static readonly Change HiddenAgentStopsStart = new("0.5", "reference/semantics/callers.md#registrations")
    {
        When = "the program registers its own keyed `AIAgent` under the name of an added agent",
        Before = "runs of that service are no tasks, and the log warns",
        After = "the start fails with `agent-hidden`",
    };

    public static readonly Change AddresseeIsAlwaysAsked = new("0.5", "reference/semantics/callers.md#approvals")
    {
        When = "the code of a task answers the framework's approval request for a function with `ApprovedBy`",
        Before = "the function runs",
        After = "its addressee is asked too",
        StaysWithTask = true,
    };

    public static readonly Change SickNodesStepAside = new("0.5", "deploy/sick-nodes.md")
    {
        When = "one node lacks the store, memory, threads or processor time",
        Before = "it keeps its work and the coordinator",
        After = "other nodes take both, and a node that delays the cluster exits with code 75",
        Setting = new("AgentNet:Health:StepAside"),
        Risk = "one sick node stops all others",
    };

    public static readonly Change ReadinessIsOwn = new("0.5", "deploy/sick-nodes.md#readiness")
    {
        When = "no coordinator has accepted tasks for 30 s",
        Before = "all nodes turn unready",
        After = "nodes that were ready stay so, and report `Degraded`",
    };

    public static readonly Change NodesDrainInOrder = new("0.5", "deploy/sick-nodes.md#a-planned-stop")
    {
        When = "a node stops",
        Before = "it cuts the streams of answers, and its threads get new turns until it has left",
        After = "new work goes to other nodes at once, and answers finish with their streams",
    };

    public static readonly Change AnswersHaveTimeToFinish = new("0.5", "deploy/sick-nodes.md#a-planned-stop")
    {
        When = "a node stops while tasks run",
        Before = "they have 20 s",
        After = "they have 40 s, so the platform must wait 65 s for the node",
        Setting = new("AgentNet:TimeToFinish", "00:00:40", "00:00:20"),
    };

    public static readonly Change LastDeployedVersionWins = new("0.5", "deploy/sick-nodes.md#a-planned-stop")
    {
        When = "a node stops during a rollback",
        Before = "its agents move to the highest version",
        After = "they move to the version that was deployed last",
    };

    public static readonly Change SuspectsAreConfined = new("0.5", "deploy/sick-nodes.md#a-task-that-ends-its-process")
    {
        When = "the processes of a task have crashed twice",
        Before = "it runs on any node, and such threads continue one at a time",
        After = "such tasks run together on the youngest node, and the last node is spared",
    };

    public static readonly Change RulesAreAskedAgain = new("0.5", "durable/approvals.md#what-was-approved-runs-exactly-so")
    {
        When = "a call has got its last approval",
        Before = "it runs",
        After = "the present rules judge it again, and may refuse it or ask further",
        StaysWithTask = true,
        Risk = "an approved call runs although a rule would now refuse it",
    };

    public static readonly Change AllDemandsAreAsked = new("0.5", "reference/semantics/call-rules.md#when-several-approvers-are-asked")
    {
        When = "a rule asks for an approval, and so does another rule or `ApprovedBy`",
        Before = "a role stands in for the user and a key for both, and each role is asked once",
        After = "each addressee is asked, and a rule with four eyes needs another person than `ApprovedBy`",
    };

    public static readonly Change RemovedParametersHold = new("0.5", "ai/updates.md#what-each-change-does")
    {
        When = "an update removes a parameter whose value an approver has seen",
        Before = "the call runs without it",
        After = "the task is held",
        Risk = "an approved call can run without one of its values",
    };

    public static readonly Change DecisionsOutliveThreads = new("0.5", "ai/inbox.md#past-decisions")
    {
        When = "a user deletes a thread that had approvals",
        Before = "their decisions lose question, arguments and reason",
        After = "they keep these until the user is forgotten, or tasks expire",
    };

    public static readonly Change AnswersHaveLimit = new("0.5", "reference/semantics/questions.md#approvals-of-tool-calls")
    {
        When = "an answer to a question has over 1 MiB",
        Before = "it is rejected only if it edits a call",
        After = "it is rejected with `payload-too-large`",
    };

    public static readonly Change KeysAreNarrow = new("0.5", "security.md#narrow-keys")
    {
        When = "a client has a list `May`, or lacks the role `full`",
        Before = "it reads all results, questions and dead letters, and answers for every role. The log warns",
        After = "`May` limits these too, and it answers only for the roles in `AnswersFor`",
        Risk = "a narrow key can approve for any role",
    };

    public static readonly Change EmptyTenantIsRefused = new("0.5", "secure/tenants.md")
    {
        When = "code calls `Tenant.Use` with an empty name",
        Before = "it sees all tenants, and the log warns",
        After = "the call fails with `invalid-id`. `Tenant.UseAll()` sees all tenants",
        Risk = "a missing claim opens all tenants",
    };

    public static readonly Change StartChecksAgents = new("0.5", "ai/updates.md#a-build-that-cannot-work")
    {
        When = "a node starts with agents of Agent Framework",
        Before = "the log has an error if the framework's version is not supported",
        After = "that stops the start. Each factory is called once, and the log warns if it throws",
    };

    public static readonly Change OwnActorsStayApart = new("0.5", "deploy/akka.md#actors-in-the-nodes-system")
    {
        When = "the program calls `ConfigureAkka`, or has settings for the journal `sql`",
        Before = "its actors get the node's timers, log level and sharding settings, and agents use its default journal",
        After = "its actors keep the defaults of Akka.NET, and agents use the journal `agentnet`. A setting that the node relies on cannot be changed",
    };

    public static readonly Change SelectionKeepsOrder = new("0.5", "deploy/akka.md#order")
    {
        When = "an actor sends several messages to one agent by `ActorSelection`",
        Before = "they start in any order",
        After = "each starts after the one before, so synchronous handlers run one at a time",
    };

    public static readonly Change MethodsGetProviderLayer = new("0.5", "ai/costs.md#prompt-caching")
    {
        When = "a method calls a model, or runs an agent that was not added",
        Before = "nothing asks for caching unless `PromptCaching` is set. Its own client for an unknown server may end a stream without a reason",
        After = "its requests are cached like those of added agents, and such a stream fails like a broken connection",
    };

    public static readonly Change CacheReadsAreFree = new("0.5", "ai/outages.md")
    {
        When = "Claude has a `TokensPerMinute`",
        Before = "all tokens count",
        After = "tokens from the cache do not count, as in Anthropic's own limit",
    };

    public static readonly Change PoolsFollowCluster = new("0.5", "reference/semantics/agents.md#pools-follow-the-cluster")
    {
        When = "nodes join",
        Before = "a pool keeps its 4 agents, which may share a node while others have none",
        After = "each pool is spread over the nodes, and one without a stated size gets an agent for each node",
    };

    public static readonly Change ConnectionsFollowCluster = new("0.5", "deploy/database.md#connections-and-pgbouncer")
    {
        When = "the connection string sets no `Maximum Pool Size`",
        Before = "each node opens up to 21 connections, so five busy nodes exceed PostgreSQL's default",
        After = "the nodes divide the connections that PostgreSQL allows",
    };
}
