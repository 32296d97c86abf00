using AgentNet.Gateway;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Protocols.Chats;
using AgentNet.Gateway.Protocols.Chats.Approvals;

namespace AgentNet;

/// <summary>Serves the questions of agents to the approvers of an application.</summary>
public static class InboxHosting
{
    /// <summary>
    /// Maps an inbox: the questions for the roles of the signed-in user at PREFIX/questions, and the web component PREFIX/component/agent-inbox.js.
    /// It does not need <c>MapAgentNet</c>.
    /// </summary>
    /// <param name="app">The application.</param>
    /// <param name="prefix">A path such as /inbox.</param>
    /// <param name="configure">Sets what approvers see.</param>
    /// <returns>The routes, for conventions such as <c>RequireAuthorization</c>.</returns>
    /// <example><code>
    /// app.MapAgentInbox("/approvals").RequireAuthorization();
    /// </code></example>
    public static IEndpointConventionBuilder MapAgentInbox(this IEndpointRouteBuilder app, string prefix, Action<AgentInboxOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        if (app.ServiceProvider.GetService<GatewayOptions>() is null) throw new InvalidOperationException("Call builder.AddAgentNet() before MapAgentInbox.");

        var options = new AgentInboxOptions();
        configure?.Invoke(options);
        options.Validate();

        var group = app.MapForPeople(prefix);
        new ApproverEndpoints(options).Map(group);
        app.MapComponent(prefix);
        return group;
    }
}
