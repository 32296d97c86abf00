using System.Text.Json.Serialization;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

internal enum EffectKind
{
    Message,
    Output,
    Event,
    Halt,
    State,
    ClearedScope,

    /// <summary>A change inside an object that the executor has read from the state.</summary>
    ChangedState,
}

/// <summary>One thing that an executor has done to its workflow.</summary>
/// <param name="Key">The key of a state, or the receiver of a message.</param>
/// <param name="Value">Null in a message or output that is the result of the executor.</param>
internal sealed record Effect(
    EffectKind Kind,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Key = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Scope = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] StoredValue? Value = null)
{
    public ValueTask ApplyAsync(IWorkflowContext flow, object? value) => Kind switch
    {
        EffectKind.Message => flow.SendMessageAsync(value!, Key),
        EffectKind.Output => flow.YieldOutputAsync(value!),
        EffectKind.Event => flow.AddEventAsync((WorkflowEvent)value!),
        EffectKind.Halt => flow.RequestHaltAsync(),
        EffectKind.ClearedScope => flow.QueueClearScopeAsync(Scope),
        _ => flow.QueueStateUpdateAsync(Key!, value, Scope),
    };

    public async ValueTask ReplayAsync(IWorkflowContext flow, StoredValue? result)
    {
        if (Kind == EffectKind.Event && Value!.IsLost) return;

        var value = (Kind is EffectKind.Message or EffectKind.Output ? Value ?? result : Value)?.Value;
        if (Kind == EffectKind.ChangedState && Value!.TryCopyTo((await flow.ReadStateAsync<PortableValue>(Key!, Scope))?.AsType(value!.GetType()))) return;
        await ApplyAsync(flow, value);
    }
}
