using AgentNet.Agents.Contexts.CallRules;
using AgentNet.AI.Requests.Tools;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Attaches call rules to a function. Unlike a rule by name, they stay with it when it is renamed or moves to another agent.</summary>
public static class FunctionGuard
{
    /// <summary>
    /// Adds a rule that allows, refuses or asks a user about each call of the function. A rule that throws refuses the call. Outside of a task or
    /// message, the function throws instead of running. See docs/secure/call-rules.md.
    /// </summary>
    /// <param name="reportOnly">Whether its verdict only goes to the audit log, and has no effect.</param>
    public static AIFunction WithCallRule(this AIFunction function, Func<PendingCall, CallVerdict> rule, bool reportOnly = false)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return function.WithCallRule(call => Task.FromResult(rule(call)), reportOnly);
    }

    /// <inheritdoc cref="WithCallRule(AIFunction, Func{PendingCall, CallVerdict}, bool)"/>
    public static AIFunction WithCallRule(this AIFunction function, Func<PendingCall, Task<CallVerdict>> rule, bool reportOnly = false)
    {
        ArgumentNullException.ThrowIfNull(function);
        ArgumentNullException.ThrowIfNull(rule);
        return new RuledFunction(function, new CallRule(rule, reportOnly));
    }

    /// <summary>Lets each call wait for an approval once its work has read something untrusted. See docs/secure/prompt-injection.md.</summary>
    /// <param name="approver">Null if only clients with keys may answer.</param>
    public static AIFunction AskAfterUntrusted(this AIFunction function, Addressee? approver) =>
        function.WithCallRule(call => CallRule.AskAfterUntrusted(call, approver, ["*"]));
}
