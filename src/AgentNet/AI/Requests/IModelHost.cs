using AgentNet.AI.Metering;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>What an agent that was added with AddAgent gets beyond stored steps: a conversation, approvals, and requests that fit its model.</summary>
internal interface IModelHost
{
    ICallObserver Calls { get; }

    /// <summary>The services of the attempt.</summary>
    IServiceProvider Services { get; }

    /// <summary>Whether the agent or its members keep notes about the person.</summary>
    bool HasNotes { get; }

    /// <summary>Returns null for an agent that only the program's own code holds.</summary>
    Member? FindMember(AIAgent agent);

    /// <summary>Whether an agent that runs in this task has this name, or names it as a former one.</summary>
    bool HasLocalMember(string name);

    /// <summary>Whether such an agent has a tool of this name.</summary>
    bool HasLocalTool(string name);

    RequestSender CreateSender(StoredRequest request);

    /// <summary>Whether no provider or layer of the hosted agent gets a finished answer of its model before the transcript does.</summary>
    bool PassesAnswerOn(bool isLast);

    /// <summary>Returns the options of a member with the tools and instructions for the notes about the person.</summary>
    ChatOptions? AddNotes(ChatOptions? options, FunctionInvokingChatClient loop);
}

/// <summary>An agent inside a hosted agent.</summary>
/// <param name="Name">Unique in its team, and the same in each process.</param>
/// <param name="HasApprovalRules">Whether a layer around it decides which calls need a person.</param>
/// <param name="FailsInSilence">Whether its exceptions go straight to a workflow, which turns them into events.</param>
internal sealed record Member(string Name, bool HasApprovalRules, bool FailsInSilence)
{
    public string[] FormerNames { get; init; } = [];

    /// <summary>Whether it is the hosted agent itself, which is no team.</summary>
    public bool IsAlone { get; init; }
}
