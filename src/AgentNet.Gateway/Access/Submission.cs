using System.Security.Claims;
using AgentNet.Common;
using AgentNet.People;
using AgentNet.Workflows;

namespace AgentNet.Gateway.Access;

/// <summary>Checks what a client submits and sends.</summary>
internal static class Submission
{
    /// <summary>Notes on a task which client submits it. Refuses a capability that the client may not use, and limits the sub-tasks in the same way.</summary>
    public static TaskRequest SubmittedBy(this TaskRequest task, ClaimsPrincipal? client)
    {
        if (client.HasLimitedCapabilities())
            foreach (var capability in CapabilitiesOf(task).Where(capability => capability != Question.Capability)) client.RequireCapability(capability);

        PersonIdentity.Of(client)?.Limit(task);
        (task.Client, task.May) = (client?.Identity?.Name ?? "", LimitOf(client));
        return task;
    }

    /// <summary>Refuses a person whose token was made for another agent.</summary>
    public static void RequireAgent(this ClaimsPrincipal client, string agent) => PersonIdentity.Of(client)?.RequireAgent(agent);

    /// <summary>Notes the same on a message, which becomes a task if it names a capability. All other messages go to a method of their agent.</summary>
    public static AgentMessage SentBy(this AgentMessage message, HttpContext http)
    {
        var registry = http.RequestServices.GetRequiredService<AgentRegistry>();
        if (registry.View.Offering(message.Type).Any()) http.User.RequireCapability(message.Type);

        (message.Client, message.May) = (http.User.Identity?.Name ?? "", LimitOf(http.User));
        return message;
    }

    /// <summary>Returns the capabilities that a client may use, or null for all.</summary>
    public static CapabilityList? LimitOf(ClaimsPrincipal? client) => !client.HasLimitedCapabilities() ? null
        : new CapabilityList { Names = { client!.FindAll(ClientClaims.CapabilityType).Select(claim => claim.Value).Append(Question.Capability) } };

    /// <summary>A workflow uses the capabilities of its stages.</summary>
    private static IEnumerable<string> CapabilitiesOf(TaskRequest task) => task.Capability == WorkflowAgent.Capability
        ? WorkflowFile.Parse($"{GatewayJson.Read<RunWorkflow>(task.Input?.Inline.Memory ?? "null"u8.ToArray()).Workflow?.ToJsonString(AgentJson.Options)}", "workflow").Capabilities
        : [task.Capability];
}
