using System.Security.Cryptography;
using AgentNet.AI.Exchanges;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Orchestration.Resuming;
using AgentNet.People;
using AgentNet.Sealing;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.AI.Runs;

/// <summary>Submits the runs of callers in C#. The id of a run begins with the hash of its request, by which a repeated request finds it.</summary>
internal sealed class RunSubmitter(
    ExchangeClient exchanges, ExchangeServices services, InboxClient inbox, PayloadSeal seal, RenamedRuns renamed, EarlierCalls calls) : IRetryCheck
{
    public const string SentTwice = "sent-twice";

    private const string Prefix = "run-";
    private const int HashLength = 24;
    private const string Try = "-try-";
    private const int MaxTries = 100;

    private TaskClient Tasks => services.Tasks;

    public static bool IsIdOfRun(string? id) => id?.StartsWith(Prefix, StringComparison.Ordinal) == true && IsOwnId(id);

    /// <summary>A plain hash would give away a short message.</summary>
    public string Hash(object content)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(content, ChatInput.Json);
        return Convert.ToHexStringLower(seal.TryHash(json) ?? SHA256.HashData(json))[..HashLength];
    }

    /// <summary>Submits a run, unless it repeats one. Returns null if it does.</summary>
    /// <param name="message">The hash of what all tries of the message have in common, or empty.</param>
    /// <param name="hasId">Whether the caller has identified its message. Any other one only joins an equal run that is paused.</param>
    /// <param name="announce">Gets the id before the task can begin.</param>
    public async Task<SubmittedTask?> SubmitAsync(
        NewExchange exchange, string message, string hash, bool hasId, Action<string> announce, CancellationToken stop)
    {
        var prefix = Prefix + message + hash;
        var query = new FindTasks { IdPrefix = message == "" ? prefix : Prefix + message, Limit = MaxTries };
        if (!hasId) query.States.Add([TaskState.Pending, TaskState.Assigned, TaskState.InProgress]);
        var name = exchange.Request.Capability;
        var found = hasId || Tenant.Current.Person != "" ? await Tasks.FindAsync(query, stop) : [];
        var earlier = await renamed.SelectAsync(name, found, stop);
        var equal = earlier.Where(task => task.Request.Id.StartsWith(prefix, StringComparison.Ordinal));
        if (equal.FirstOrDefault(task => hasId ? task.State <= TaskState.Completed && !task.IsUndoing : task.PausedSince > 0) is { } same)
        {
            announce(same.Request.Id);
            return null;
        }

        if (earlier.Find(task => task is { EndedAt: 0, IsUndoing: false } && task.Request.Capability != name) is { } stranded)
        {
            await renamed.EndAsync(stranded, name, stop);
            return await SubmitAsync(exchange, message, hash, hasId, announce, stop);
        }

        if (earlier.Any(task => task is { PausedSince: > 0, EndedAt: 0, IsUndoing: false })) throw WaitsAlready();

        // Two runs of a message at once would both make its remaining calls.
        if (hasId && earlier.FirstOrDefault(task => task is { EndedAt: 0, IsUndoing: false }) is { } running)
        {
            await foreach (var update in exchanges.FollowAsync(running.Request.Id, isOwnCall: false, sent: null, skipsPieces: true, stop))
                if (update is ExchangeUpdate.Paused) throw WaitsAlready();

            await Tasks.WaitAsync(running.Request.Id, stop);
            return await SubmitAsync(exchange, message, hash, hasId, announce, stop);
        }

        if (hasId && found.Count > 0)
        {
            var caller = exchange.Input.Caller! with { LastTry = found.Max(task => task.Number) };
            var replaced = earlier.Count > 0 ? await calls.ReadAsync(earlier, stop) : null;
            exchange = exchange with { Input = exchange.Input with { Caller = caller, ReplacedCalls = replaced } };
        }

        for (var number = 1; ; number++)
        {
            var id = prefix + (hasId ? Try + number : $"-{RandomNumberGenerator.GetHexString(HashLength, lowercase: true)}");
            if (earlier.Any(task => task.Request.Id == id)) continue;

            stop.ThrowIfCancellationRequested();
            exchange.Request.Id = id;
            exchange.Request.HasNewId = !hasId;
            announce(id);
            try
            {
                // A caller that leaves meanwhile must find the task, to cancel it. A slow coordinator gets the request twice, and calls the task existing.
                return await exchanges.SendAsync(exchange, CancellationToken.None);
            }
            catch (AgentNetException taken) when (taken.Code is "duplicate-id" or Problem.TaskDeleted)
            {
                if (taken.Code != Problem.TaskDeleted) return null;
            }
        }
    }

    /// <summary>Returns a run of the current person. Even the application reaches no other one by an id that a page has sent.</summary>
    public async Task<TaskInfo> GetAsync(string taskId, string capability, CancellationToken stop) =>
        await FindOwnAsync(taskId, stop) is { } task && task.Request.Capability == capability ? task : throw new AgentNetException(
            "unknown-task", $"'{capability}' has no such run for this user. It may belong to another user or agent, or have expired.");

    /// <summary>Returns the task in which an operator has last continued a failed run, or else the run itself.</summary>
    public async Task<TaskInfo> FollowRetriesAsync(TaskInfo run, CancellationToken stop)
    {
        if (run.State <= TaskState.Completed) return run;

        var later = await Tasks.FindAsync(new FindTasks { IdPrefix = run.Request.Id, Limit = MaxTries }, stop);
        return later.Where(task => task.Request.RetryOf.Contains(run.Request.Id)).MaxBy(task => task.Number) ?? run;
    }

    public async Task AnswerAsync(string questionId, ApprovalAnswer answer, CancellationToken stop)
    {
        if (await FindOwnAsync(questionId, stop) is not { Request: { IsQuestion: true, Addressee: TaskRequest.ToPerson } })
            throw new AgentNetException("unknown-task", "There is no such approval request for this user.");
        await inbox.AnswerAsync(questionId, answer, cancellationToken: stop);
    }

    /// <summary>Refuses the retry of a message that its caller has sent again, since both runs would have their effects.</summary>
    public async Task<string?> FindObstacleAsync(TaskInfo failed, CancellationToken cancellationToken)
    {
        var id = failed.Request.Id;
        var tries = await FindTriesAsync(id, cancellationToken);
        foreach (var later in tries.Where(other => other.Number > failed.Number && other.Request.RetryOf.Count == 0))
        {
            if (await renamed.SelectAsync(later.Request.Capability, [failed], cancellationToken) is not [])
                return $"The message of task '{id}' was sent again, so a retry would repeat its calls. See: agentnet task {later.Request.Id}";
        }

        return null;
    }

    /// <summary>Ends a run before it does anything if its message has an earlier run that its caller has not seen, since both were sent at once.</summary>
    public async Task ThrowIfSentTwiceAsync(TaskContext context)
    {
        if (context.Exchange is not { Entries.Count: 1, Info: { Request.RetryOf.Count: 0 } own } exchange) return;
        if (context.TaskHistory is { DryRun: not null } or { Finder: not null }) return;

        var stop = context.CancellationToken;
        var tries = await Retry.WhileUnavailableAsync(() => FindTriesAsync(own.Request.Id, stop), stop);
        var unseen = tries.Where(task => task.Number < own.Number && task.Number > (exchange.Input.Caller?.LastTry ?? 0));
        if (await renamed.SelectAsync(own.Request.Capability, [.. unseen], stop) is [var first, ..])
            throw new PermanentTaskException(SentTwice, $"The run has done nothing, since '{first.Request.Id}' has the same message.");
    }

    public async Task<TaskInfo?> FindOwnAsync(string id, CancellationToken stop) => IsOwnId(id)
        && await Retry.WhileUnavailableAsync(() => Tasks.FindAsync(new FindTasks { Ids = { id }, Limit = 1 }, stop), stop) is [var task]
        && task.Request.Person == Tenant.Current.Person ? task : null;

    private static AgentNetException WaitsAlready() =>
        new("duplicate-id", "This message waits already, in a run with other options or another history. Attach to that run, or use a new MessageId.");

    private static bool IsOwnId(string id) => !id.Contains('~') && TaskRequestRules.IsValidId(id);

    /// <summary>Returns the runs of the same message, which have the same first hash. None if the message has no id.</summary>
    private async Task<IReadOnlyList<TaskInfo>> FindTriesAsync(string id, CancellationToken stop)
    {
        if (!IsIdOfRun(TenantId.RemoveFromId(TenantId.TenantOf(id), id)) || !id.Contains(Try, StringComparison.Ordinal)) return [];

        var end = Math.Min(id.LastIndexOf(Prefix, StringComparison.Ordinal) + Prefix.Length + HashLength, id.Length);
        return await Tasks.FindAsync(new FindTasks { IdPrefix = id[..end], Limit = MaxTries }, stop);
    }
}
