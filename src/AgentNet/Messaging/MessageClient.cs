using System.ComponentModel;
using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Schemas;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Messaging;

/// <summary>Sends messages to agents, from any program. A message arrives at most once, unless it is durable.</summary>
public sealed partial class MessageClient(
    [OfNode] ActorSystem system, AgentRegistry registry, AgentCatalog catalog, AgentRegions regions, PayloadStore payloads, IRequiredActor<DeadLetters> deadLetters,
    TimeProvider clock)
{
    // Larger messages would delay the heartbeats, which use the same connection.
    private const int MaxSize = 1 << 20;

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    // Replies that come later than this after their asker stopped waiting are not recorded.
    private static readonly TimeSpan TimeToBeLate = TimeSpan.FromMinutes(1);

    public MessageClient(
        [OfNode] ActorSystem system, AgentRegistry registry, AgentCatalog catalog, AgentRegions regions, PayloadStore payloads, IRequiredActor<DeadLetters> deadLetters)
        : this(system, registry, catalog, regions, payloads, deadLetters, TimeProvider.System)
    {
    }

    internal MessageClient(
        [OfNode] ActorSystem system, AgentRegistry registry, AgentCatalog catalog, AgentRegions regions, PayloadStore payloads, IRequiredActor<DeadLetters> deadLetters,
        TimeProvider clock, DurableSender durable)
        : this(system, registry, catalog, regions, payloads, deadLetters, clock) => Durable = durable;

    internal TimeProvider Clock => clock;

    /// <summary>Sends a message to "greeter-1", any "greeter", or "greeter@alice". It is not handled after its time to live.</summary>
    public Task SendAsync(string agent, string type, object? content = null, TimeSpan? timeToLive = null, string sender = "") =>
        SendAsync(NewMessage(agent, type, content, timeToLive, sender));

    /// <summary>Sends a message that may also have a priority, a correlation id, a kind, and an agent that gets the reply.</summary>
    public Task SendAsync(AgentMessage message)
    {
        var region = RegionFor(message, MessageKind.Command);
        if (WorkGuard.Current is not null) return SendIfAllowedAsync();

        region.Tell(message);
        return Task.CompletedTask;

        async Task SendIfAllowedAsync()
        {
            await WorkGuard.CheckAsync(TasksOf(message, [message.AgentId]), CancellationToken.None);
            region.Tell(message);
        }
    }

    /// <summary>Sends a message and waits for the reply. An exception of the agent is thrown here as an <see cref="AgentNetException"/>.</summary>
    public async Task<TReply?> RequestAsync<TReply>(
        string agent, string type, object? content = null, TimeSpan? timeout = null, string sender = "", CancellationToken cancellationToken = default)
    {
        var reply = await RequestAsync(NewMessage(agent, type, content, timeout, sender), cancellationToken);
        return reply.Problem is null
            ? TolerantJson.Default.Read<TReply>(reply.Content.Inline.Span)
            : throw new AgentNetException(reply.Problem);
    }

    /// <summary>The earlier name of <see cref="RequestAsync{TReply}"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<TReply?> AskAsync<TReply>(
        string agent, string type, object? content = null, TimeSpan? timeout = null, string sender = "", CancellationToken cancellationToken = default) =>
        RequestAsync<TReply>(agent, type, content, timeout, sender, cancellationToken);

    /// <summary>The earlier name of <see cref="RequestAsync(AgentMessage, CancellationToken)"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<AgentReply> AskAsync(AgentMessage message, CancellationToken cancellationToken = default) => RequestAsync(message, cancellationToken);

    /// <summary>Sends a message and waits for the reply until the message expires, which is after 30 s by default.</summary>
    public async Task<AgentReply> RequestAsync(AgentMessage message, CancellationToken cancellationToken = default)
    {
        if (message.ExpiresAt == 0) message.ExpiresAt = ExpiryAfter(DefaultTimeout);
        var region = RegionFor(message, MessageKind.Query);
        await WorkGuard.CheckAsync(TasksOf(message, [message.AgentId]), cancellationToken);
        var left = DateTimeOffset.FromUnixTimeMilliseconds(message.ExpiresAt) - clock.GetUtcNow();
        var timeout = left > TimeSpan.Zero ? left : TimeSpan.Zero;
        var asked = region.Ask<AgentReply>(message, timeout + TimeToBeLate, CancellationToken.None);
        try
        {
            var reply = await WaitObserver.Report(asked).WaitAsync(timeout, clock, cancellationToken);
            await UntrustedMark.AddToCurrentAsync(reply.Untrusted, cancellationToken);
            if (reply.Problem is null)
            {
                // An agent that ignores a message for all answers without content.
                var content = reply.Content ?? Payload.FromObject(null);
                reply.Content = PayloadStore.ToInline(await payloads.ReadAsync(content, cancellationToken), content.ContentType);
            }

            return Tenant.Current.Leave(reply);
        }
        catch (Exception gaveUp) when (gaveUp is TimeoutException or OperationCanceledException)
        {
            if (message.ReplyTo == "") _ = RecordLateReplyAsync(asked, message.ToReply());
            if (gaveUp is OperationCanceledException) throw;
            throw new AgentNetException("no-answer", IsForHandler(message)
                ? $"{message.AgentId} has not answered in time. It may have done what it was asked."
                : $"{message.AgentId} has not answered in time. If its task {Tenant.Current.LeaveId(message.Id)} has begun, that goes on.");
        }
    }

    /// <summary>Sends a message to all agents with a tag, or to all agents, except the sender. Returns their number. Without a tag, agents that do not handle the message ignore it.</summary>
    public Task<int> BroadcastAsync(string type, object? content = null, string tag = "", TimeSpan? timeToLive = null, string sender = "") =>
        BeginBroadcastAsync(NewMessage("", type, content, timeToLive, sender), tag);

    public int Broadcast(AgentMessage message, string tag) => BeginBroadcastAsync(message, tag).GetAwaiter().GetResult();

    /// <summary>Sends a message of the network itself, which passes no rules.</summary>
    internal void SendCopies(AgentMessage message, IEnumerable<string> agents)
    {
        Complete(message, MessageKind.Broadcast);
        Deliver(message, agents);
    }

    /// <summary>The dead letters that running nodes remember, the newest first. <see cref="DeadLetterClient"/> has those of all nodes.</summary>
    public async Task<DeadLettersFound> GetDeadLettersAsync(CancellationToken cancellationToken = default)
    {
        var found = await Task.WhenAll(Cluster.Get(system).State.Members.Select(async member =>
            await system.ActorOn(member, DeadLetters.Name).AskOrNullAsync<DeadLettersFound>(new GetDeadLetters(), NodeTimeout, cancellationToken)
            ?? new DeadLettersFound { SilentNodes = { NodeId.NameOf(member) } }));
        return new DeadLettersFound
        {
            Letters = { found.SelectMany(node => node.Letters).OrderByDescending(letter => letter.At) },
            SilentNodes = { found.SelectMany(node => node.SilentNodes).Order(StringComparer.Ordinal) },
        };
    }

    /// <summary>Returns the definition of a pool, agent or conversation, if it belongs to this program.</summary>
    internal AgentDefinition? FindOwn(string agent) => catalog.Agents.FirstOrDefault(own => own.Name == agent) ?? catalog.Find(agent);

    /// <summary>Whether a message does not become a task.</summary>
    internal bool IsForHandler(AgentMessage message) => Choose(message.AgentId) is not null
        && (FindOwn(message.AgentId)?.FindHandler(message.Type) is not null
            || !DurableSender.Resolve(message.Type, message.AgentId, registry, catalog).IsCapability);

    /// <summary>Records a dead letter for something that could not become a message, and returns the exception for its sender.</summary>
    internal AgentNetException RefuseUnsent(string agent, string type, Problem reason)
    {
        var message = NewMessage(agent, type, content: null, timeToLive: null, sender: "");
        Complete(message, MessageKind.Command);
        deadLetters.ActorRef.Tell(new DeadLetter { Message = message, Reason = reason });
        return new AgentNetException(reason);
    }

    internal AgentMessage NewMessage(string agent, string type, object? content, TimeSpan? timeToLive, string sender) => new()
    {
        AgentId = agent,
        Type = type,
        Content = Payload.FromObject(content),
        Sender = sender,
        ExpiresAt = timeToLive is { } time ? ExpiryAfter(time) : 0,
    };

    private long ExpiryAfter(TimeSpan time) => clock.GetUtcNow().Add(time).ToUnixTimeMilliseconds();

    internal static void CheckSize(int size)
    {
        if (size > MaxSize)
            throw new AgentNetException("payload-too-large", $"The message has {size} bytes, and the limit is {MaxSize}. Send a reference to the data instead.");
    }

    /// <summary>Adds what the network says about a message, and checks what its sender says.</summary>
    private void Complete(AgentMessage message, MessageKind kind)
    {
        NodeWait.Of(system).ThrowIfWaiting();
        Tenant.Current.Enter(message);
        if (message.HasPriority && message.Priority is < 0 or > 10)
            throw new AgentNetException("invalid-request", $"The priority is {message.Priority}. Use 0 to 10; larger comes first.");
        if (message.ReplyTo != "" && Choose(message.ReplyTo) is null)
            throw new AgentNetException("unknown-agent", $"There is no agent '{message.ReplyTo}' that could get the reply{SuggestAgent(message.ReplyTo)}");

        if (message.Id == "") message.Id = Guid.CreateVersion7().ToString("n");
        if (message.CorrelationId == "") message.CorrelationId = message.Id;
        if (message.TraceParent == "") message.TraceParent = Activity.Current?.Id ?? "";
        if (!message.HasKind) message.Kind = kind;
        message.SentAt = clock.GetUtcNow().ToUnixTimeMilliseconds();
        CheckSize(message.CalculateSize());
    }

    /// <summary>Throws at once if the message is invalid. Without rules, the result is complete.</summary>
    private Task<int> BeginBroadcastAsync(AgentMessage message, string tag)
    {
        var agents = FindReceivers(tag, except: message.Sender);
        message.IsForAll = tag == "";
        Complete(message, MessageKind.Broadcast);
        return SendIfAllowedAsync();

        async Task<int> SendIfAllowedAsync()
        {
            await WorkGuard.CheckAsync(TasksOf(message, agents), CancellationToken.None);
            Deliver(message, agents);
            return agents.Count;
        }
    }

    /// <summary>Each agent gets its own copy, so that an agent that moves neither misses the message nor gets it twice.</summary>
    private void Deliver(AgentMessage message, IEnumerable<string> agents)
    {
        foreach (var agent in agents)
        {
            var copy = message.Clone();
            (copy.AgentId, copy.IsCopy) = (agent, true);
            regions.RegionOf(agent).Tell(copy);
        }
    }

    /// <summary>Describes the tasks that the receivers will submit for a message, if any rules would judge them.</summary>
    private TaskRequest[] TasksOf(AgentMessage message, IEnumerable<string> receivers)
    {
        if (WorkGuard.Current is null) return [];

        var tasks = new List<TaskRequest>();
        foreach (var receiver in receivers)
        {
            if (DurableSender.Resolve(message.Type, receiver, registry, catalog).IsCapability)
                tasks.Add(new TaskRequest { Capability = message.Type, Input = message.Content });
        }

        return [.. tasks];
    }

    private async Task RecordLateReplyAsync(Task<AgentReply> asked, AgentMessage late)
    {
        try
        {
            var reply = await asked;

            // The node of the agent has logged or recorded why it failed.
            if (reply.Problem is not null) return;

            (late.Sender, late.Content) = (reply.AgentId, reply.Content);
            deadLetters.ActorRef.Tell(new DeadLetter { Message = late, Reason = new Problem("late-reply", $"{reply.AgentId} has replied after its asker stopped waiting.") });
        }
        catch (AskTimeoutException)
        {
            // There is no reply to record.
        }
    }

    private List<string> FindReceivers(string tag, string except)
    {
        var own = catalog.Agents.Where(agent => tag == "" || agent.Identity.Tags.Contains(tag)).SelectMany(IdsOf);
        return [.. registry.View.Agents.Where(agent => tag == "" || agent.Tags.Contains(tag)).Select(agent => agent.Id).Union(own).Where(id => id != except)];
    }

    private string SuggestAgent(string name) => NearestName.Suggest(name, registry.View.Agents.Select(agent => agent.Name).Distinct().ToList());

    private IActorRef RegionFor(AgentMessage message, MessageKind kind)
    {
        Complete(message, kind);
        if (Choose(message.AgentId) is not { } agent)
        {
            var reason = new Problem("unknown-agent", $"There is no agent '{message.AgentId}'{SuggestAgent(message.AgentId)}");
            deadLetters.ActorRef.Tell(new DeadLetter { Message = message, Reason = reason });
            throw new AgentNetException(reason);
        }

        message.AgentId = agent;
        return regions.RegionOf(agent);
    }

    /// <summary>Returns the agent, or an active agent of the pool if a pool is named; null if there is none. Agents of this program may not be in the registry yet.</summary>
    internal string? Choose(string agent)
    {
        if (AgentId.IsConversation(agent))
            return catalog.Find(agent) is not null || registry.View.FindPool(AgentId.PoolOf(agent)) is not null ? agent : null;
        if (registry.View.Find(agent) is { Status: not AgentStatus.Removed } || (catalog.Find(agent) is { } known && IdsOf(known).Contains(agent))) return agent;

        var pool = registry.View.GetPool(agent).ToList();
        var active = pool.FindAll(one => registry.StatusOf(one) == AgentStatus.Active);
        if (active.Count > 0) pool = active;
        return pool.Count > 0
            ? pool[Random.Shared.Next(pool.Count)].Id
            : catalog.Agents.FirstOrDefault(own => own.Name == agent)?.FirstId;
    }

    /// <summary>The ids of all agents in a pool of this program, including those that are still starting.</summary>
    private IEnumerable<string> IdsOf(AgentDefinition own) =>
        own.IdsUpTo(registry.View.SizeOf(own.Name) is > 0 and var size ? size : own.Identity.Instances);
}
