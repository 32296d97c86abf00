using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Messaging.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Waits;
using AgentNet.Tenants;

namespace AgentNet.Signals;

/// <summary>Sends signals to waiting tasks, and lists and deletes those that are kept. Refused requests throw an <see cref="AgentNetException"/>.</summary>
public sealed class SignalClient(SignalStore store, Triggers triggers, IRequiredActor<Coordinator> coordinator, TaskClient tasks, AgentNetOptions options, TimeProvider clock)
{
    /// <summary>The maximum size of the content of a signal, in bytes.</summary>
    public const int MaxSize = SignalRules.MaxSize;

    // Nodes count independently of each other, so each uses only a part of the room before it counts again.
    private const int NodesThatSend = 10;

    private static readonly TimeSpan RefusalDelay = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<string, int> _room = [];

    /// <summary>Raised after a signal was stored through this node.</summary>
    internal event Action? Sent;

    internal TimeProvider Clock => clock;

    /// <summary>Sends a signal to the task that has waited for it the longest, or to all. If there is none, the signal is kept for tasks that wait for it later.</summary>
    /// <param name="name">What has happened, such as "payment".</param>
    /// <param name="key">What it concerns, such as the id of an order. It can be any text.</param>
    /// <param name="id">Sending the same id and content again has no effect. A signal without an id gets one.</param>
    /// <param name="forAll">Whether all tasks get the signal that wait for it, or begin to while it is kept.</param>
    /// <param name="keepFor">From a minute to a year; by default AgentNet:Signals:KeepFor.</param>
    /// <example><code>
    /// app.MapPost("/orders/{order}/paid", (string order, AgentNet.Signals.SignalClient signals) =>
    ///     signals.SendAsync("paid", key: order, "receipt-17")).RequireAuthorization();
    /// </code></example>
    public Task<SentSignal> SendAsync(
        string name, string key, object? content = null, string? id = null, bool forAll = false, TimeSpan? keepFor = null,
        CancellationToken cancellationToken = default) =>
        SendForAsync(Tenant.Current.PassOn(Way.Trigger), name, key, content, id, forAll, keepFor, cancellationToken);

    /// <summary>Sends a signal that an agent may have begun earlier.</summary>
    /// <param name="origin">What the tasks of its triggers get, or null.</param>
    internal Task<SentSignal> SendForAsync(
        WorkOrigin? origin, string name, string key, object? content, string? id, bool forAll, TimeSpan? keepFor, CancellationToken cancellationToken) =>
        StoreAsync(origin, name, key, content, id, forAll, keepFor, comparesContent: true, cancellationToken);

    /// <summary>Sends a signal unless one with this id was sent. Its content may differ: services such as Stripe update an event when they repeat it.</summary>
    internal Task<SentSignal> SendOnceAsync(string name, string key, object? content, string id) =>
        StoreAsync(origin: null, name, key, content, id, forAll: false, keepFor: null, comparesContent: false, CancellationToken.None);

    /// <summary>Returns what happened to the signal with this id, or null if there is none.</summary>
    internal async Task<SentSignal?> FindSentAsync(string name, string id) =>
        await store.FindSentAsync(Tenant.Current.Enter(id), CancellationToken.None) is { } stored ? Describe(stored, name, existing: true) : null;

    /// <summary>Returns signals that are kept, in the order of their ids.</summary>
    /// <param name="afterId">The id of the last signal that the caller has.</param>
    public async Task<IReadOnlyList<KeptSignal>> ListAsync(string afterId = "", int limit = 100, CancellationToken cancellationToken = default)
    {
        var tenant = Tenant.Current;
        tenant.RefusePerson("list signals");
        var rows = await store.ListAsync(tenant.Name, tenant.Enter(afterId), limit, clock.GetUtcNow(), cancellationToken);
        return rows.ConvertAll(row => new KeptSignal(
            tenant.Leave(row.Id), TenantId.RemoveFromId(tenant.Name, row.Topic), row.ForAll > 0, TimeOf(row.SentAt), TimeOf(row.KeptUntil)));
    }

    /// <summary>Returns the tasks that sleep until they get a signal, in the order of their submission.</summary>
    /// <param name="afterNumber">The number of the last task that the caller has.</param>
    public async Task<IReadOnlyList<WaitingTask>> ListWaitingAsync(long afterNumber = 0, int limit = 100, CancellationToken cancellationToken = default)
    {
        var tenant = Tenant.Current;
        tenant.RefusePerson("list signals");
        var waits = (await store.ListWaitsAsync(tenant.Name, afterNumber, limit, cancellationToken))
            .GroupBy(wait => (wait.TaskNumber, wait.TaskId), wait => TenantId.RemoveFromId(tenant.Name, wait.Topic)).ToList();
        var found = (await tasks.FindAsync(new FindTasks { Ids = { waits.Select(wait => wait.Key.TaskId) }, Limit = waits.Count }, cancellationToken)).ToDictionary(task => task.Number);
        return waits.ConvertAll(wait =>
        {
            var task = found.GetValueOrDefault(wait.Key.TaskNumber);
            return new WaitingTask(wait.Key.TaskNumber, tenant.Leave(wait.Key.TaskId), task?.Request.Capability ?? "", [.. wait], task is { RetryAt: > 0 } ? SignalRules.EndOfWait(TimeOf(task.RetryAt), clock.GetUtcNow()) : null);
        });
    }

