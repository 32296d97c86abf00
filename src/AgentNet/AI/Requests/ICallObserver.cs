using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>Follows the function calls of a hosted agent and its members, also in a replay. Members call it from any thread.</summary>
internal interface ICallObserver
{
    /// <summary>Reports that an answer of a model is complete. That of a member is stored then.</summary>
    void Answered(ModelRun run, string messageId, ChatResponse answer);

    /// <summary>Waits until the agent's stream has passed on a whole message of a member. It gives up soon, since a middleware may hide the message.</summary>
    Task WaitForMessageAsync(string messageId);

    Task BeginCallAsync(ModelCall call);

    Task BeginApprovalAsync(ModelCall call);

    /// <summary>Reports that the call was approved.</summary>
    Task EndApprovalAsync(ModelCall call);

    Task AddResultAsync(ModelCall call, object? result, HostedFileContent? file);
}
