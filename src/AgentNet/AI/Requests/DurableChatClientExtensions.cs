using AgentNet.AI.Requests;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Makes chat clients durable that are neither among the services nor part of an added agent.</summary>
public static class DurableChatClientExtensions
{
    /// <summary>
    /// Returns a client whose answers and function calls are stored as steps of the running task, and count towards its budget. Outside of a task, it
    /// only passes requests on. See docs/ai/teams.md.
    /// </summary>
    public static IChatClient AsDurable(this IChatClient client)
    {
        ArgumentNullException.ThrowIfNull(client);
        return DurableChatClient.Over(client, entry: null, ownsClient: true);
    }
}
