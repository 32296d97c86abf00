using System.ComponentModel;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.State;

namespace AgentNet;

/// <summary>What an agent can use of the cluster, in tasks and in messages. Messages arrive at most once, unless they are durable.</summary>
public abstract partial class AgentContext
{
    private readonly MessageClient _messages;
    private readonly SharedState _state;

    private protected AgentContext(string agentId, AgentMemory memory, SharedState state, MessageClient messages, CancellationToken cancellationToken) =>
        (AgentId, Memory, _state, _messages, CancellationToken) = (agentId, memory, state, messages, cancellationToken);

    /// <summary>"greeter-1", or "greeter@alice" in a thread.</summary>
    public string AgentId { get; }

    /// <summary>Values that this agent keeps between tasks and messages.</summary>
    public AgentMemory Memory { get; }

    /// <summary>Values that all agents and programs of the cluster share.</summary>
    public SharedState State => field ??= _state.ForAgent(AgentId);

    /// <summary>Cancelled when the task is cancelled, times out, or is given to another agent.</summary>
    public CancellationToken CancellationToken { get; }

    /// <summary>The names of the untrusted sources that this work has read so far, itself or through others. See docs/secure/prompt-injection.md.</summary>
    public IReadOnlyList<string> Untrusted => [.. UntrustedMark.Seen?.Names ?? []];

    internal UntrustedMark UntrustedMark { get; } = UntrustedMark.Current ?? new UntrustedMark();

    /// <summary>Marks this work before it reads text that outsiders can write. Returns once the mark is stored.</summary>
    /// <param name="sources">Names such as "web", which users see in questions. They are not encrypted, so put no content into them.</param>
    /// <exception cref="ArgumentException">A name is empty.</exception>
    public Task MarkUntrustedAsync(params IEnumerable<string> sources) => UntrustedMark.AddAsync(UntrustedSources.Of(sources), CancellationToken);

    /// <summary>Sends a message to "writer-1", any "writer", or "writer@alice".</summary>
    public Task SendAsync(string agent, string type, object? content = null, TimeSpan? timeToLive = null) =>
        SendAsync(_messages.NewMessage(agent, type, content, timeToLive, AgentId));

    /// <summary>Sends a message that may also have a priority, a correlation id, a kind, and an agent that gets the reply.</summary>
    public Task SendAsync(AgentMessage message)
    {
        message.Sender = AgentId;
        using (UseGuard()) return _messages.SendAsync(message);
    }

    /// <summary>Sends a message and waits for the reply, for 30 s by default. Unlike a call, it can be lost, and is sent again in each run.</summary>
    /// <exception cref="AgentNetException">The other agent failed, there is none, or it has not answered in time.</exception>
    public Task<TReply?> RequestAsync<TReply>(string agent, string type, object? content = null, TimeSpan? timeout = null)
    {
        using (UseGuard()) return _messages.RequestAsync<TReply>(agent, type, content, timeout, AgentId, CancellationToken);
    }

    /// <summary>The earlier name of <see cref="RequestAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<TReply?> AskAsync<TReply>(string agent, string type, object? content = null, TimeSpan? timeout = null) =>
        RequestAsync<TReply>(agent, type, content, timeout);

    /// <summary>Sends a message to all other agents, or to those with the tag. Returns the number of receivers.</summary>
    public Task<int> BroadcastAsync(string type, object? content = null, string tag = "", TimeSpan? timeToLive = null)
    {
        using (UseGuard()) return _messages.BroadcastAsync(type, content, tag, timeToLive, AgentId);
    }
}
