using AgentNet.AI.Exchanges;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// Lets only one attempt at work without a history run functions. A later attempt could not tell which calls are done, so
/// the first one stores a claim before its first function begins.
/// </summary>
internal static class FirstCall
{
    private const string ClaimName = "first unrecorded call";

    /// <summary>Returns why this attempt must not run functions, or null if it has the claim now.</summary>
    public static async Task<string?> ClaimAsync(TaskContext task, string function)
    {
        var (payloads, stop) = (task.Services.GetRequiredService<PayloadStore>().Patient, task.CancellationToken);
        if (await Retry.WhileUnavailableAsync(() => FindEarlierTasksAsync(task), stop) is not { } earlier)
            return "an earlier try has expired, and may have run it";

        foreach (var id in earlier)
        {
            if (await payloads.FindAsync(Tenant.Current.Enter(id), ClaimName, stop) is { } found)
                return $"an earlier try has run {JsonSerializer.Deserialize<Claim>(found)!.Function}";
        }

        var own = new Claim(function, Guid.NewGuid());
        var kept = await payloads.AddAsync(task.TaskId, ClaimName, JsonSerializer.SerializeToUtf8Bytes(own), stop);
        return JsonSerializer.Deserialize<Claim>(kept) is { } other && other != own ? $"an earlier attempt has run {other.Function}" : null;
    }

    /// <summary>Returns the tasks that this one retries or replaces. Null if one has expired, and its claim with it.</summary>
    private static async Task<List<string>?> FindEarlierTasksAsync(TaskContext task)
    {
        var (tasks, stop) = (task.Services.GetRequiredService<TaskClient>(), task.CancellationToken);
        var exchange = task.Exchange;
        List<string> ids = [.. task.Request.RetryOf];
        for (var replaced = exchange?.Entries[0].Replaces; replaced is { } position;)
        {
            if (await exchange!.Services.Store.ReadAsync(exchange.Owner, position, 0, stop) is not [var first, ..]) break;

            ids.Add(first.TaskId!);
            replaced = first.Replaces;
        }

        for (var index = 0; index < ids.Count; index++)
        {
            if (await tasks.FindAsync(new FindTasks { Ids = { ids[index] }, Limit = 1 }, stop) is not [var found]) return null;

            ids.AddRange([.. found.Request.RetryOf.Except(ids)]);
        }

        return ids;
    }

    private sealed record Claim(string Function, Guid Attempt);
}
