using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Durable.Operations;

/// <summary>Calls whose sub-task has ended and no longer counts, since its answer was rejected or its work taken back. Another one continues it.</summary>
internal sealed partial class CallOperation
{
    private const string Again = ".again-";

    /// <summary>Returns the id of the first sub-task of a call, and how many have followed it up to this one.</summary>
    public static (string First, int Repeats) SplitId(string id) =>
        id.LastIndexOf(Again, StringComparison.Ordinal) is > 0 and var at && int.TryParse(id.AsSpan(at + Again.Length), out var repeats)
            ? (id[..at], repeats)
            : (id, 0);

    public static string NextId(string id)
    {
        var (first, repeats) = SplitId(id);
        return $"{first}{Again}{repeats + 1}";
    }

    /// <summary>Returns true if the request is now that of the sub-task which continues this one.</summary>
    private async Task<bool> TryContinueAsync(TaskInfo ended)
    {
        var (id, isRejected) = (Tenant.Current.Enter(ended.Request.Id), _follower is not null && await _follower.TryContinueAsync(ended));
        if (ended.Request.ParentPool == "" || !History.WasUndone(id)) return isRejected;

        // The task that has taken it back knows which work must be done again.
        foreach (var parent in History.Run.Task.RetryOf)
        {
            var siblings = await Services.FindAsync(new FindTasks { ParentId = parent, Limit = int.MaxValue }, History.CancellationToken);
            var undoing = siblings.Values.FirstOrDefault(task => task.Request.TakesBack && Tenant.Current.Enter(task.Request.RetryOf[0]) == id);
            if (undoing is null) continue;

            _request.Id = NextId(id);
            _request.RetryOf.Clear();
            _request.RetryOf.Add([undoing.Request.Id, .. undoing.Request.RetryOf]);
            return true;
        }

        return isRejected;
    }
}
