using AgentNet.AI.Exchanges;
using AgentNet.Common;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Protocols.Chats;
using Microsoft.Extensions.Logging;

namespace AgentNet;

/// <summary>Serves an agent to the users of an application.</summary>
public static class ChatHosting
{
    /// <summary>
    /// Maps a chat with an agent: AG-UI at PREFIX/ag-ui, the AI SDK's stream at PREFIX/ai-sdk, OpenAI's chat completions at PREFIX/openai/v1,
    /// the threads of the signed-in user at PREFIX/threads, and the web component PREFIX/component/agent-chat.js. It does not need <c>MapAgentNet</c>.
    /// </summary>
    /// <param name="app">The application.</param>
    /// <param name="prefix">A path such as /chat.</param>
    /// <param name="agent">The name of the agent, which may run in another program of the cluster.</param>
    /// <param name="configure">Sets limits, and what users see.</param>
    /// <returns>The routes, for conventions such as <c>RequireAuthorization</c>.</returns>
    /// <example><code>
    /// app.MapAgentChat("/chat", "support").RequireAuthorization();
    /// </code></example>
    public static IEndpointConventionBuilder MapAgentChat(
        this IEndpointRouteBuilder app, string prefix, string agent, Action<AgentChatOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentException.ThrowIfNullOrWhiteSpace(agent);
        if (AgentId.IsConversation(agent)) throw new ArgumentException($"'{agent}' is a thread. Name the agent, such as support.", nameof(agent));
        if (app.ServiceProvider.GetService<MappedRoutes>() is null) throw new InvalidOperationException("Call builder.AddAgentNet() before MapAgentChat.");

        var options = new AgentChatOptions();
        configure?.Invoke(options);
        options.Validate();
        if (!options.ShowToolCalls) app.ServiceProvider.GetRequiredService<MappedRoutes>().AgentsWithHiddenCalls.Add(agent);

        var group = app.MapForPeople(prefix, options.AllowGuests).AuditOnlyRefusals();
        var routes = new ChatRoutes(group, agent, options);
        routes.MapThreads();
        routes.MapVotes();
        routes.MapNotes();
        routes.MapAgUi();
        routes.MapAiSdk();
        routes.MapOpenAI();
        app.MapComponent(prefix);

        var lifetime = app.ServiceProvider.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStarted.Register(() => _ = CheckAgentAsync(app.ServiceProvider, agent, lifetime.ApplicationStopping));
        return group;
    }

    // The agent may belong to a program that starts later, so an unknown name does not stop the application.
    private static async Task CheckAgentAsync(IServiceProvider services, string agent, CancellationToken stopping)
    {
        var registry = services.GetRequiredService<AgentRegistry>();
        try
        {
            await services.GetRequiredService<IHost>().WaitUntilReadyAsync(stopping);
            ChatTarget.Of(agent, await services.GetRequiredService<AgentLookup>().FindAsync(agent, stopping));
        }
        catch (AgentNetException wrong) when (!stopping.IsCancellationRequested)
        {
            var reason = wrong.Code != "unknown-agent" ? wrong.Message
                : $"There is no agent '{agent}'{NearestName.Suggest(agent, [.. registry.View.Agents.Select(known => known.Name).Distinct()])}";
            services.GetRequiredService<ILogger<AgentChatOptions>>().LogWarning("MapAgentChat cannot serve its chat yet. {Reason}", reason);
        }
        catch (OperationCanceledException)
        {
            // The application has stopped before it was ready.
        }
    }
}
