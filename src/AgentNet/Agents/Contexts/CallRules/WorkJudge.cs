using System.Runtime.InteropServices;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>Applies the rules to the work that one attempt or handler begins in other ways than by a call.</summary>
internal sealed class WorkJudge(AgentContext context) : WorkGuard
{
    // All tasks of one query come in one message, which must not exceed the frame size in node.conf.
    private const int QuerySize = 50;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _counts = [];

    // Allowed tasks without a stored verdict. Their submission is repeated while the coordinator is unavailable.
    private readonly HashSet<string> _allowed = [];

    private readonly List<StoredVerdict> _passedCalls = [];

    private TaskHistory? History => (context as TaskContext)?.TaskHistory;

    /// <summary>Returns null if nothing that this task or message begins is judged.</summary>
    public static WorkJudge? Of(AgentContext context)
    {
        var hasRules = context.Services.GetRequiredService<CallJudge>().HasRulesFor(context.AgentId)
            || context is TaskContext { TaskHistory.HasVerdicts: true };
        if (!hasRules || !context.Options.Has(Change.RulesJudgeAllWork)) return null;

        var capability = context.Request.Capability;
        return capability.StartsWith('.') && capability != DurableMessage.Capability ? null : new WorkJudge(context);
    }

    /// <summary>Notes a call that the rules have allowed, so that the task which carries it out is not judged again.</summary>
    public void NotePassed(StoredVerdict verdict)
    {
        lock (_lock) _passedCalls.Add(verdict);
    }

    /// <summary>Returns the tasks that are refused or need an approval. All verdicts are stored in one commit.</summary>
    /// <param name="stopsAtFirst">Whether the tasks begin together or not at all.</param>
    public async Task<List<Objection>> FindObjectionsAsync(
        IEnumerable<TaskRequest> tasks, bool stopsAtFirst, CancellationToken cancellationToken)
    {
        // Approvals need questions, and undos must be able to end.
        var judged = tasks.Where(task => !task.IsQuestion && !task.Capability.StartsWith('.')).ToList();
        var history = History;
        if (judged.Count == 0 || history?.Undoer is not null) return [];

        using var awake = history is not null && CanStore(history) ? history.KeepAwake(endsByItself: true) : null;
        var begun = await FindBegunAsync(judged, cancellationToken);
        var gate = history is not null && CanStore(history) ? ((TaskContext)context).Gate : null;
        List<Objection> objections = [];
        foreach (var task in judged.Where(task => !HasId(task) || !begun.Contains(Tenant.Current.Enter(task.Id))))
        {
            var input = await ReadInputAsync(task, cancellationToken);
            if (await JudgeAsync(task, input, gate, cancellationToken) is not { } verdict || IsAllowed(verdict)) continue;

            objections.Add(new Objection(task, input, verdict));
            if (stopsAtFirst) break;
        }

        if (gate is not null && !await history!.WriteAsync()) throw new OperationCanceledException();
        return objections;
    }

    protected override async Task RequireAllowedAsync(IReadOnlyCollection<TaskRequest> tasks, CancellationToken cancellationToken)
    {
        if (await FindObjectionsAsync(tasks, stopsAtFirst: true, cancellationToken) is not [{ Verdict: var verdict }]) return;

        if (verdict is { Refusal: null, Key: not "" } && History is { } history && CanStore(history))
        {
            history.WithdrawVerdict(verdict);
            await context.NoteRefusalAsync(verdict.Tool);
        }

        throw AgentContext.RefusalOf(verdict, "call it with CallAsync, in a capability whose method takes a TaskContext");
    }

    private static bool IsAllowed(StoredVerdict verdict) => verdict is { Refusal: null, Asks: false };

    private static bool HasId(TaskRequest task) => task is { Id: not "", HasNewId: false };

    private static string KeyOf(TaskRequest task) => $"task {Tenant.Current.Enter(task.Id)} {task.Capability}";

