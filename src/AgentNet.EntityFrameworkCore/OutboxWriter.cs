using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Common.Schemas;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Callers;
using AgentNet.Tasks.Client;
using AgentNet.Tasks.Waits;
using AgentNet.Tenants;
using Google.Protobuf;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace AgentNet.EntityFrameworkCore;

/// <summary>
/// Checks tasks and signals, and adds their entries to a context. It waits for the network only to store the verdict
/// of a rule, so a commit does not depend on it.
/// </summary>
internal sealed class OutboxWriter(TimeProvider clock, AgentCatalog catalog, AgentNetOptions options, PayloadSeal seal, CallerContexts? callers = null)
{
    private static readonly OutboxWriter WithoutNode =
        new(TimeProvider.System, new AgentCatalog(), new AgentNetOptions(), new PayloadSeal(new AgentNetOptions()));

    // A node without a relay has not registered anything, but must check and seal its entries too.
    private static readonly ConditionalWeakTable<AgentCatalog, OutboxWriter> OfNodes = [];

    private static long _lastPosition;

    private readonly ConcurrentDictionary<string, PayloadSchema> _schemas = [];
    private readonly ConcurrentDictionary<Type, bool> _checkedContexts = [];
    private readonly SealKey? _firstKey = options.Seal.ReadKeys().FirstOrDefault();

    /// <summary>Returns the writer of the context's program. A program without a node can write entries too.</summary>
    public static OutboxWriter Of(DbContext db)
    {
        RequireTable(db);
        var services = db.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.ApplicationServiceProvider;
        if (services?.GetService<AgentCatalog>() is not { } node) return WithoutNode;

        var writer = OfNodes.GetValue(node, _ => ActivatorUtilities.CreateInstance<OutboxWriter>(services));
        if (writer._checkedContexts.TryAdd(db.GetType(), true) && !CommitInterceptor.IsIn(db))
        {
            services.GetRequiredService<ILogger<OutboxWriter>>().LogWarning(
                "This node does not send the outbox of {Context}. Unless another program does, its tasks never start: call AddOutbox<{Type}>() in AddAgentNet.",
                db.GetType().Name, db.GetType().Name);
        }

        return writer;
    }

    public static void RequireTable(DbContext db)
    {
        if (db.Model.FindEntityType(typeof(OutboxEntry)) is null)
            throw new InvalidOperationException($"{db.GetType().Name} has no outbox. Call AddAgentNetOutbox() in OnModelCreating, and add a migration.");
    }

    public string AddTask(DbContext db, TaskRequest request)
    {
        var entry = Create(OutboxEntryKind.Task, request.Capability, request.Id);
        request.HasNewId = request.Id == "";
        request.Id = entry.TargetId;
        request.TraceParent = Activity.Current?.Id ?? "";

        // The stored request keeps the ids of the caller, since the relay submits it as the same tenant and person.
        var origin = Tenant.Current.PassOn(Way.Task);
        origin?.ApplyTo(request);
        var entered = TaskClient.Identify(request, origin);
        if (TaskRequestRules.Check(entered) is { } wrong) throw new AgentNetException(Tenant.Current.Leave(wrong)!);
        CheckInput(request);
        WorkGuard.Check([request]);
        callers?.AddTo(entered);
        request.Caller = entered.Caller;
        request.Person = entered.Person;
        entry.Person = entered.Person is "" ? null : entered.Person;
        return Add(db, entry, [.. request.ToByteArray(), .. new AttachedOrigin { Origin = origin }.ToByteArray()]);
    }

    public string AddSignal(DbContext db, string name, string key, object? content, string? id, bool forAll, TimeSpan? keepFor)
    {
        ArgumentNullException.ThrowIfNull(key);
        Tenant.Current.RefusePerson("send signals");
        SignalRules.TopicOf(name, key);
        var entry = Create(OutboxEntryKind.Signal, name, id);
        var json = JsonSerializer.SerializeToUtf8Bytes(content, AgentJson.Options);
        SignalRules.Check(Tenant.Current, Tenant.Current.Enter(entry.TargetId), json, keepFor ?? options.Signals.KeepFor);
        var signal = new OutboxSignal(key, JsonSerializer.Deserialize<JsonElement>(json, AgentJson.Options), forAll, keepFor, Activity.Current?.Id ?? "")
        {
            Origin = Tenant.Current.PassOn(Way.Trigger)?.ToByteArray(),
        };
        return Add(db, entry, signal.ToBytes());
    }

    private void CheckInput(TaskRequest request)
    {
        if (request.Capability.Length > OutboxEntry.MaxNameLength || request.Capability.Contains('\0'))
            throw new AgentNetException("invalid-request", "The name of the capability is not valid. `agentnet agents` lists the capabilities.");
        if (request.Input.Inline.Length > PayloadStore.MaxSize)
            throw new AgentNetException("payload-too-large", $"The input has more than {PayloadStore.MaxSize} bytes. Pass a reference to the data instead.");

        // Only the network knows the schemas of other programs and versions.
        if (request.VersionRange != "") return;

        var references = request is { HasUsesResults: true, UsesResults: false } ? [] : InputReference.FindAll(request.Input);
        var violations = catalog.Agents.SelectMany(agent => agent.Descriptor.Capabilities).Where(offered => offered.Name == request.Capability)
            .Select(offered => _schemas.GetOrAdd(offered.InputSchema, text => new PayloadSchema(text)).FindViolation(request.Input.Inline.Memory, references))
            .ToList();
        if (violations.Count > 0 && !violations.Contains(null))
            throw new AgentNetException("schema-violation", $"The input of '{request.Capability}' does not fit its schema: {violations[0]}");
    }

    private OutboxEntry Create(OutboxEntryKind kind, string name, string? targetId)
    {
        var id = NewTaskId.Create();
        return new OutboxEntry
        {
            Id = id,
            Kind = kind,
            Name = name,
            TargetId = string.IsNullOrEmpty(targetId) ? id : targetId,
            Tenant = Tenant.Current.Name is "" ? null : Tenant.Current.Name,
            Person = CurrentPerson.Id,
            ActsAsPerson = Tenant.Current.IsRestricted,
            CreatedAt = clock.GetUtcNow(),
            Position = Interlocked.Increment(ref _lastPosition),
        };
    }

    private string Add(DbContext db, OutboxEntry entry, byte[] content)
    {
        // Until the node has opened its store, it does not know which of its keys is the current one.
        entry.Content = seal.TrySeal(entry.Id, content) ?? _firstKey?.Seal(entry.Id, content) ?? content;
        entry.Sequence = $"{db.ContextId.InstanceId:n}-{db.ContextId.Lease}";
        db.Add(entry);
        CommitInterceptor.Watch(db);
        return entry.TargetId;
    }
}
