using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Messages;
using AgentNet.People;

namespace AgentNet;

/// <summary>The rules over calls. See docs/secure/call-rules.md.</summary>
public sealed partial class TaskContext
{
    private CallGate? _gate;

    /// <summary>Null if there are no rules, and no verdicts of a rule that an update has removed. Undos are exempt, since they must be able to end.</summary>
    internal CallGate? Gate => GateFor([]);

    /// <summary>Returns the <see cref="Gate"/> for a function with these rules of its own.</summary>
    internal CallGate? GateFor(CallRule[] attached)
    {
        if (TaskHistory?.Undoer is not null) return null;
        if (_gate is not null) return _gate;

        var judge = Services.GetRequiredService<CallJudge>();
        if (attached is [] && !judge.HasRulesFor(AgentId) && TaskHistory?.HasVerdicts != true) return null;
        return Interlocked.CompareExchange(ref _gate, new CallGate(this, judge), null) ?? _gate;
    }

    /// <summary>Returns null if a sub-task passes no rules. Questions never do, since approvals need them.</summary>
    /// <param name="member">Null if code makes the call, and not a model.</param>
    private CallOperation.Judge? JudgeOf(TaskRequest subTask, string? member) => subTask.Capability != Question.Capability && Gate is { } gate
        ? (key, input) => gate.JudgeSubTaskAsync(key, subTask.Capability, input, member)
        : null;
}
