using System.Reflection;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Workflows;

/// <summary>Finds what a step changes in the fields of its executor, such as the list of an aggregator, since a replay skips the code that fills it.</summary>
internal sealed class ExecutorFields(Executor executor)
{
    private readonly List<(FieldInfo Field, object? Value, string? Json)> _before =
        [.. from field in FieldsOf(executor) let value = field.GetValue(executor) select (field, value, IsData(field) ? StoredValue.TryWrite(value) : null)];

    public static void Restore(Executor executor, List<Effect> changes)
    {
        foreach (var field in FieldsOf(executor))
        {
            if (changes.Find(change => change.Key == FrameworkMembers.NameOf(field)) is not { } change || change.Value is { IsLost: true }) continue;
            if (change.Kind == EffectKind.State || !change.Value!.TryCopyTo(field.GetValue(executor))) field.SetValue(executor, change.Value?.Value);
        }
    }

    public IEnumerable<Effect> FindChanges(Action<string> warn)
    {
        foreach (var (field, before, json) in _before)
        {
            var (name, value) = (FrameworkMembers.NameOf(field), field.GetValue(executor));
            if (IsData(field) && StoredValue.TryWrite(value) != json)
                yield return new Effect(ReferenceEquals(value, before) ? EffectKind.ChangedState : EffectKind.State, name, Value: StoredValue.Of(value, warn));
            else if (!IsData(field) && !Equals(value, before))
                warn($"it sets its field {name}, which is not stored. Save it in OnCheckpointingAsync, and read it in OnCheckpointRestoredAsync.");
        }
    }

    private static IEnumerable<FieldInfo> FieldsOf(Executor executor) =>
        FrameworkMembers.FieldsOf(executor.GetType()).Where(field => !FrameworkMembers.IsOfFramework(field.DeclaringType!));

    /// <summary>An object that a constructor takes may be shared with other tasks, so it must neither be stored nor overwritten.</summary>
    private static bool IsData(FieldInfo field)
    {
        var type = field.FieldType;
        if (type.IsValueType || type == typeof(string)) return true;

        var parameters = field.DeclaringType!.GetConstructors(FrameworkMembers.AnyInstance).SelectMany(constructor => constructor.GetParameters());
        var isRecord = type.GetMethod("<Clone>$") is not null;
        return (isRecord || type.IsArray || type == typeof(ChatMessage) || type.Namespace?.StartsWith("System.Collections.", StringComparison.Ordinal) == true)
            && !parameters.Any(parameter => parameter.ParameterType.IsAssignableTo(type));
    }
}
