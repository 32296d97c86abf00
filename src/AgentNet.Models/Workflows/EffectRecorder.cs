using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

/// <summary>
/// The context of an executor while its step runs. It holds effects back until the step is stored, so that those of parallel executors have the same
/// order in a replay. Only events and the words of agents go out at once.
/// </summary>
/// <param name="stateLock">Guards the state of the workflow, which is not thread-safe. The framework reads and writes it synchronously.</param>
internal sealed class EffectRecorder(IWorkflowContext flow, Lock stateLock) : IWorkflowContext
{
    private readonly List<(Effect Effect, object? Value)> _effects = [];
    private readonly Dictionary<(string Key, string? Scope), (object Value, string? Json)> _read = [];
    private int _applied;

    public IReadOnlyDictionary<string, string>? TraceContext => flow.TraceContext;

    public bool ConcurrentRunsEnabled => flow.ConcurrentRunsEnabled;

    /// <summary>Returns the effects for a replay. They have the content that the objects have now, as their receivers will see it.</summary>
    public List<Effect> Export(object? result, Action<string> warn)
    {
        var changed =
            from read in _read
            where FindWrite(read.Key.Key, read.Key.Scope) < 0 && StoredValue.TryWrite(read.Value.Value) != read.Value.Json
            select new Effect(EffectKind.ChangedState, read.Key.Key, read.Key.Scope, StoredValue.Of(read.Value.Value, warn));
        var made =
            from one in _effects
            let isResult = one.Effect.Kind is EffectKind.Message or EffectKind.Output && ReferenceEquals(one.Value, result)
            select isResult ? one.Effect : one.Effect with { Value = StoredValue.Of(one.Value, warn) };
        return [.. changed, .. made];
    }

    /// <summary>Passes the effects that are held back to the workflow.</summary>
    public async ValueTask FlushAsync()
    {
        while (true)
        {
            ValueTask applying;
            lock (stateLock)
            {
                if (_applied == _effects.Count) return;
                var (effect, value) = _effects[_applied++];
                applying = effect.ApplyAsync(flow, value);
            }

            await applying;
        }
    }

    // The proxy reports the invocation itself.
    public ValueTask AddEventAsync(WorkflowEvent workflowEvent, CancellationToken cancellationToken = default) =>
        workflowEvent is ExecutorInvokedEvent or ExecutorCompletedEvent or ExecutorFailedEvent
            ? default
            : AddAsync(new Effect(EffectKind.Event), workflowEvent, flushes: true);

    public ValueTask SendMessageAsync(object message, string? targetId, CancellationToken cancellationToken = default) =>
        AddAsync(new Effect(EffectKind.Message, targetId), message ?? throw new ArgumentNullException(nameof(message)));

    public ValueTask YieldOutputAsync(object output, CancellationToken cancellationToken = default) =>
        AddAsync(new Effect(EffectKind.Output), output ?? throw new ArgumentNullException(nameof(output)), flushes: output is AgentResponseUpdate);

    public ValueTask RequestHaltAsync() => AddAsync(new Effect(EffectKind.Halt), value: null);

    public ValueTask QueueStateUpdateAsync<T>(string key, T? value, string? scopeName = null, CancellationToken cancellationToken = default) =>
        AddAsync(new Effect(EffectKind.State, key, scopeName), value);

    public ValueTask QueueClearScopeAsync(string? scopeName = null, CancellationToken cancellationToken = default) =>
        AddAsync(new Effect(EffectKind.ClearedScope, Scope: scopeName), value: null);

    public async ValueTask<T?> ReadStateAsync<T>(string key, string? scopeName = null, CancellationToken cancellationToken = default)
    {
        ValueTask<T?> reading;
        lock (stateLock)
        {
            if (FindWrite(key, scopeName) is >= 0 and var index)
            {
                return _effects[index].Value switch
                {
                    null => default,
                    T written => written,
                    var other => (T)(typeof(T) == typeof(PortableValue) ? new PortableValue(other) : other),
                };
            }

            reading = flow.ReadStateAsync<T>(key, scopeName, cancellationToken);
        }

        var value = await reading;
        if (value is not (null or string or ValueType or PortableValue))
            lock (stateLock) _read.TryAdd((key, scopeName), (value, StoredValue.TryWrite(value)));
        return value;
    }

    public async ValueTask<T> ReadOrInitStateAsync<T>(
        string key, Func<T> initialStateFactory, string? scopeName = null, CancellationToken cancellationToken = default)
    {
        if (await ReadStateAsync<PortableValue>(key, scopeName, cancellationToken) is null)
            await QueueStateUpdateAsync(key, initialStateFactory(), scopeName, cancellationToken);
        return (await ReadStateAsync<T>(key, scopeName, cancellationToken))!;
    }

    public async ValueTask<HashSet<string>> ReadStateKeysAsync(string? scopeName = null, CancellationToken cancellationToken = default)
    {
        ValueTask<HashSet<string>> reading;
        lock (stateLock) reading = flow.ReadStateKeysAsync(scopeName, cancellationToken);
        var keys = await reading;
        lock (stateLock)
        {
            keys.UnionWith(_effects.Where(one => one.Effect.Kind == EffectKind.State && one.Effect.Scope == scopeName).Select(one => one.Effect.Key!));
            keys.RemoveWhere(key => FindWrite(key, scopeName) is >= 0 and var index && _effects[index].Value is null);
        }

        return keys;
    }

    private int FindWrite(string key, string? scope) => _effects.FindLastIndex(one =>
        one.Effect.Scope == scope && (one.Effect.Kind == EffectKind.ClearedScope || (one.Effect.Kind == EffectKind.State && one.Effect.Key == key)));

    private ValueTask AddAsync(Effect effect, object? value, bool flushes = false)
    {
        lock (stateLock) _effects.Add((effect, value));
        return flushes ? FlushAsync() : default;
    }
}
