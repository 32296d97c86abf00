using AgentNet.Audit;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Scheduling;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>Runs the program's rules over a call, and records their verdict in the audit log.</summary>
internal sealed class CallJudge(
    IEnumerable<CallRule> rules, RuleNameCheck names, IServiceScopeFactory scopes, AuditLog audit, AgentNetOptions options, ILogger<CallJudge> logger)
{
    private readonly CallRule[] _rules = [.. rules];

    public bool HasRulesFor(string agentId) => _rules.Length > 0 && RulesOf(AgentId.PoolOf(agentId)).Any();

    /// <param name="key">The name under which the history keeps the verdict.</param>
    /// <param name="outer">The verdict of a function that only passes this call on. Its approval holds for this call too.</param>
    public async Task<StoredVerdict> JudgeAsync(string key, PendingCall call, StoredVerdict? outer = null)
    {
        // A replay does not run the rules, so their own requests to models and agents must not become steps of the task.
        AgentContext.Ambient = null;
        CodeScope.Current = null;

        names.NoteTools([call.Tool]);
        names.Check(call.Tool);
        await using var scope = scopes.CreateAsyncScope();
        call.Services = scope.ServiceProvider;
        var (verdict, reported) = (CallVerdict.Allow, CallVerdict.Allow);
        foreach (var rule in RulesOf(call.Agent).Concat(call.AttachedRules))
        {
            if (rule.ReportsOnly) reported = reported.Combine(await RunAsync(rule, call));
            else if (verdict.Refusal is null) verdict = verdict.Combine(await RunAsync(rule, call));
        }

        var wanted = options.Has(Change.AllDemandsAreAsked) ? [.. verdict.Approvers.Select(to => to?.Insist().After(call.OwnDemands))] : verdict.Approvers;
        var approvers = Addressee.Reduce(wanted, outer?.Approvers ?? []);
        Audit(call, verdict.Refusal is not null ? Problem.NotAllowed : Addressee.Reduce(approvers, call.Approved) is not [] ? "asked" : AuditEntry.Done);
        if (reported != CallVerdict.Allow) Audit(call, reported.Refusal is not null ? "would-refuse" : "would-ask");
        return StoredVerdict.Of(key, call.Tool, call.Arguments.Json, call.Request) with
        {
            Refusal = verdict.Refusal is null ? null : $"A rule has refused this call of {call.Tool}. {verdict.Refusal}",
            AskReason = verdict.AskReason,
            Approvers = approvers,
        };
    }

    private IEnumerable<CallRule> RulesOf(string agent) => _rules.Where(rule => rule.Agent is null || rule.Agent == agent);

    private async Task<CallVerdict> RunAsync(CallRule rule, PendingCall call)
    {
        try
        {
            return await rule.DecideAsync(call) ?? throw new InvalidOperationException("The rule has returned null instead of a verdict.");
        }
        catch (Exception error) when (!call.CancellationToken.IsCancellationRequested)
        {
            // The message of the exception is not written for a model.
            logger.LogError(
                error, "A call rule failed for {Tool} in task {TaskId}. That counts as a refusal. (user {Person})",
                call.Tool, call.Request.Id, Tenant.LoggedPerson);
            var hint = error is JsonException ? " Its arguments may be missing or have the wrong type." : "";
            return CallVerdict.Refuse($"The call could not be checked.{hint}");
        }
    }

    private void Audit(PendingCall call, string outcome)
    {
        var tenant = call.Tenant ?? "";
        var entry = new AuditEntry($"tasks.use.{CapabilityFunction.NameOf(call.Tool)}", TenantId.RemoveFromId(tenant, call.Request.Id), outcome);
        audit.Record(entry with { Client = call.Request.Client, Tenant = tenant });
    }
}
