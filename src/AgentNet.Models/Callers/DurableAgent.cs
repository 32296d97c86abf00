using AgentNet.AI.Runs;
using AgentNet.Models.Teams;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Callers;

/// <summary>Takes the place of an application's agent among the services. Its sessions are those of that agent.</summary>
internal sealed class DurableAgent(AIAgent agent, CallHome home) : DelegatingAIAgent(agent), IDisposable, IAsyncDisposable
{
    /// <summary>The application's agent, with the layer that stores its steps.</summary>
    public AIAgent Own
    {
        get
        {
            TeamMembers.Of(InnerAgent);
            return InnerAgent;
        }
    }

    public void Dispose()
    {
        if (home.IsOwned) (InnerAgent as IDisposable)?.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        if (home.IsOwned && InnerAgent is IAsyncDisposable disposable) await disposable.DisposeAsync();
        else Dispose();
    }

    protected override async ValueTask<AgentSession> CreateSessionCoreAsync(CancellationToken cancellationToken = default)
    {
        var session = await base.CreateSessionCoreAsync(cancellationToken);
        if (!CallHome.IsInTask) SessionNote.Claim(session, Tenant.OfRequest);
        return session;
    }

    protected override Task<AgentResponse> RunCoreAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session = null, AgentRunOptions? options = null, CancellationToken cancellationToken = default) =>
        CallHome.IsInTask
            ? Own.RunAsync(messages, session, options, cancellationToken)
            : home.CreateRun(home.Describe(InnerAgent, messages, session, options, isStreamed: false)).GetAsync(cancellationToken);

    protected override IAsyncEnumerable<AgentResponseUpdate> RunCoreStreamingAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session = null, AgentRunOptions? options = null, CancellationToken cancellationToken = default) =>
        CallHome.IsInTask
            ? Own.RunStreamingAsync(messages, session, options, cancellationToken)
            : home.CreateRun(home.Describe(InnerAgent, messages, session, options, isStreamed: true)).StreamAsync(cancellationToken);
}
