namespace AgentNet.Common.Compatibility;

/// <summary>What the defaults of 0.4 change. This list is released.</summary>
internal sealed partial class Change
{
    public static readonly Change SharePerPerson = new("0.4", "deploy/overload.md#one-user-cannot-take-everything")
    {
        When = "one user submits much work",
        Before = "the user can take all open tasks and slots",
        After = "the user gets a tenth of them",
        Setting = new("AgentNet:Tasks:SharePerPerson", "0.1", "1"),
        Risk = "one user can take all slots",
    };

    public static readonly Change AllowWithoutKeys = new("0.4", "security.md#an-api-without-keys")
    {
        When = "the API has no keys, outside of Development",
        Before = "all programs on its machine have full access, and the log warns",
        After = "the API is closed",
        Setting = new("Gateway:AllowWithoutKeys", "false", Before: null),
        Risk = "an API without keys is open to its machine",
    };

    public static readonly Change ContainersAreSandboxes = new("0.4", "agents/hosted-workers.md#run-untrusted-code-in-a-sandbox")
    {
        When = "a hosted container has no setting `Sandbox`",
        Before = "it is no sandbox, and the log warns",
        After = "it has no root, no network, and only the protocol of workers",
        Risk = "hosted containers have no sandbox",
    };

    public static readonly Change WorkersHaveStartTimeout = new("0.4", "agents/hosted-workers.md#a-program-that-ends-or-hangs")
    {
        When = "a hosted worker without a `StartTimeout` never asks for a task",
        Before = "the node keeps waiting",
        After = "its program is started again after 5 minutes",
    };

    public static readonly Change AllAgentsEndLoops = new("0.4", "reference/semantics/llm-agents.md#loops")
    {
        When = "a local member, an agent that is a tool, or an agent that your code runs repeats one call",
        Before = "the agent goes on",
        After = "the work fails with `agent-loops`, as that of an added agent does",
        StaysWithTask = true,
    };

    public static readonly Change HandoffLoopsEndSooner = new("0.4", "reference/semantics/llm-agents.md#loops")
    {
        When = "members hand off in a circle, and make no new call",
        Before = "the task fails with `agent-loops` after 100 rounds",
        After = "it fails after 16 rounds",
        StaysWithTask = true,
    };

    public static readonly Change UnsupportedWiringFails = new("0.4", "ai/teams.md#ask-a-model-in-your-own-code")
    {
        When = "an agent that your code runs needs an approval, an undo or a budget where it cannot have one",
        Before = "the log warns",
        After = "the work fails with `unsupported-wiring`",
        StaysWithTask = true,
    };

    public static readonly Change UnrecordedCallsNeverRepeat = new("0.4", "ai/teams.md#ask-a-model-in-your-own-code")
    {
        When = "a method without a `TaskContext` is retried after its agent has run a tool",
        Before = "tools run again, with the warning `not-durable`",
        After = "the next call fails the work with `unsupported-wiring`",
        Risk = "a retry without a TaskContext repeats tool calls",
    };

    public static readonly Change KeyedAgentsShareUndos = new("0.4", "durable/sagas.md#undo-the-tool-calls-of-an-llm")
    {
        When = "a task fails after a keyed agent that its method runs, or an agent in its `Tools`, has completed",
        Before = "that agent's calls stay done",
        After = "they are undone, unless its run began under earlier defaults",
        StaysWithTask = true,
    };

    public static readonly Change MembersGiveFiles = new("0.4", "ai/conversations.md#files-from-tools")
    {
        When = "a tool of a team's local member returns one file",
        Before = "the member's model gets the file",
        After = "the user gets the file, as from a single agent or a keyed member",
        StaysWithTask = true,
    };

    public static readonly Change TypedAnswersAreStrict = new("0.4", "durable/questions.md#ask-for-a-record")
    {
        When = "a typed answer leaves out a property that cannot be null and has no initial value",
        Before = "the property is `false`, 0 or null",
        After = "the answer is rejected with `invalid-answer`",
        StaysWithTask = true,
    };

    public static readonly Change OnlyModelsRegenerate = new("0.4", "ai/chat.md#try-again-regenerate-and-edit")
    {
        When = "a chat's page regenerates the answer of a class or workflow",
        Before = "that answer is replayed",
        After = "it is rejected with `not-last-message`",
    };

