using System.Runtime.CompilerServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Caps;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// Guards the agents of work without a history: a method that takes no <see cref="TaskContext"/>, and the handler of a message. Rules, the list `only`
/// and the loop guard apply as everywhere. Nothing can be stored, wait or be undone here, so what needs that is refused, and so are
/// the functions of a task that has run one before.
/// </summary>
internal sealed class UnrecordedCalls(AgentContext work)
{
    public const string Unsupported = "unsupported-wiring";

    private const string Remedy = "run the agent in a capability whose method takes a TaskContext";

    // Clients can wrap each other, and only the outermost one knows its loop.
    private static readonly AsyncLocal<bool> IsSending = new();
    private static readonly AsyncLocal<AIAgent?> InFunctionOf = new();

    private readonly ConditionalWeakTable<object, LoopGuard> _guards = [];
    private readonly Lock _lock = new();

    // Ends the run at its next request, since a loop would only report an exception of a function to the model.
    private Exception? _failure;
    private Task<string?>? _claim;

    /// <summary>Null outside of such work.</summary>
    public static UnrecordedCalls? Current => AgentContext.Ambient is { HasEnded: false } work and not TaskContext { TaskHistory: not null } && !IsSending.Value
        ? work.FindOrAdd(static owner => new UnrecordedCalls(owner))
        : null;

    /// <summary>Judges a call that an unknown loop will run. Nothing could tell its model about a refusal, so the request fails instead.</summary>
    public static async Task CheckBeforeLoopAsync(AgentContext work, FunctionCallContent call, AIFunction function)
    {
        const string Advice = "call AsDurable() on the client that UseFunctionInvocation().Build() returns, in a method that takes a TaskContext";
        if (work is TaskContext { TaskHistory.Undoer: not null }) return;
        if (!MayUse(work, call.Name)) throw new AgentNetException(Problem.NotAllowed, await RefuseAsync(work, call.Name));

        await work.CheckAtOnceAsync(call.Name, FunctionRules.ToJson(function, call.Arguments ?? new Dictionary<string, object?>()), Advice);
    }

    public async Task<ChatResponse> GetAsync(FunctionInvokingChatClient? loop, ChatOptions? options, Func<Task<ChatResponse>> send)
    {
        var isHooked = Begin(loop, options);
        IsSending.Value = true;
        var answer = await send();
        IsSending.Value = false;
        await CheckAsync(ModelCall.FindAll(answer), options, isHooked);
        return answer;
    }

    public async IAsyncEnumerable<ChatResponseUpdate> StreamAsync(
        FunctionInvokingChatClient? loop, ChatOptions? options, IAsyncEnumerable<ChatResponseUpdate> updates)
    {
        var isHooked = Begin(loop, options);
        List<FunctionCallContent> calls = [];
        await using var answer = updates.GetAsyncEnumerator();
        while (await MoveNextAsync())
        {
            calls.AddRange(answer.Current.Contents.OfType<FunctionCallContent>().Where(call => !call.InformationalOnly));
            yield return answer.Current;
        }

        await CheckAsync(calls, options, isHooked);

        async ValueTask<bool> MoveNextAsync()
        {
            IsSending.Value = true;
            return await answer.MoveNextAsync();
        }
    }

    public async ValueTask<object?> InvokeAsync(FunctionInvocationContext invocation, FunctionHook hook, CancellationToken cancellationToken)
    {
        var (name, agent) = (invocation.Function.Name, AIAgent.CurrentRunContext);
        var result = await FindRefusalAsync(invocation) is { } refusal ? $"Error: {refusal}" : await RunAsync();
        if (!work.Options.Has(Change.AllAgentsEndLoops)) return result;

        var run = (object?)agent?.RequestMessages ?? invocation.Options ?? (object)this;
        if (invocation is { Iteration: 0, FunctionCallIndex: 0 }) _guards.Remove(run);

        var guard = _guards.GetOrCreateValue(run);
        result = guard.Check(invocation.Iteration, invocation.CallContent, invocation.Function, result);
        if (guard.Failure is { } loop) _failure = loop;
        return result;

        async ValueTask<object?> RunAsync()
        {
            if (await FindRepetitionAsync(name) is { } repetition) throw _failure = repetition;

            InFunctionOf.Value = agent?.Agent;
            RuledFunction.NoteJudged(invocation.Function);
            return await hook.RunAsync(invocation, cancellationToken);
        }
    }

    private static bool MayUse(AgentContext work, string function) => work.Request.Only?.Names.Contains(function) != false;

