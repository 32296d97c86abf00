using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Replay;
using AgentNet.Messages;

namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>Gets the verdicts on the calls of one attempt. Each is stored before it has an effect, and later attempts only read it.</summary>
internal sealed class CallGate(TaskContext context, CallJudge judge)
{
    // Of parallel calls, each must see those before it.
    private readonly SemaphoreSlim _judging = new(1);

    private TaskHistory History => context.TaskHistory;

    /// <summary>Returns the key of the verdict on the arguments that a person has edited.</summary>
    public static string KeyOfEdit(string key) => $"{key} edited";

    /// <summary>Returns the verdict on the function of a model, or null if no rule applies.</summary>
    /// <param name="storesArguments">False if they may contain a sealed value.</param>
    public async ValueTask<StoredVerdict?> JudgeFunctionAsync(string key, PendingCall call, bool storesArguments) =>
        History.FindVerdict(key) ?? await JudgeAsync(key, call, outer: null, storesArguments);

    /// <summary>Returns the verdict on a sub-task, or null if no rule applies.</summary>
    /// <param name="member">Null if code makes the call, and not a model.</param>
    /// <param name="writes">False if the caller writes the history, once for several verdicts.</param>
    public async Task<StoredVerdict?> JudgeSubTaskAsync(
        string key, string capability, JsonElement input, string? member, bool writes = true)
    {
        if (History.FindVerdict(key) is { } known && known.HoldsFor(context.Request, input)) return known;

        // A function that passes its arguments on to a capability of the same name makes one call, not two.
        var outer = member is null ? FindOuter(capability) : null;
        if (outer?.Arguments is { } arguments && JsonElement.DeepEquals(arguments, input)) return null;

        return await JudgeAsync(key, context.Describe(capability, input, member), outer, storesArguments: true, writes);
    }

    /// <summary>Returns the verdict after the last yes, or null if no rule applies.</summary>
    public async Task<StoredVerdict?> JudgeAgainAsync(Recheck recheck, PendingCall call, StoredVerdict? outer = null) =>
        History.FindVerdict(recheck.Key) ?? await JudgeAsync(recheck.Key, call, outer, storesArguments: false, writes: true, recheck);

    /// <summary>Returns what asks the rules again about a sub-task, or null with earlier defaults.</summary>
    /// <param name="member">Null if code makes the call, and not a model.</param>
    public ApprovalRound.Judge? FindJudgeOfApproved(string? member) => context.Options.Has(Change.RulesAreAskedAgain)
        ? (recheck, capability, input) =>
            JudgeAgainAsync(recheck, context.Describe(capability, input, member), member is null ? FindOuter(capability) : null)
        : null;

    private StoredVerdict? FindOuter(string capability) =>
        FunctionStepNames.FindCall(History.CurrentStep?.Record) is { } step && (History.FindVerdict(KeyOfEdit(step)) ?? History.FindVerdict(step)) is { } outer
        && CapabilityFunction.NameOf(outer.Tool) == CapabilityFunction.NameOf(capability) ? outer : null;

    /// <exception cref="OperationCanceledException">The attempt has ended, so the verdict is not stored.</exception>
    private async Task<StoredVerdict?> JudgeAsync(
        string key, PendingCall call, StoredVerdict? outer, bool storesArguments, bool writes = true, Recheck? recheck = null)
    {
        // A dry run, and the replay that looks for undos, run nothing new.
        if (History.Finder is not null || History.DryRun is not null || (call.AttachedRules is [] && !judge.HasRulesFor(context.AgentId))) return null;

        using var awake = History.KeepAwake(endsByItself: true);
        StoredVerdict verdict;
        await _judging.WaitAsync(context.CancellationToken);
        try
        {
            var passed = History.ListPassedCalls(key, outer?.Key);
            call.EarlierVerdicts = recheck?.SelectEarlier(passed) ?? passed;
            call.Approved = recheck?.Met ?? [];
            verdict = await judge.JudgeAsync(key, call, outer);
            if (!storesArguments) verdict = verdict with { Arguments = null };
            if (!Array.TrueForAll(recheck is null ? [verdict] : Recheck.ToEntries(verdict), History.TryAddVerdict)) throw new OperationCanceledException();
        }
        finally
        {
            _judging.Release();
        }

        if (writes && !await History.WriteAsync()) throw new OperationCanceledException();
        if (verdict.Refusal is not null) await context.NoteRefusalAsync(call.Tool);
        return verdict;
    }
}
