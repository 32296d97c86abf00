using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace AgentNet.Testing.Crashes;

/// <summary>What the code of one attempt has done, with its lines. Comparing it with the attempt before shows what a replay gets wrong.</summary>
/// <param name="number">1 for the first task of its capability, 2 for the second, and so on.</param>
internal sealed partial class AttemptTrace(RunTrace run, TaskRequest request, int number)
{
    private readonly ConcurrentQueue<Begun> _operations = [];
    private readonly ConcurrentQueue<Effect> _effects = [];
    private readonly ConcurrentQueue<CodeWarning> _warnings = [];
    private readonly ConcurrentDictionary<string, int> _visits = [];

    public TaskRequest Request => request;

    public bool IgnoresHolds => run.IgnoresHolds;

    /// <summary>The round of a task that starts over.</summary>
    public int Round { get; set; }

    public ConcurrentQueue<ScriptedRequest> Requests { get; } = [];

    public RunTrace Run => run;

    public bool HasCrashed { get; private set; }

    /// <summary>Null while it runs, and if it was cancelled.</summary>
    public AttemptResult? Result { get; set; }

    /// <summary>Whether the next attempt is expected to repeat this one. After a failure, it may take another way.</summary>
    public bool IsReplayed => HasCrashed || Result is { Sleeps: true, StartsOver: false };

    /// <summary>The framework begins these steps, so they have no line. Their names are unique, also among parallel members.</summary>
    [GeneratedRegex(@"(^|/)(function \d+\.\d+|executor .+ \d+( \w+)?|\.(undo|finish) \d+)$")]
    private static partial Regex StepOfFramework { get; }

    /// <param name="operation">Null at the end of the method.</param>
    public bool CrashesBefore(Operation? operation)
    {
        // A method without calls, steps, waits and requests is not durable code: it is one effect, which happens at least once.
        if (operation is null && _visits.IsEmpty && Requests.IsEmpty) return false;

        if (operation?.Undo is not null) run.HasUndo = true;
        var line = operation is null ? null : StepOfFramework.IsMatch(operation.Begun.Name) ? $"the step '{operation.Begun.Name}'" : SourceLine.Find();
        if (!CrashesAt(line) && operation is not null) _operations.Enqueue(new Begun(operation, line!));
        return HasCrashed;
    }

    public bool CrashesAt(string? line) =>
        HasCrashed = run.CrashesAt(new CrashPoint(request.Capability, number, Round, line, _visits.AddOrUpdate(line ?? "", 1, (_, count) => count + 1)));

    public void Add(CodeWarning warning) => _warnings.Enqueue(warning);

    /// <summary>Records a call of a fake service by the code on this thread.</summary>
    public void AddEffect(string name, IReadOnlyList<object?> arguments)
    {
        var step = CodeScope.Current?.Step;
        while (step is { Begun.Kind: not OperationKind.Step }) step = step.Scope.Step;
        _effects.Enqueue(new Effect(name, SourceLine.Find(), arguments, _operations.Count, step));
    }

    public IEnumerable<Mistake> FindMistakes(AttemptTrace? earlier)
    {
        var warned = _warnings.Select(warning => new Mistake(FindLine(warning, earlier), warning.Code, warning.Message)).ToList();
        warned.AddRange(FindUnawaitedCalls());
        warned.AddRange(Requests.Where(sent => sent.IsRepetition).Select(sent => new Mistake(
            sent.Line,
            "request-repeated",
            $"The model got the same request twice, because the method of '{request.Capability}' ran again. "
            + (sent.IsStored ? "Keep the names of agents and steps the same in each run." : "Take its client from the services, or call AsDurable() on it."))));

        // The first attempt at the undos repeats nothing but the replay that finds them.
        if (earlier is not { IsReplayed: true } || (Round == UndoLog.Round) != (earlier.Round == UndoLog.Round)) return warned;

        // A call with another input also looks like another way.
        var hasChangedCall = _warnings.Any(warning => warning.Code == CodeWarnings.CallChangedCode);
        return [.. warned, .. FindRepeatedEffects(earlier), .. hasChangedCall ? [] : FindOtherWay(earlier)];
    }