    public static readonly Change UploadsHaveQuota = new("0.4", "deploy/caps.md#uploads")
    {
        When = "a user uploads over 100 MB in a day, and no quota covers them",
        Before = "the files are stored",
        After = "the message is rejected with `rate-limited`",
        Risk = "uploads have no limit",
    };

    public static readonly Change ForgettingDeletesSignals = new("0.4", "reference/semantics/forgetting.md#signals")
    {
        When = "a user is forgotten",
        Before = "their signals stay until they expire",
        After = "their signals are deleted",
    };

    public static readonly Change UnmatchedRuleStopsStart = new("0.4", "secure/call-rules.md#a-rule-that-matches-no-tool")
    {
        When = "a call rule names a tool that the program does not have",
        Before = "the log warns",
        After = "the start fails with `rule-unmatched`",
    };

    public static readonly Change SwallowedFailuresFail = new("0.4", "ai/teams.md#ask-a-model-in-your-own-code")
    {
        When = "a method returns although a member of its team has failed",
        Before = "the log warns with `failure-swallowed`",
        After = "the task is retried or fails",
        StaysWithTask = true,
    };

    public static readonly Change ChangedInnerTeamsHold = new("0.4", "ai/updates.md#limits")
    {
        When = "an update changes a team inside a function or method, and it would repeat or skip a call",
        Before = "the log warns",
        After = "the task is held",
        StaysWithTask = true,
    };

    public static readonly Change RetypedParametersHold = new("0.4", "ai/updates.md#what-each-change-does")
    {
        When = "an update changes the type of a parameter, and an approved call no longer fits",
        Before = "the call fails, and the model is told why",
        After = "the task is held",
        StaysWithTask = true,
    };

    public static readonly Change GatewaysGetCacheMarks = new("0.4", "ai/costs.md#prompt-caching")
    {
        When = "an agent asks Claude through OpenRouter, or another gateway with chat completions",
        Before = "nothing is cached",
        After = "its requests get cache marks",
    };

    public static readonly Change OwnApprovalIsRefused = new("0.4", "reference/semantics/questions.md#four-eyes")
    {
        When = "a client approves for a role under the name of the user who asks",
        Before = "the approval counts",
        After = "the approval is rejected with `not-allowed`",
    };

    public static readonly Change HoconKeepsHyphens = new("0.4", "reference/configuration.md#how-values-are-read")
    {
        When = "a HOCON file has a name with a hyphen, such as the hosted worker `my-worker`",
        Before = "the name is `myworker`",
        After = "the name is `my-worker`",
    };

    public static readonly Change PausedAgentsAreOffline = new("0.4", "agents/agents.md")
    {
        When = "an agent is paused",
        Before = "its `availability` stays `healthy` or `unknown`",
        After = "its `availability` is `offline`, and its `status` still `inactive`",
    };

    public static readonly Change OAuthNamesResource = new("0.4", "secure/oauth.md#the-provider")
    {
        When = "an MCP server has an OAuth provider and a `ClientId` in the settings, but no `Resource`",
        Before = "tokens are requested without a resource",
        After = "its `Url` is the resource, unless you set `Resource=none`",
    };

    public static readonly Change MissingScopeHasCode = new("0.4", "secure/oauth.md")
    {
        When = "a user withholds a scope that a tool needs",
        Before = "the call fails with `tool-failed`",
        After = "the call fails with `scope-missing`",
    };

    public static readonly Change RulesJudgeAllWork = new("0.4", "secure/call-rules.md#what-rules-see")
    {
        When = "an agent reaches a capability by a message, `TaskClient`, a schedule or a workflow stage",
        Before = "no rule sees the work",
        After = "the call rules judge the work",
        StaysWithTask = true,
        Risk = "messages and workflows pass call rules unseen",
    };

    public static readonly Change StepNumbersHaveNoGaps = new("0.4", "reference/semantics/dashboard.md#steps")
    {
        When = "a history has values between its steps, such as a `NewGuid`",
        Before = "the numbers of steps have gaps",
        After = "they have none, also for `agentnet retry --from`",
    };

    public static readonly Change DevNodesFollowProgram = new("0.4", "start/cluster.md#the-defaults-of-agentnet-dev")
    {
        When = "`agentnet dev` or `agentnet run` joins the program, and names no defaults",
        Before = "its node keeps its own defaults",
        After = "its node takes the program's defaults",
    };
}
