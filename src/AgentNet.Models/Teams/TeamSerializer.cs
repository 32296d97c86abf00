using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.Models.Workflows;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Teams;

/// <summary>
/// Reads and writes the session of a team in the framework's format, with one serializer for all turns. The framework
/// builds a new one each time, and writes every checkpoint of the turn. If its members have changed, it does the work itself.
/// </summary>
internal sealed class TeamSerializer
{
    private readonly Type _host = FindType("WorkflowHostAgent");
    private readonly Type _state = FindType("WorkflowSession+SessionState");
    private readonly object _marshaller = Activator.CreateInstance(FindType("Checkpointing.JsonMarshaller"), [null])!;
    private readonly MethodInfo _write = FindMarshal(typeof(object), typeof(Type));
    private readonly MethodInfo _read = FindMarshal(typeof(Type), typeof(JsonElement));
    private readonly FieldInfo _store = FindField("Checkpointing.InMemoryCheckpointManager", "Store");
    private readonly (FieldInfo OfSession, FieldInfo OfState) _id = Pair("SessionId", "SessionId");
    private readonly (FieldInfo OfSession, FieldInfo OfState) _last = Pair("LastCheckpoint", "LastCheckpoint");
    private readonly (FieldInfo OfSession, FieldInfo OfState) _manager = Pair("_inMemoryCheckpointManager", "CheckpointManager");
    private readonly (FieldInfo OfSession, FieldInfo OfState) _bag = Pair("StateBag", "StateBag");
    private readonly (FieldInfo OfSession, FieldInfo OfState) _pending = Pair("_pendingRequests", "PendingRequests");

    private TeamSerializer()
    {
        if (_state.GetFields(FrameworkMembers.AnyInstance).Length != Parts.Length) throw new MissingMemberException();
    }

    /// <summary>Null with a version of the framework whose session has other members.</summary>
    public static TeamSerializer? Shared { get; } = TryCreate();

    private (FieldInfo OfSession, FieldInfo OfState)[] Parts => [_id, _last, _manager, _bag, _pending];

    /// <summary>Returns null for any agent but a team without layers, since a layer may write its session in another way.</summary>
    public static TeamSerializer? Of(AIAgent agent) => agent.GetType() == Shared?._host ? Shared : null;

    public JsonElement Write(AgentSession session)
    {
        var current = _last.OfSession.GetValue(session);
        foreach (var checkpoints in StoreOf(_manager.OfSession.GetValue(session))?.Values ?? Array.Empty<object>()) Prune(checkpoints, current);

        var state = RuntimeHelpers.GetUninitializedObject(_state);
        foreach (var part in Parts) part.OfState.SetValue(state, part.OfSession.GetValue(session));
        return _write.Call<JsonElement>(_marshaller, state, _state);
    }

    public async ValueTask<AgentSession> ReadAsync(AIAgent team, JsonElement stored, CancellationToken cancellationToken)
    {
        var state = _read.Call<object>(_marshaller, _state, stored);
        var session = await team.CreateSessionAsync(cancellationToken);
        if (StoreOf(_manager.OfState.GetValue(state)) is not { } read || StoreOf(_manager.OfSession.GetValue(session)) is not { } own)
            return await team.DeserializeSessionAsync(stored, cancellationToken: cancellationToken);

        // The session has given its manager to its environment already.
        foreach (DictionaryEntry entry in read) own[entry.Key] = entry.Value;
        foreach (var part in Parts.Where(part => part != _manager))
            if (part.OfState.GetValue(state) is { } value) part.OfSession.SetValue(session, value);
        return session;
    }

    private static TeamSerializer? TryCreate()
    {
        try
        {
            return new TeamSerializer();
        }
        catch (Exception changed) when (changed is MissingMemberException or TypeLoadException)
        {
            return null;
        }
    }

    /// <summary>Keeps the same checkpoints as <see cref="TeamSession.Pack"/>.</summary>
    private static void Prune(object checkpoints, object? current)
    {
        var parts = checkpoints.GetType().GetFields(FrameworkMembers.AnyInstance).Select(field => field.GetValue(checkpoints)).ToList();
        if (parts is not [List<CheckpointInfo> index, IDictionary cache]) return;

        foreach (var unused in index.SkipLast(1).Where(checkpoint => !checkpoint.Equals(current)).ToList())
        {
            index.Remove(unused);
            cache.Remove(unused);
        }
    }

    private static Type FindType(string name) => typeof(Workflow).Assembly.GetType($"{typeof(Workflow).Namespace}.{name}", throwOnError: true)!;

    private static MethodInfo FindMarshal(params Type[] parameters) =>
        FindType("Checkpointing.JsonMarshaller").GetMethod("Marshal", parameters) ?? throw new MissingMethodException();

    private static FieldInfo FindField(string type, string name) =>
        FrameworkMembers.FieldsOf(FindType(type)).FirstOrDefault(field => field.Name == name || field.Name == $"<{name}>k__BackingField")
        ?? throw new MissingFieldException(type, name);

    private static (FieldInfo, FieldInfo) Pair(string ofSession, string ofState) =>
        (FindField("WorkflowSession", ofSession), FindField("WorkflowSession+SessionState", ofState));

    private IDictionary? StoreOf(object? manager) => manager is null ? null : _store.GetValue(manager) as IDictionary;
}
