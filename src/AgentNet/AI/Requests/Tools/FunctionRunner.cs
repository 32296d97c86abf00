using AgentNet.Agents.Running;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.Durable.Recording;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// The first layer of a tool call. It adds the call and its result to the transcript, answers the calls that must not run, and ends loops. The next
/// layer is the <see cref="StoredFunction"/>.
/// </summary>
internal sealed class FunctionRunner(TaskModels models, ModelCall call, FunctionInvocationContext invocation, FunctionHook hook)
{
    private readonly TaskContext _context = models.Context;
    private Task? _beginning;

    public async ValueTask<object?> InvokeAsync(CancellationToken cancellationToken)
    {
        ModelCall.Current = call;
        var function = invocation.Function is RenamedFunction.Alias alias ? alias.Function : invocation.Function;
        var rules = new ToolRules(_context, call.Run);
        invocation.Function = (AIFunction)(call.IsApproved ? rules.Bind(function) : rules.Enforce(function));
        if (invocation.Function.GetService<ApprovedFunction>() != function.GetService<ApprovedFunction>()) call.Function = invocation.Function;

        // An agent is usually created without services, and its functions get those of the task.
        if (call.Run.Host is { } host && (call.Policy.LeadsCalls || invocation.Arguments.Services?.GetService<IServiceScopeFactory>() is null))
            invocation.Arguments.Services = host.Services;

        var running = _context.Turn.Sent?.Caller is null ? null : _context.Services.GetService<RunningCalls>();
        running?.Add(this, _context);
        models.Names.AddBusy(call.Run, 1);
        try
        {
            await call.Run.HaltIfEndedAsync();

            // An answer that is not stored yet shares its commit with the beginning of the call's step.
            if (!_context.TaskHistory.HasDeferred) await BeginAsync();
            return call.Run.CheckForLoop(call, Approval.AddNote(await GetResultAsync(cancellationToken), call));
        }
        catch (Exception error)
        {
            call.Run.Fail(error);
            if (GuardedFunction.EndsAttempt(error)) models.Fail(error);
            throw;
        }
        finally
        {
            models.Names.AddBusy(call.Run, -1);
            running?.Remove(this);
        }
    }

    private Task BeginAsync() => _beginning ??= call.Run.Host?.Calls.BeginCallAsync(call) ?? Task.CompletedTask;

    private async ValueTask<object?> GetResultAsync(CancellationToken cancellationToken)
    {
        var name = invocation.Function.Name;
        if (call.Policy.IsHosted && ModelCall.IsUnreadable(call.Content) && !(call.Policy.IsOwnCall && call.Content.Arguments is null))
        {
            models.Logger.LogWarning(
                "The language model called {Function} with arguments that are not a JSON object. The function does not run, and the model is asked to "
                + "correct them. (task {TaskId}, user {Person})",
                name, Tenant.LoggedTask, Tenant.LoggedPerson);
            return await KeepAsync($"Error: nothing was done, since the arguments of this call are not a JSON object. Call {name} again with all its arguments.");
        }

        if (_context.Turn.ReplacedCalls is { } replaced && Recall(replaced) is { } earlier)
        {
            await BeginAsync();
            await (call.Run.Host?.Calls.AddResultAsync(call, earlier, replaced.FindFile(call.Content)) ?? Task.CompletedTask);
            return earlier;
        }

        // A refusal is the same each time, and needs no step.
        if (invocation.Function.GetService<RefusedFunction>() is { } refused)
            return await KeepAsync(await refused.InvokeAsync(invocation.Arguments, cancellationToken));

        if (call.Run.Resumed is { Approvals: null } && !HasBegun()) return await KeepAsync(ResumedRun.NotBegun);

        var next = new StoredFunction(models, call, invocation, new GuardedFunction(models, call, invocation, hook), BeginAsync, KeepAsync);
        return await KeepAsync(await next.InvokeAsync(cancellationToken));
    }

    private string? Recall(ReplacedCalls replaced) => RenamedFunction.FormerNamesOf(invocation.Function)
        .Select(name => new FunctionCallContent(call.Content.CallId, name, call.Content.Arguments)).Prepend(call.Content)
        .Select(content => replaced.Recall(content, call.Run.Prefix, call.Answer, Exists)).FirstOrDefault(result => result is not null);

    private bool Exists(string function) =>
        invocation.Options?.Tools?.Any(tool => tool.Name == function) == true || models.Host?.HasLocalTool(function) == true;

    /// <summary>Whether an earlier attempt has begun the call, or a person has approved it.</summary>
    private bool HasBegun() => call.IsApproved || (invocation.Function.GetService<NetworkFunction>() is { Capability: var capability }
        ? _context.TaskHistory.ListUnreachedCalls().Exists(record => record.Begun.Name == capability)
        : _context.TaskHistory.Expects(call.Step) || _context.TaskHistory.HasValue(Slots.OfStep(call.Step)));

    /// <summary>Adds a result to the transcript, and returns it for the model. A single file goes to the person.</summary>
    private async Task<object?> KeepAsync(object? result)
    {
        if (call.Run.Host is not { } host) return result;

        await BeginAsync();
        var file = _context.Exchange is null ? null : FunctionResult.FindFile(result);
        var stored = file is null ? await StoreFilesAsync(result) : result = FunctionResult.Describe(file, invocation.Function);
        await host.Calls.AddResultAsync(call, stored, file);
        call.Run.Resumed?.Results.Enqueue((call, stored));
        return call.Policy.LeadsCalls ? stored : result;
    }

    /// <summary>Replaces the files among the parts of a result by references. Releases without the log of a conversation would not load them.</summary>
    private async Task<object?> StoreFilesAsync(object? result)
    {
        if (_context is not { Log: not null, Exchange: { } exchange, CancellationToken.IsCancellationRequested: false } || !call.Policy.WritesTranscript)
            return result;

        var parts = await ToolResult.ReplaceAsync<DataContent>(result, async file =>
        {
            using var awake = _context.TaskHistory.KeepAwake(endsByItself: true);
            return await exchange.StoreFileAsync(file);
        });
        return parts is null ? result : ToolResult.Write(parts);
    }
}