    /// <summary>False for code that outlives its attempt, and for the replay that looks for undos.</summary>
    private static bool CanStore(TaskHistory history) => history.Finder is null && !history.MayHaveCancelledCode();

    /// <summary>Returns null if the task needs no verdict of its own.</summary>
    /// <param name="gate">Null if the verdict cannot be stored.</param>
    private async Task<StoredVerdict?> JudgeAsync(
        TaskRequest task, JsonElement input, CallGate? gate, CancellationToken cancellationToken)
    {
        var hash = TaskIds.Hash(JsonMarshal.GetRawUtf8Value(input).ToArray());
        var key = HasId(task) ? KeyOf(task) : Number($"work {History?.NameCurrentWork()} {task.Capability} {hash}");
        lock (_lock)
            if (_allowed.Contains($"{key} {hash}")) return null;

        StoredVerdict? verdict = null;
        if (!TryTakePassed(task.Capability, input))
        {
            if (gate is not null) return await gate.JudgeSubTaskAsync(key, task.Capability, input, member: null, writes: false);

            verdict = History?.FindVerdict(key) is { } known && known.HoldsFor(context.Request, input)
                ? known
                : await context.JudgeAtOnceAsync(task.Capability, input, member: null, cancellationToken);
        }

        if (verdict is null || IsAllowed(verdict))
            lock (_lock) _allowed.Add($"{key} {hash}");
        return verdict;
    }

    /// <summary>Numbers equal work without an id, so that a replay finds the verdict on each.</summary>
    private string Number(string work)
    {
        lock (_lock) return $"{work} {_counts[work] = _counts.GetValueOrDefault(work) + 1}";
    }

    private bool TryTakePassed(string capability, JsonElement input)
    {
        lock (_lock) return _passedCalls.Find(IsSameCall) is { } passed && _passedCalls.Remove(passed);

        bool IsSameCall(StoredVerdict call) => CapabilityFunction.NameOf(call.Tool) == CapabilityFunction.NameOf(capability)
            && (call.Arguments is { } arguments ? JsonElement.DeepEquals(arguments, input) : call.HoldsFor(context.Request, input));
    }

    /// <summary>Returns the stored ids of the tasks that exist already, and have no stored verdict.</summary>
    private async Task<HashSet<string>> FindBegunAsync(List<TaskRequest> tasks, CancellationToken cancellationToken)
    {
        if (context is not TaskContext { MayHaveRunBefore: true }) return [];

        var client = context.Services.GetRequiredService<TaskClient>();
        var retries = context.Request.RetryOf.Count;
        var undecided = tasks.Where(task => HasId(task) && History?.FindVerdict(KeyOf(task))?.Retries != retries);
        HashSet<string> begun = [];
        foreach (var ids in undecided.Select(task => task.Id).Chunk(QuerySize))
        {
            var query = new FindTasks { Ids = { ids }, Limit = ids.Length };
            var found = await Retry.WhileUnavailableAsync(() => client.FindAsync(query, cancellationToken), cancellationToken);
            begun.UnionWith(found.Select(task => Tenant.Current.Enter(task.Request.Id)));
        }

        return begun;
    }

    /// <summary>Returns the input as rules see it. That of a keyed agent is the text of its messages.</summary>
    private async Task<JsonElement> ReadInputAsync(TaskRequest task, CancellationToken cancellationToken)
    {
        var content = await context.Services.GetRequiredService<PayloadStore>().ReadAsync(task.Input, cancellationToken);
        if (!ChatInput.Is(task.Input)) return StoredVerdict.ReadInput(content);

        var text = string.Join("\n", ChatInput.Read(content).Messages.Select(message => message.Text));
        return JsonSerializer.SerializeToElement(text, AgentJson.Options);
    }

    /// <param name="Input">What the rules have seen.</param>
    public sealed record Objection(TaskRequest Task, JsonElement Input, StoredVerdict Verdict);
}