    /// <summary>Deletes a signal that is kept.</summary>
    public async Task DeleteAsync(string id, CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("delete signals");
        if (!await store.DeleteAsync(Tenant.Current.Enter(id), cancellationToken))
            throw new AgentNetException("unknown-signal", $"No signal '{id}' is kept. A task may have taken it. `agentnet signals` lists the others.");
    }

    /// <summary>Returns the signal that a task would get now, or null if there is none.</summary>
    internal Task<OfferedSignal?> PeekAsync(string topic, string taskId, DateTimeOffset since, CancellationToken cancellationToken) =>
        store.FindAsync(Tenant.Current.Enter(topic), taskId, since, cancellationToken);

    /// <summary>Takes a signal that <see cref="PeekAsync"/> has found. Returns null if another task or attempt was faster, or the task has ended.</summary>
    internal async Task<JsonElement?> TryTakeAsync(OfferedSignal offer, string topic, string taskId, string step, CancellationToken cancellationToken) =>
        await MayTakeAsync(taskId, cancellationToken) ? await TryHandOverAsync(offer, topic, taskId, step, cancellationToken) : null;

    /// <summary>Returns the signal that a task gets in one of its waits, or JSON's null after the time of the wait. Returns null as long as neither is known.</summary>
    /// <param name="topics">The signals that it waits for, of which it gets one.</param>
    /// <param name="step">The name of the wait. All attempts of the task get the same result under it.</param>
    internal async Task<JsonElement?> TakeAsync(IReadOnlyList<string> topics, string taskId, string step, DateTimeOffset since, DateTimeOffset until, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await store.FindOutcomeAsync(taskId, step, cancellationToken) is { } known) return JsonElement.Parse(known);
            if (await FindFirstAsync(topics, taskId, since, cancellationToken) is var (offer, topic))
            {
                if (!await MayTakeAsync(taskId, cancellationToken)) return null;
                if (await TryHandOverAsync(offer, topic, taskId, step, cancellationToken) is { } taken) return taken;
                continue;
            }