    private string FindLine(CodeWarning warning, AttemptTrace? earlier)
    {
        var named = _operations.Concat(earlier?._operations ?? []).Where(begun => begun.Operation.Begun.Name == warning.Subject).ToList();
        var own = named.FindAll(_operations.Contains);
        // Of several calls of a capability, the one that has changed is new to the history. Of several uses of a name, the second one is wrong.
        var found = warning.Code == CodeWarnings.CallChangedCode
            ? own.Find(begun => earlier is null ? begun.IsNew : !earlier._operations.Any(begun.IsSame))
            : own.Skip(warning.Code == "step-name-reused" ? 1 : 0).FirstOrDefault();
        return (found ?? named.FirstOrDefault() ?? _operations.LastOrDefault())?.Line ?? $"'{request.Capability}'";
    }

    /// <summary>Finds calls after whose beginning the method has awaited nothing. A call that has lost a race is open too, but is no mistake.</summary>
    private IEnumerable<Mistake> FindUnawaitedCalls()
    {
        if (HasCrashed || Result is not { Sleeps: false, Outcome: TaskState.Completed }) return [];

        var ofMethod = _operations.Where(begun => begun.IsOfMethod).ToList();
        return
            from call in ofMethod
            where call.Operation.Begun.Kind == OperationKind.Call
                && !ofMethod.Exists(other => other.HasOutcome && other.Operation.Group >= call.Operation.Group)
            select new Mistake(call.Line, "not-awaited", $"The method of '{request.Capability}' has returned before {call} ended, which cancels it. Await it.");
    }

    private IEnumerable<Mistake> FindRepeatedEffects(AttemptTrace earlier) =>
        from effect in _effects
        where earlier._effects.Any(first => first.Step is not { Outcome: not null } && first.IsRepeatedBy(effect))
        select new Mistake(effect.Line, "effect-repeated", effect.Step is { } step
            ? $"{effect.Name} happened twice: its step '{step.Begun.Name}' was interrupted at a later call or wait. Give the effect a step of its own."
            : $"{effect.Name} happened twice, because the method of '{request.Capability}' ran again. Put it into context.Steps.OnceAsync.");

    /// <summary>Finds work of the earlier attempt that this one has left out. Operations inside steps are skipped by design.</summary>
    private IEnumerable<Mistake> FindOtherWay(AttemptTrace earlier)
    {
        if (HasCrashed || Result is not ({ Sleeps: true, Problem: null } or { Outcome: TaskState.Completed })) yield break;

        var unmatched = _operations.Where(begun => begun.IsOfMethod).ToList();
        Begun? leftOut = null;
        foreach (var before in earlier._operations.Where(begun => begun.IsOfMethod))
        {
            if (unmatched.Find(before.IsSame) is { } same) unmatched.Remove(same);
            else if (before.Operation.Done.Task.IsCompletedSuccessfully) leftOut ??= before;
        }

        if (leftOut is null) yield break;
        var instead = unmatched.Count == 0 ? "" : $", and came to {unmatched[0]} at {unmatched[0].Line}";
        yield return new Mistake(
            leftOut.Line,
            "other-way",
            $"When the method of '{request.Capability}' ran again, it left out {leftOut}{instead}. Read the data that decides this in a step.");
    }

    private sealed record Begun(Operation Operation, string Line)
    {
        public bool IsOfMethod => Operation is { Scope.Step: null, Begun.IsUnordered: false };

        public bool HasOutcome => Operation.Done.Task is { IsCompleted: true, IsCanceled: false };

        public bool IsNew => Operation.Record is null || ReferenceEquals(Operation.Record.Begun, Operation.Begun);

        /// <summary>The length of a delay may differ, for example if it is random.</summary>
        public bool IsSame(Begun other) => (Operation.Begun, other.Operation.Begun) is var (one, two)
            && one.Kind == two.Kind && one.Name == two.Name && (one.Identity == two.Identity || one.Kind == OperationKind.Delay);

        public override string ToString() =>
            Operation.Begun.Kind == OperationKind.Delay ? "a delay" : $"the {Operation.Begun.Kind.ToString().ToLowerInvariant()} '{Operation.Begun.Name}'";
    }

    /// <param name="Position">The number of operations that the attempt had begun.</param>
    /// <param name="Step">The innermost step around it.</param>
    private sealed record Effect(string Name, string Line, IReadOnlyList<object?> Arguments, int Position, StepOperation? Step)
    {
        /// <summary>Arguments may contain the time, and code that keeps track of its own progress may use one line for different effects.</summary>
        public bool IsRepeatedBy(Effect later) => Name == later.Name && Line == later.Line && Step?.Begun.Name == later.Step?.Begun.Name
            && (Position == later.Position || (Step is null && Arguments.Count > 0 && Arguments.SequenceEqual(later.Arguments)));
    }
}
