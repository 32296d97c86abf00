using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Agents.Running;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Callers;
using AgentNet.Telemetry;
using AgentNet.Tenants;

namespace AgentNet.Messaging;

/// <summary>Calls the method that handles the type of a message. If the type is a capability of the agent, the message becomes a task.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MessageReceiver(
    AgentCatalog catalog,
    AgentRegistry registry,
    AgentRegions regions,
    TaskClient tasks,
    MessageClient messages,
    SharedState state,
    PayloadStore payloads,
    IRequiredActor<DeadLetters> deadLetters,
    AgentNetOptions options,
    IServiceScopeFactory scopes,
    ILogger<MessageReceiver> logger)
{
    private readonly StartOrder _order = new();

    private long Now => messages.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    private MarkKeeper Marks => field ??= new MarkKeeper(tasks, regions, payloads);

    // The constructor is public, and cannot take these.
    private IServiceProvider Services => field ??= scopes.GetService<TaskHistories>().Provider;

    public Task<AgentReply> ReceiveAsync(AgentMessage message) => ReceiveAsync(message, inConversation: null);

    /// <summary>Handles a message on another thread. Call it in the order in which the messages arrive.</summary>
    internal Task<AgentReply> BeginReceiving(AgentMessage message, UntrustedSources? inConversation) =>
        message.Line != "" && options.Has(Change.SelectionKeepsOrder)
            ? _order.RunAsync(message, noteStart => ReceiveAsync(message, inConversation, noteStart))
            : Task.Run(() => ReceiveAsync(message, inConversation));

    /// <param name="inConversation">The untrusted sources that the receiver has read.</param>
    /// <param name="noteStart">Called when the handler has begun, or the task is submitted.</param>
    internal async Task<AgentReply> ReceiveAsync(AgentMessage message, UntrustedSources? inConversation, Action? noteStart = null)
    {
        using var tenant = Tenant.UseFor(message.Tenant, Work.Of(message, options.Tasks.PassOrigin));
        var mark = UntrustedMark.Current = Marks.Create(message, inConversation);

        // The rules of the sender have judged the message.
        WorkGuard.Current = null;

        // Earlier versions set neither.
        if (message.SentAt == 0) (message.SentAt, message.CorrelationId) = (Now, message.Id);

        var reply = new AgentReply { MessageId = message.Id, AgentId = message.AgentId };
        var agent = catalog.Find(message.AgentId);
        var worker = registry.View.Find(message.AgentId) is { IsWorker: true } known ? known : null;
        var span = Tracing.Start("receive", message.Type, ActivityKind.Consumer, message.TraceParent)?
            .SetTag("agentnet.agent.id", message.AgentId).SetTag("agentnet.node", options.Name);
        try
        {
            if (message.ExpiresAt > 0 && message.ExpiresAt < Now)
                reply.Problem = Refuse(message, "message-expired", "The message arrived after its time to live. Send it again, with a longer one if this repeats.");
            else if (agent?.FindHandler(message.Type) is { } handler)
                reply.Content = await HandleAsync(message, handler, noteStart);
            else if (agent?.Find(message.Type) is not null || worker?.Capabilities.Contains(message.Type) == true)
                (reply.Content, reply.Problem) = await RunAsync(message, noteStart);
            else if ((agent is not null || worker is not null) && StandardHandlers.Definition.FindHandler(message.Type) is { } standard)
                reply.Content = await HandleAsync(message, standard, noteStart);
            else if (!message.IsForAll)
                reply.Problem = Refuse(message, "unknown-message", DescribeUnknown(message));
        }
        catch (Exception error)
        {
            logger.LogWarning(error, "{AgentId} failed to handle message '{Type}'. (user {Person})", message.AgentId, message.Type, Tenant.LoggedPerson);
            reply.Problem = Problem.Of(error);
        }

        reply.Untrusted = mark.All;
        if (message.ReplyTo != "" && (reply.Content is not null || reply.Problem is not null)) Send(reply, message);
        span.End(reply.Problem is null ? "handled" : "failed", reply.Problem);
        return reply;
    }

    /// <summary>Makes one attempt at a durable message, and returns the result of its handler. The coordinator retries it after an exception.</summary>
    internal async Task<Payload> ReceiveDurableAsync(RunAttempt run, CancellationToken cancellationToken)
    {
        var message = DurableMessage.Read(run.Task);
        message.AgentId = run.AgentId;
        if ((catalog.Find(run.AgentId)?.FindHandler(message.Type) ?? StandardHandlers.Definition.FindHandler(message.Type)) is not { } handler)
            return message.IsForAll ? Payload.FromObject(null) : throw new PermanentTaskException("unknown-message", DescribeUnknown(message));

        var store = payloads.Patient;
        var context = new MessageContext(message, new AgentMemory(run.AgentId, regions, store), state, messages, cancellationToken)
        {
            DurableTask = run.Task, Services = Services, Logger = logger,
        };
        await using var scope = scopes.CreateAsyncScope();
        if (run.Task.Caller is not null)
            (await Services.GetRequiredService<CallerContexts>().LoadAsync(run.Task, scope.ServiceProvider, cancellationToken))?.Invoke();

        var result = await handler.InvokeAsync(scope.ServiceProvider, await store.ReadAsync(message.Content, cancellationToken), context, cancellationToken);
        return await store.SaveAsync(run.Task.Id, result, cancellationToken: cancellationToken);
    }

    private static string DescribeUnknown(AgentMessage message) =>
        $"{message.AgentId} handles no message '{message.Type}'. Give it a method [MessageHandler(\"{message.Type}\")].";

    private void Send(AgentReply reply, AgentMessage message)
    {
        var answer = message.ToReply();
        (answer.AgentId, answer.Sender, answer.Content) = (message.ReplyTo, message.AgentId, reply.Content);
        if (reply.Problem is { } problem) (answer.Type, answer.Content) = ($"{message.Type}_failed", Payload.FromObject(new { problem.Code, problem.Message }));
        try
        {
            using var scope = Tenant.Current.UseStoredNames();
            messages.SendAsync(answer);
        }
        catch (AgentNetException refused)
        {
            logger.LogWarning("The reply of {AgentId} to '{Type}' does not reach {ReplyTo}: {Problem}", message.AgentId, message.Type, message.ReplyTo, refused.Message);
        }
    }

    private Problem Refuse(AgentMessage message, string code, string reason)
    {
        var problem = new Problem(code, reason);
        deadLetters.ActorRef.Tell(new DeadLetter { Message = message, Reason = problem });
        return problem;
    }

    private async Task<Payload> HandleAsync(AgentMessage message, CapabilityMethod handler, Action? noteStart)
    {
        var context = new MessageContext(message, new AgentMemory(message.AgentId, regions, payloads), state, messages, CancellationToken.None)
        {
            Services = Services, Logger = logger,
        };
        AgentContext.Ambient = context;
        await context.UntrustedMark.AddAsync(message.Origin?.Untrusted, context.CancellationToken);
        await using var scope = scopes.CreateAsyncScope();
        try
        {
            var handling = handler.InvokeAsync(scope.ServiceProvider, await payloads.ReadAsync(message.Content), context, context.CancellationToken);

            // A synchronous method may still wait for a thread.
            if (!handler.IsSynchronous) noteStart?.Invoke();
            var answer = await handling;
            MessageClient.CheckSize(answer.Length);
            return PayloadStore.ToInline(answer);
        }
        finally
        {
            context.HasEnded = true;
        }
    }

    private async Task<(Payload?, Problem?)> RunAsync(AgentMessage message, Action? noteStart)
    {
        var request = new TaskRequest
        {
            // The copies for several agents are a task each.
            Id = message.IsCopy ? Guid.CreateVersion7().ToString("n") : message.Id,
            Capability = message.Type,
            Agent = message.AgentId,
            Input = message.Content,
            UsesResults = false,
            Deadline = message.ExpiresAt,
            IsOfMessage = true,
            TraceParent = Activity.Current?.Id ?? message.TraceParent,
            Client = message.Client,
            May = message.May,
        };
        if (message.HasPriority) request.Priority = message.Priority;
        AddLabel("sender", Tenant.Current.LeaveAgent(message.Sender));
        AddLabel("reply-to", Tenant.Current.LeaveAgent(message.ReplyTo));
        if (message.CorrelationId != message.Id) AddLabel("correlation-id", message.CorrelationId);

        // The sender's node has checked the names.
        using var scope = Tenant.Current.UseStoredNames();
        var submitted = await tasks.SubmitForAsync(message.Origin, request, CancellationToken.None);
        noteStart?.Invoke();
        var ended = await tasks.WaitAsync(submitted.Id, isOpen: !submitted.Existing, CancellationToken.None);
        return (ended.Result, ended.Problem);

        void AddLabel(string name, string value)
        {
            if (value != "") request.Labels.Add($"{name}={value}");
        }
    }
}
