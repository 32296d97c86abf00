using AgentNet.Common.Schemas;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Json.Pointer;

namespace AgentNet.Orchestration.Resuming;

/// <summary>Creates the request of a retry from the task that has failed.</summary>
internal static class RetryRequests
{
    /// <summary>Whether a task has ended without a result: it has failed, timed out or was cancelled.</summary>
    public static bool HasFailed(TaskInfo task) => task.State > TaskState.Completed;

    /// <summary>Whether a task runs none of the program's code, and so cannot be retried. The event of a question runs its handlers.</summary>
    public static bool IsOfNetwork(TaskRequest task) => task.Capability.StartsWith('.') && !QuestionEvents.Is(task);

    /// <summary>Returns the only id that a retry of this task can have, so a repeated request finds the same retry.</summary>
    public static string IdOf(TaskRequest failed)
    {
        // With the tenant, so that a long id is shortened in the same way for its tenant and for an operator.
        var first = Tenant.Current.Enter(failed.RetryOf.LastOrDefault() ?? failed.Id);
        return Tenant.Current.Leave(TaskIds.OfCall(first, $"retry-{failed.RetryOf.Count + 1}", time: 1));
    }

    /// <param name="input">The input of the failed task, decrypted.</param>
    public static TaskRequest Create(TaskInfo failed, Payload? input, DateTimeOffset now)
    {
        // A batch is what was accepted together, and clients that wait for it count its tasks.
        var request = new TaskRequest(failed.Request) { Id = IdOf(failed.Request), Input = input, BatchId = "", TraceParent = "", RetryFrom = "" };
        request.RetryOf.Insert(0, failed.Request.Id);
        if (failed.HasPriority) request.Priority = failed.Priority;
        if (request.Deadline <= now.ToUnixTimeMilliseconds()) request.Deadline = 0;

        // Only the deadline ends the attempts of an event.
        if (QuestionEvents.Is(request)) request.Deadline = now.ToUnixTimeMilliseconds() + QuestionEvents.TimeToLive;
        if (request.StartAt <= now.ToUnixTimeMilliseconds() || failed.AttemptCount > 0) request.StartAt = 0;
        return request;
    }

    /// <summary>Returns what a task has left of its budget.</summary>
    /// <exception cref="AgentNetException">A limit is used up. The rest would be 0, which means no limit.</exception>
    public static Budget? GetBudgetLeft(TaskInfo failed)
    {
        if (failed.Request.Budget?.Times(1 + failed.BudgetExtensions) is not { } budget) return null;

        var left = new Budget(budget);
        if (budget.Tokens > 0) left.Tokens -= failed.Usage?.Tokens ?? 0;
        if (budget.Cost > 0) left.Cost -= failed.Usage?.Cost ?? 0;
        if (budget.Time > 0) left.Time -= Math.Max(0, failed.EndedAt - failed.SubmittedAt - failed.WaitedForPersonUntil(failed.EndedAt));
        if ((budget.Tokens > 0 && left.Tokens <= 0) || (budget.Cost > 0 && left.Cost <= 0) || (budget.Time > 0 && left.Time <= 0))
        {
            throw new AgentNetException(
                "budget-exceeded",
                $"Task '{failed.Request.Id}' has used up its budget of {budget.Describe()}. Give the retry a new one, for example with --budget tokens=20000.");
        }

        return left;
    }

    /// <summary>Makes a request depend on the retry of a task instead of the task itself, also where its input refers to the result.</summary>
    public static void ReplaceDependency(TaskRequest request, string failedId, string retryId)
    {
        var references = request.UsesResults ? InputReference.FindAll(request.Input).Where(one => IsFailed(one.TaskId)).ToList() : [];
        request.Dependencies.Remove(failedId);
        if (!request.Dependencies.Contains(retryId)) request.Dependencies.Add(retryId);
        if (references.Count == 0) return;

        // An operator sees the tenant in all ids, and the input does not have it.
        var tenant = TenantId.TenantOf(failedId);
        var input = JsonNode.Parse(request.Input.Inline.Span);
        foreach (var reference in references)
            if (JsonPointer.Parse(reference.Place).TryEvaluate(input, out var place))
                place![ResultOf.Member] = TenantId.Remove(tenant, retryId) + reference.Path;
        request.Input = Payload.FromObject(input);

        bool IsFailed(string namedId) => TenantId.Add(TenantId.TenantOf(failedId), request.FindStoredId(namedId)) == failedId;
    }
}
