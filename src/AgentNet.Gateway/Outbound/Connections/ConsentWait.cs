using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.People;
using AgentNet.Tasks.People;
using AgentNet.Tasks.Waits;
using AgentNet.Workers;

namespace AgentNet.Gateway.Connections;

/// <summary>Ends the attempt of a connected tool whose person lacks a token or a scope. The task asks them, and sleeps until they have answered.</summary>
internal sealed class ConsentWait(AccessTokenFinder tokens, TaskClient tasks, WorkerClient workers, StoreFormat format, AgentNetOptions options)
{
    // A server may name one missing scope after the other, but not without end.
    private const int MaxScopeQuestions = 3;

    private static readonly string Call = TaskIds.Hash("consent"u8.ToArray());
    private static readonly string ScopeCall = TaskIds.Hash("scope"u8.ToArray());

    public async Task BeginAsync(RunAttempt run, ConsentNeededException needed, CancellationToken cancellationToken)
    {
        var work = new WorkToken(run.AgentId, run.Attempt);
        try
        {
            var question = await Retry.WhileUnavailableAsync(() => AskAsync(run.Task, needed, cancellationToken), cancellationToken);
            if (options.Tasks.SleepOnCalls) await tasks.AllowSleepingTreesAsync(cancellationToken);
            var sleep = new AttemptResult
            {
                Sleeps = true,
                RetryAfter = (long)SignalRules.LongestWait.TotalMilliseconds,
                AwaitedQuestions = { question },
                MayLeaveMemory = format.IsInUse(Feature.SleepingTrees),
            };
            await workers.EndAsync(work, sleep, cancellationToken);
        }
        catch (Exception failure) when (failure is PermanentTaskException or AgentNetException { Code: not "attempt-lost" })
        {
            var problem = failure is AgentNetException refused ? refused.Problem : Problem.Of((PermanentTaskException)failure);
            await workers.FailAsync(work, problem, isPermanent: failure is PermanentTaskException, cancellationToken);
        }
    }

    /// <summary>Returns the id of the open question. The questions of a task are numbered, so each attempt finds those of the earlier ones.</summary>
    private async Task<string> AskAsync(TaskRequest task, ConsentNeededException needed, CancellationToken cancellationToken)
    {
        var (request, lacksScope) = (needed.Request, needed.Scopes is not null);
        using var scope = Tenant.UseFor(task);
        for (var number = 1; ; number++)
        {
            var id = TaskIds.OfCall(task.Id, lacksScope ? ScopeCall : Call, number);
            if (await tasks.FindAsync(new FindTasks { Ids = { id }, Limit = 1 }, cancellationToken) is not [var asked])
            {
                if (needed.Scopes is { } scopes) await DemandScopesAsync(request, scopes, number, cancellationToken);

                var question = new TaskRequest
                {
                    Id = id,
                    Capability = Question.Capability,
                    Input = tokens.CreateQuestion(request, lacksScope).ToPayload(),
                    ParentId = task.Id,
                    Person = task.Person,
                    Addressee = TaskRequest.ToPerson,
                    TraceParent = task.TraceParent,
                };
                await tasks.SubmitAsync(question, cancellationToken);
                return id;
            }

            if (asked.EndedAt == 0) return id;
            if (asked.State != TaskState.Completed || await tasks.ReadAsync<Answer>(asked.Result, cancellationToken) is not { Text: AccessTokenFinder.Done })
                throw AccessTokenFinder.Declined(request.Connection);
        }
    }

    /// <summary>Prepares a task's question with this number, or fails the task if another consent would not help.</summary>
    private async Task DemandScopesAsync(AccessTokenRequest request, string[] scopes, int number, CancellationToken cancellationToken)
    {
        var isNew = number <= MaxScopeQuestions && await tokens.DemandScopesAsync(request, scopes, cancellationToken);
        if (isNew || number == 1) return;

        var named = scopes.Length > 0 ? $"'{string.Join(' ', scopes)}'" : "that the tool needs";
        var code = options.Has(Change.MissingScopeHasCode) ? "scope-missing" : "tool-failed";
        throw new PermanentTaskException(code, $"The person was asked again, and their {request.Connection} account still lacks the scope {named}.");
    }
}

/// <summary>Thrown by a call for which a person must connect their account.</summary>
internal sealed class ConsentNeededException(AccessTokenRequest request) : Exception($"The person has no token for '{request.Connection}'.")
{
    public AccessTokenRequest Request => request;

    /// <summary>The scopes that the server demands. Null if the person has no token, and empty if the server names none.</summary>
    public string[]? Scopes { get; init; }
}
