using AgentNet.Gateway.Access;
using AgentNet.Schedules;

namespace AgentNet.Gateway.Api.Schedules;

/// <summary>Reads the rights of clients from the settings of this node.</summary>
internal sealed class ClientRights(GatewayOptions options, AgentNetOptions node) : IClientRights
{
    public void Apply(TaskRequest task, string subject)
    {
        // Other programs of the network may have no clients. The rights of people with tokens stay as they were.
        if (!options.HasSignIn || subject != "" || node.HostedWorkers.ContainsKey(task.Client)) return;

        if (!options.Clients.TryGetValue(task.Client, out var client))
            throw new AgentNetException("not-allowed", $"The client '{task.Client}', which has created this schedule, no longer exists. Create the schedule again as another client.");

        var user = new KnownClient(task.Client, client).ToPrincipal();
        if (!user.May(Permission.Use)) throw new AgentNetException(AccessHandler.Refuse(user, Permission.Use));
        task.SubmittedBy(user);
    }
}
