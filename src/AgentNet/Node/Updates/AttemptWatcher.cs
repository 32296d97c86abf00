using System.Runtime.CompilerServices;
using AgentNet.Agents.Running;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Turns;
using AgentNet.Durable.Replay;
using AgentNet.Messages;

namespace AgentNet.Node.Updates;

/// <summary>Keeps the context of each dry run, in which its agents note what the update means for their answer.</summary>
internal sealed class AttemptWatcher(ConversationTurnRunner inner) : IAttemptMiddleware
{
    private readonly ConditionalWeakTable<DryRun, TaskContext> _contexts = [];

    public UpdateEffects? TakeEffectsOf(DryRun dry) => _contexts.Remove(dry, out var context) ? context.Turn.Update : null;

    public ValueTask<Payload> InvokeAsync(MethodInvocation invocation, Func<Task<byte[]?>> next)
    {
        _contexts.Add(DryRun.Running!, invocation.Context);
        return inner.InvokeAsync(invocation, next);
    }
}
