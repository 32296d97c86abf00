using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;
using AgentNet.Workers;

namespace AgentNet.Gateway.Workers;

/// <summary>A task as a worker receives it. The worker reports on it with its <see cref="Token"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FetchedTask(
    string Token, string TaskId, string Capability, RawJson Input, int Attempt, long? TimeoutMs, IReadOnlyList<string>? Labels, string? TraceParent)
{
    /// <summary>The id of the network that has the task.</summary>
    public string? Network { get; init; }

    /// <summary>The customer whose task this is; missing if it has none. Keep the data of different tenants apart.</summary>
    public string? Tenant { get; init; }

    /// <summary>The person to whom the task belongs; missing if it has none.</summary>
    public string? Person { get; init; }

    /// <summary>All capabilities that may be used for the task; missing if there is no limit.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>The untrusted sources that the task has read, itself or through other work.</summary>
    public IReadOnlyList<string>? Untrusted { get; init; }

    /// <summary>The tokens and money that were left for the task when this attempt began; missing if there is no limit.</summary>
    public BudgetBody? Budget { get; init; }

    /// <summary>What a worker of the same name has remembered when the task fell asleep.</summary>
    public RawJson? Memory { get; init; }

    /// <summary>The content of each signal that has woken the task. Empty if none came in time, and null if the task did not wait for any.</summary>
    public IReadOnlyDictionary<string, RawJson>? Signals { get; init; }

    public static FetchedTask Of(RunAttempt run, ReadOnlyMemory<byte> input) => new(
        $"{new WorkToken(run.AgentId, run.Attempt)}", run.Task.Id, run.Task.Capability, new RawJson(input), run.Number,
        run.Task.Timeout == 0 ? null : run.Task.Timeout, run.Task.Labels.Count == 0 ? null : run.Task.Labels, run.Task.TraceParent.OrNull())
    {
        Tenant = TenantId.TenantOf(run.Task.Id).OrNull(),
        Person = run.Task.Person.OrNull(),
        Only = run.Task.Only?.Names,
        Untrusted = run.Untrusted?.Names,
        Budget = BudgetBody.Of(run.Origin?.Budget),
        Memory = RawJson.Of(run.Memory?.Content),
        Signals = run.Memory is not { Signals.Count: > 0 } memory ? null : memory.Received.ToDictionary(signal => signal.Key, signal => RawJson.Of(signal.Value)!),
    };
}
