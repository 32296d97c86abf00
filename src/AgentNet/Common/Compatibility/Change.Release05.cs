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
}