    private static async Task<string> RefuseAsync(AgentContext work, string function) =>
        work is TaskContext task ? (await task.RefuseAsync(function)).Message : $"The sender of this message may not use '{function}'.";

    /// <summary>Returns what a function needs a history for, or null.</summary>
    private static string? FindNeed(AIFunction function) => function switch
    {
        _ when function.GetService<AddressedFunction>() is not null => "needs an approval",
        _ when function.GetService<UndoableFunction>() is not null => "has an undo",
        _ when ContextFunction.FindParameter(function) is not null => "takes a TaskContext",
        _ => null,
    };

    private async Task<string?> FindRefusalAsync(FunctionInvocationContext invocation)
    {
        var (name, arguments) = (invocation.Function.Name, FunctionRules.ToJson(invocation.Function, invocation.Arguments));
        if (!MayUse(work, name)) return await RefuseAsync(work, name);

        var attached = RuledFunction.RulesOf(invocation.Function);
        if (await work.FindObjectionAsync(name, arguments, AIAgent.CurrentRunContext?.Agent.Name, attached) is not { } verdict) return null;

        return verdict.Refusal
            ?? (_failure = new PermanentTaskException(Problem.NotAllowed, $"A rule wants an approval of {name}. To wait for it, {Remedy}.")).Message;
    }

    /// <summary>Returns the failure for a function that an earlier attempt, task or answer may have run already.</summary>
    private async Task<Exception?> FindRepetitionAsync(string function)
    {
        if (work is not TaskContext task) return null;
        if (!work.Options.Has(Change.UnrecordedCallsNeverRepeat))
        {
            if (!task.MayHaveRunBefore) return null;

            work.Logger?.LogWarning(
                "Task {TaskId} (not-durable): an earlier attempt may have run {Function} already. To store calls, {Remedy}.", task.TaskId, function, Remedy);
            return null;
        }

        lock (_lock) _claim ??= FirstCall.ClaimAsync(task, function);
        return await _claim is not { } reason ? null : new PermanentTaskException(
            Unsupported,
            $"The function {function} was not run, since {reason}, and only the history of a task tells which calls are done. "
            + $"Check what was done before you send the work anew. To let a retry continue, {Remedy}.");
    }

    /// <summary>Returns whether the loop that will run the functions of this request passes them through <see cref="InvokeAsync"/>.</summary>
    private bool Begin(FunctionInvokingChatClient? loop, ChatOptions? options)
    {
        if (Interlocked.Exchange(ref _failure, null) is { } failure) throw failure;
        if (work is MessageContext message && FindLimit(message) is { } limit)
            RefuseOrWarn($"The handler of a message asks a model, but {limit} counts only the requests of tasks", "use SendDurableAsync, or make it a capability");

        if (options?.Tools is not { Count: > 0 }) return true;
        if (loop is null && AIAgent.CurrentRunContext?.Agent is { } agent && agent != InFunctionOf.Value && RunFinder.AreOf(agent, options) != false)
            loop = agent.GetService<FunctionInvokingChatClient>();
        if (loop is not null) FunctionHook.AddTo(loop);
        return loop is not null;
    }

    private string? FindLimit(MessageContext message)
    {
        if (message.Origin?.Budget is not null) return "the budget of its sender";

        var (tenant, mark) = (TenantId.TenantOf(message.Request.Id), PersonId.MarkOf(message.Request.Person));
        var caps = Cap.Select(work.Options.Caps, cap => cap.LimitsModels);
        return Array.Find(caps, cap => cap.FindKey(tenant, mark) is not null) is { } found ? $"the quota '{found.Name}'" : null;
    }

    private async Task CheckAsync(List<FunctionCallContent> calls, ChatOptions? options, bool isHooked)
    {
        foreach (var call in calls)
        {
            if (options?.Tools?.FirstOrDefault(tool => tool.Name == call.Name) is not AIFunction function) continue;
            if (FindNeed(function) is { } need) RefuseOrWarn($"The function {call.Name} {need}, which does not work without the history of a task", Remedy);
            if (isHooked) continue;

            await CheckBeforeLoopAsync(work, call, function);
            if (await FindRepetitionAsync(call.Name) is { } repetition) throw repetition;
        }
    }

    /// <summary>Programs of earlier releases may have their own way around the problem.</summary>
    private void RefuseOrWarn(string problem, string remedy)
    {
        if (work.Options.Has(Change.UnsupportedWiringFails)) throw new PermanentTaskException(Unsupported, $"{problem}. To correct that, {remedy}.");

        work.Logger?.LogWarning("{AgentId} ({Code}): {Problem}. To correct that, {Remedy}.", work.AgentId, Unsupported, problem, remedy);
    }
}
