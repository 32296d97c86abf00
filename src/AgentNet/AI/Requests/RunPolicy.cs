using AgentNet.AI.Requests.Tools;
using AgentNet.Common.Compatibility;

namespace AgentNet.AI.Requests;

/// <summary>
/// All that differs between the places in which an agent can run. A run gets its policy at its start. What is not listed here holds everywhere: stored
/// steps, call rules, the list `only`, budgets, caps, undos and the recall of replaced calls.
/// </summary>
internal sealed record RunPolicy
{
    /// <summary>A method, step, executor or function of the program sends the request or runs the agent.</summary>
    public static RunPolicy Code { get; } = new() { StoresFailures = true };

    /// <summary>A context provider or middleware of an added agent asks a model.</summary>
    public static RunPolicy Provider { get; } = new() { MayChangePrompt = true };

    /// <summary>An agent runs inside a function of an added agent.</summary>
    public static RunPolicy Tool { get; } = new() { IsHosted = true };

    /// <summary>A member of an added team runs.</summary>
    public static RunPolicy Member { get; } = Tool with { WritesTranscript = true };

    /// <summary>The added agent itself runs.</summary>
    public static RunPolicy Own { get; } = Member with { AnswersTask = true, LeadsCalls = true };

    /// <summary>Whether the node fits its requests to the model, explains their failures, and asks people for its approvals.</summary>
    public bool IsHosted { get; private init; }

    /// <summary>Whether it takes part in the conversation: the transcript has its messages, calls and files, and it gets the notes about the person.</summary>
    public bool WritesTranscript { get; private init; }

    /// <summary>Whether its answer is the result of the task, which must be complete, fit the task's schema, and is always streamed.</summary>
    public bool AnswersTask { get; private init; }

    /// <summary>
    /// Whether the node runs its functions on its own terms: with the services of the task, without a limit on failures in a row, and with results in
    /// the form in which the conversation stores them.
    /// </summary>
    public bool LeadsCalls { get; private init; }

    /// <summary>Whether a failed request is a failed step, so that code which has caught the failure gets it again in a replay.</summary>
    public bool StoresFailures { get; private init; }

    /// <summary>Whether a replay may ask something else without a warning, since the conversation goes on while the task sleeps.</summary>
    public bool MayChangePrompt { get; private init; }

    /// <summary>
    /// Whether the application has called its own agent, and expects what the framework alone returns: plain approval requests, files,
    /// and answers that are empty, filtered or cut off.
    /// </summary>
    public bool IsOwnCall { get; init; }

    /// <summary>Whether the <see cref="LoopGuard"/> applies.</summary>
    public bool EndsLoops(AgentNetOptions options) => LeadsCalls || options.Has(Change.AllAgentsEndLoops);

    /// <summary>Whether the single file that a function returns goes to the person, and not to the model.</summary>
    public bool GivesFiles(AgentNetOptions options) => AnswersTask || (WritesTranscript && !IsOwnCall && options.Has(Change.MembersGiveFiles));

    /// <summary>Returns the policy of any run but that of the added agent itself.</summary>
    public static RunPolicy Of(bool isInAddedAgent, bool hasAgent, bool isInFunction) => (isInAddedAgent, hasAgent, isInFunction) switch
    {
        (true, true, false) => Member,
        (true, true, true) => Tool,
        (true, false, false) => Provider,
        _ => Code,
    };
}