            return clock.GetUtcNow() < until ? null : JsonElement.Parse(await store.GiveUpAsync(taskId, step, cancellationToken));
        }
    }

    /// <summary>Asks whether a task is still open. Its attempt learns of the end only with its next lease, and would take the signal of its retry.</summary>
    private async Task<bool> MayTakeAsync(string taskId, CancellationToken cancellationToken)
    {
        var found = await tasks.AskAsync<TasksFound>(new FindTasks { Ids = { taskId }, Limit = 1 }, cancellationToken);
        if (found.Tasks is [{ EndedAt: 0 }]) return true;

        // The attempt would ask again at once, until its cancellation arrives.
        await Task.Delay(RefusalDelay, TimeProvider.System, cancellationToken);
        return false;
    }

    private async Task<JsonElement?> TryHandOverAsync(OfferedSignal offer, string topic, string taskId, string step, CancellationToken cancellationToken)
    {
        if (await store.FindContentAsync(offer, cancellationToken) is not { } content) return null;

        var signal = new Signal(Tenant.Current.Leave(offer.Id), topic, offer.SentAt, JsonElement.Parse(content));
        var taken = JsonSerializer.SerializeToUtf8Bytes(signal, AgentJson.Options);
        return await store.TryTakeAsync(offer, taskId, step, taken, cancellationToken) ? JsonElement.Parse(taken) : null;
    }

    private async Task<SentSignal> StoreAsync(
        WorkOrigin? origin, string name, string key, object? content, string? id, bool forAll, TimeSpan? keepFor, bool comparesContent,
        CancellationToken cancellationToken)
    {
        Tenant.Current.RefusePerson("send signals");

        // The coordinator of the other instance would not learn of the signal.
        NodeWait.Of(coordinator.ActorRef).ThrowIfWaiting();
        id = Tenant.Current.Enter(string.IsNullOrEmpty(id) ? Guid.CreateVersion7().ToString("n") : id);

        // The origin decides whether the tasks of triggers belong to a person.
        using var scope = Tenant.Current.WithoutPerson();
        var (tenant, topic, now) = (Tenant.Current, SignalRules.TopicOf(name, key), clock.GetUtcNow());
        var json = JsonSerializer.SerializeToUtf8Bytes(content, AgentJson.Options);
        SignalRules.Check(tenant, id, json, keepFor ?? options.Signals.KeepFor);
        var signal = new SignalRow
        {
            Id = id,
            Tenant = tenant.Name,
            Topic = tenant.Enter(topic),
            Fingerprint = TaskIds.Hash([.. JsonSerializer.SerializeToUtf8Bytes(new { topic, forAll }), .. json]),
            ForAll = forAll ? 1 : 0,
            SentAt = now.ToUnixTimeMilliseconds(),
            KeptUntil = (now + (keepFor ?? options.Signals.KeepFor)).ToUnixTimeMilliseconds(),
            Sender = origin is null ? "" : SignalStore.SenderOf(origin.Tenant, origin.Person),
        };

        // First, since a signal that cannot start its tasks is refused. A stored signal has started its tasks, which may have expired since.
        var requests = await triggers.CreateTasksAsync(
            tenant.Leave(id), name, key, json, capability => tasks.FindInputSchemaAsync(capability, cancellationToken));
        if (requests.Count == 0) await CheckRoomAsync(tenant, now, cancellationToken);
        else if (await store.FindSentAsync(id, cancellationToken, isAnswer: false) is null)
            await StartTasksAsync(origin, requests, topic, comparesContent, cancellationToken);

        var (stored, isNew) = await store.AddAsync(signal, json, cancellationToken);
        if (comparesContent && stored.Fingerprint != signal.Fingerprint)
            throw new AgentNetException("duplicate-id", $"The signal '{tenant.Leave(id)}' was sent before, with another name, key or content. Choose another id.");

        // A signal that no sleeping task gets may be for one that is awake.
        var isForAwake = stored.Wakes == 0 || forAll;
        if (isForAwake || stored.Wakes > 0) coordinator.ActorRef.Tell(new SignalSent { Topic = isForAwake ? stored.Topic : "", WakesNone = stored.Wakes == 0 });
        Sent?.Invoke();
        return Describe(stored, name, existing: !isNew);
    }

    private SentSignal Describe(SignalRow stored, string name, bool existing)
    {
        var id = Tenant.Current.Leave(stored.Id);
        var wakes = stored.TakenBy == "" ? (int)stored.Wakes : 1;
        var started = triggers.TaskIdsOf(id, name);
        return new SentSignal(id, wakes, stored.ForAll > 0 || wakes == 0 ? TimeOf(stored.KeptUntil) : null, existing, started.Count == 0 ? null : started);
    }

    /// <summary>Returns the first of these signals that there is.</summary>
    private async Task<(OfferedSignal Offer, string Topic)?> FindFirstAsync(
        IReadOnlyList<string> topics, string taskId, DateTimeOffset since, CancellationToken cancellationToken)
    {
        // A worker finds a signal under the key that it has named.
        foreach (var topic in topics)
            if (await PeekAsync(SignalRules.ToStorable(topic), taskId, since, cancellationToken) is { } offer) return (offer, topic);

        return null;
    }

    /// <summary>Submits the tasks that a signal starts, all or none.</summary>
    private async Task StartTasksAsync(WorkOrigin? origin, List<TaskRequest> requests, string topic, bool comparesContent, CancellationToken cancellationToken)
    {
        try
        {
            await tasks.SubmitOnceAsync(origin, requests, cancellationToken);
        }
        catch (AgentNetException known) when (known.Code == "duplicate-id" && !comparesContent)
        {
            // An earlier delivery has started them, and was interrupted before its signal was stored.
        }
        catch (AgentNetException refused) when (refused.Code is not ("coordinator-unavailable" or "coordinator-timeout"))
        {
            throw new AgentNetException(refused.Code, $"The signal '{topic}' was not sent, since its task cannot start: {refused.Message}", refused);
        }
    }

    private async Task CheckRoomAsync(Tenant tenant, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (_room.AddOrUpdate(tenant.Name, -1, (_, left) => left - 1) >= 0) return;

        // Often no task ever takes a signal that has a trigger. If those counted, a busy trigger would make the node refuse all signals.
        var room = options.Signals.MaxKept - await store.CountAsync(tenant.Name, triggers.Signals.Select(name => tenant.Enter($"{name}/")), now, cancellationToken);
        if (room <= 0) throw new AgentNetException("signals-full", $"{options.Signals.MaxKept} signals are kept already, and no task waits for them. Delete some, or raise AgentNet:Signals:MaxKept.");
        _room[tenant.Name] = room / NodesThatSend;
    }

    private static DateTimeOffset TimeOf(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
}
