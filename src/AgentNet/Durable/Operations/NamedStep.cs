using System.Text;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Scheduling;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Durable.Operations;

/// <summary>A step that runs once for its name, or at each use.</summary>
internal sealed class NamedStep<T> : StepOperation
{
    private readonly Func<Task<T>> _work;
    private readonly bool _isOnce;

    /// <param name="key">Tells this use of the name from the others. Only its hash is stored, since it may be personal data.</param>
    public NamedStep(string name, Func<Task<T>> work, bool isOnce, string? key = null)
        : base(OperationKind.Step, name, typeof(T))
    {
        (_work, _isOnce) = (work, isOnce);
        if (key is null) return;

        Begun.HasKey = true;
        Begun.Identity = TaskIds.Hash(Encoding.UTF8.GetBytes(key));
    }

    public override bool HasFixedSlot => _isOnce;

    // The first use has the same slot in both cases, so code can change from OnceAsync to EachAsync while its tasks sleep.
    public override string SlotOf(int count) =>
        Begun.HasKey ? $"key {Begun.Identity} {count} {Begun.Name}" : count == 1 ? Slots.OfStep(Begun.Name) : $"each {count} {Begun.Name}";

    public override StepOperation Repeat(string newName) => new NamedStep<T>(newName, _work, isOnce: true);

    protected override Task<object?> RunAsync()
    {
        Branches = [new CodeScope(History, this, Scope.Stop)];
        if (History.MayRunStep(this)) return RunAsync(Branches[0], _work);
        return new TaskCompletionSource<object?>().Task;
    }
}
