using AgentNet.Agents;
using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet;

/// <summary>A call that an agent wants to make, as a rule sees it. See docs/secure/call-rules.md.</summary>
public sealed class PendingCall
{
    internal PendingCall(TaskRequest task, string agentId, string tool, JsonElement arguments)
    {
        Request = task;
        Agent = AgentId.PoolOf(agentId);
        Tool = tool;
        Arguments = new CallArguments(arguments);
    }

    /// <summary>The name of the function or capability, such as "refund" or "crm.search".</summary>
    public string Tool { get; }

    public CallArguments Arguments { get; }

    /// <summary>The name of the agent that has the task, such as "support".</summary>
    public string Agent { get; }

    /// <summary>The member of that agent's team whose model makes the call, or null.</summary>
    public string? Member { get; internal init; }

    /// <summary>The user to whom the task belongs, or null.</summary>
    public string? Person => Request.Person == "" ? null : Request.Person;

    /// <summary>The tenant of the task, or null.</summary>
    public string? Tenant => TenantId.TenantOf(Request.Id) is { Length: > 0 } tenant ? tenant : null;

    /// <summary>The calls of this task that neither a rule nor a user has refused, oldest first.</summary>
    public IReadOnlyList<EarlierCall> Earlier =>
        field ??= [.. EarlierVerdicts.Select(verdict => new EarlierCall(verdict.Tool, new CallArguments(verdict.Arguments)))];

    /// <summary>The untrusted sources that the work has read so far, itself or through others. See docs/secure/prompt-injection.md.</summary>
    public IReadOnlyList<string> Untrusted { get; internal init; } = [];

    /// <summary>The services of the program, in a scope for this call.</summary>
    public IServiceProvider Services { get; internal set; } = null!;

    public CancellationToken CancellationToken { get; internal init; }

    /// <summary>The task that makes the call.</summary>
    internal TaskRequest Request { get; }

    /// <summary>The rules that are attached to the called function.</summary>
    internal CallRule[] AttachedRules { get; init; } = [];

    /// <summary>The approvals that the called function needs by itself.</summary>
    internal Addressee?[] OwnDemands { get; set; } = [];

    /// <summary>The approvals that the call has got so far.</summary>
    internal Addressee?[] Approved { get; set; } = [];

    internal IEnumerable<StoredVerdict> EarlierVerdicts { get; set; } = [];
}
