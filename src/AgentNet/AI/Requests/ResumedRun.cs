using System.Collections.Concurrent;
using AgentNet.AI.Requests.Tools;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>
/// A run that an earlier version of an added agent has begun. Another agent gets its stored answers, and so finishes its
/// begun calls with the steps, approvals and undos that they have. It begins no call, and sends no request.
/// </summary>
/// <param name="member">The name that the run had in questions and timelines.</param>
internal sealed class ResumedRun(string prefix, string member)
{
    public const string NotBegun = "Error: nothing was done, since the agent was updated before this call began.";

    private static readonly AsyncLocal<ResumedRun?> Running = new();

    private ModelRun? _run;

    public static ResumedRun? Current
    {
        get => Running.Value;
        set => Running.Value = value;
    }

    public string Prefix => prefix;

    public string Member => member;

    /// <summary>
    /// Set if its only call comes from a keyed member that no longer exists, and so begins anew here: the approvals that
    /// it has got there, by their addressees.
    /// </summary>
    public IReadOnlyDictionary<string, Queue<Answer>>? Approvals { get; init; }

    /// <summary>What those approvals were about.</summary>
    public ApprovalRecord? Approval { get; init; }

    public ConcurrentQueue<(ModelCall Call, object? Result)> Results { get; } = [];

    /// <summary>Returns the same run each time, since an agent runs again after an approval of the framework.</summary>
    public ModelRun Bind(TaskModels models, AgentRunContext agent, FunctionInvokingChatClient loop) => _run ??= new ModelRun(models, prefix)
    {
        Agent = agent,
        Member = new Member(member, models.Host!.FindMember(agent.Agent)?.HasApprovalRules == true, FailsInSilence: false),
        Loop = loop,
        Policy = Approvals is null ? RunPolicy.Member : RunPolicy.Tool,
        Resumed = this,
    };

    /// <summary>Ends the run after its last stored answer. Providers then store nothing of it.</summary>
    public sealed class EndException() : OperationCanceledException("The agent was updated, and another run continues this one.");
}
