using AgentNet.Messages;
using AgentNet.State;
using AgentNet.Storage;

namespace AgentNet.Schedules;

/// <summary>Gives scheduled tasks the rights of the client that created the schedule, and refuses them when the client is blocked or deleted.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScheduleRights(SharedState state, IEnumerable<IClientRights> clients)
{
    /// <summary>The key of shared state with the names of all blocked clients.</summary>
    public const string BlockedClients = SystemNames.BlockedClientsKey;

    internal async Task ApplyAsync(TaskRequest task, string subject, CancellationToken cancellationToken)
    {
        if (task.Client == "") return;

        var blocked = (await state.FindAsync(BlockedClients, cancellationToken: cancellationToken))?.Names ?? [];
        if (blocked.Any(name => name == task.Client || name == subject))
            throw new AgentNetException("client-blocked", $"The client '{task.Client}' has created this schedule, and is blocked.");

        foreach (var rights in clients) rights.Apply(task, subject);
    }
}
