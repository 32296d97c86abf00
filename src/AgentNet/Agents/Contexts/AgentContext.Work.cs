using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Common.Tenants;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet;

/// <summary>What tasks and messages have in common for the code that runs inside them without getting their context.</summary>
public abstract partial class AgentContext
{
    private static readonly AsyncLocal<AgentContext?> Running = new();

    private object[] _features = [];
    private List<StoredVerdict>? _passedCalls;

    /// <summary>The task or message to which the running code belongs.</summary>
    internal static AgentContext? Ambient
    {
        get => Running.Value;
        set
        {
            Running.Value = value;
            WorkGuard.Current = value?.Guard;
        }
    }

    /// <summary>Judges the work that this code begins in other ways than by a call. Null if no rule applies to it.</summary>
    internal WorkJudge? Guard => field ??= WorkJudge.Of(this);

    /// <summary>The task, or the one that a message would be if it were durable.</summary>
    internal abstract TaskRequest Request { get; }

    /// <summary>The services of the program, which outlive the scope of the work.</summary>
    internal IServiceProvider Services { get; init; } = null!;

    /// <summary>The log of the node, which code that outlives its work may need after the services are gone.</summary>
    internal ILogger? Logger { get; init; }

    /// <summary>The options of the program. A task with a history has the defaults with which it has begun.</summary>
    internal AgentNetOptions Options => field ??= (this as TaskContext)?.TaskHistory?.Options ?? Services.GetRequiredService<AgentNetOptions>();

    /// <summary>Whether the method or handler has returned.</summary>
    internal bool HasEnded { get; set; }

    /// <summary>Returns what a higher layer keeps for this work, or null.</summary>
    internal T? Find<T>()
        where T : class
    {
        foreach (var feature in _features)
            if (feature is T found) return found;

        return null;
    }

    internal T FindOrAdd<T>(Func<AgentContext, T> create)
        where T : class
    {
        for (T? created = null; ;)
        {
            var before = Volatile.Read(ref _features);
            if (Find<T>() is { } found) return found;

            created ??= create(this);
            if (Interlocked.CompareExchange(ref _features, [.. before, created], before) == before) return created;
        }
    }

    internal void Remove<T>() => _features = Array.FindAll(_features, feature => feature is not T);

    /// <summary>Applies the rules to a call that can neither store a verdict nor wait for a person. Returns null if the call may run.</summary>
    /// <param name="member">The agent whose model makes the call, or null.</param>
    /// <param name="attached">The rules of the function itself.</param>
    internal async Task<StoredVerdict?> FindObjectionAsync(string tool, JsonElement arguments, string? member = null, CallRule[]? attached = null)
    {
        var verdict = await JudgeAtOnceAsync(tool, arguments, member, CancellationToken, attached);
        if (verdict is not { Refusal: null, Asks: false }) return verdict;

        Guard?.NotePassed(verdict);
        return null;
    }

    /// <summary>Returns a verdict that is not stored, or null if there are no rules.</summary>
    internal async Task<StoredVerdict?> JudgeAtOnceAsync(
        string tool, JsonElement arguments, string? member, CancellationToken cancellationToken, CallRule[]? attached = null)
    {
        var judge = Services.GetRequiredService<CallJudge>();
        if (attached is null or [] && !judge.HasRulesFor(AgentId)) return null;

        var call = Describe(tool, arguments, member, attached, cancellationToken);
        var passed = LazyInitializer.EnsureInitialized(ref _passedCalls);
        var judging = FindOrAdd(_ => new SemaphoreSlim(1));

        // Of parallel calls, each must see those before it.
        await judging.WaitAsync(cancellationToken);
        try
        {
            call.EarlierVerdicts = [.. (this as TaskContext)?.TaskHistory?.ListPassedCalls() ?? [], .. passed];
            var verdict = await judge.JudgeAsync("", call);
            if (verdict is { Refusal: null, Asks: false }) passed.Add(verdict);
            else if (!HasEnded && !CancellationToken.IsCancellationRequested) await NoteRefusalAsync(tool);
            return verdict;
        }
        finally
        {
            judging.Release();
        }
    }

    /// <summary>Refuses a call that cannot wait for a person, unless the rules allow it.</summary>
    /// <param name="remedy">What lets the call wait for an approval.</param>
    internal async Task CheckAtOnceAsync(string tool, JsonElement arguments, string remedy)
    {
        if (await FindObjectionAsync(tool, arguments) is { } verdict) throw RefusalOf(verdict, remedy);
    }

    /// <param name="remedy">What lets the call wait for an approval.</param>
    internal static AgentNetException RefusalOf(StoredVerdict verdict, string remedy) =>
        new(Problem.NotAllowed, verdict.Refusal ?? $"A rule wants an approval of {verdict.Tool}. To wait for it, {remedy}.");

    internal PendingCall Describe(
        string tool, JsonElement arguments, string? member, CallRule[]? attached = null, CancellationToken? cancellationToken = null) =>
        new(Request, AgentId, tool, arguments)
        {
            Member = member == "" ? null : member,
            AttachedRules = attached ?? [],
            CancellationToken = cancellationToken ?? CancellationToken,
            Untrusted = [.. UntrustedMark.All?.Names ?? []],
        };

    /// <summary>Records a refusal in the steps of a task.</summary>
    internal virtual Task NoteRefusalAsync(string name) => Task.CompletedTask;

    /// <summary>Keeps the rules in force if the agent hands its context to code of another flow.</summary>
    private protected WorkGuard.Scope UseGuard() => WorkGuard.Use(WorkGuard.Current ?? Guard);
}
