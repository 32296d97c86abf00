using System.Buffers;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;
using AgentNet.Zones;
using Google.Protobuf.Collections;
using Semver;

namespace AgentNet.Tasks;

/// <summary>The rules that every task request must satisfy.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TaskRequestRules
{
    public const int MaxIdLength = 200;

    // In UTF-8, this stays below the maximum size of a PostgreSQL index entry.
    private const int MaxNameLength = 800;

    private static readonly SearchValues<char> IdCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-");

    private const long MaxTime = 10L * 365 * 24 * 60 * 60 * 1000;

    /// <summary>The last time that can be written as a date.</summary>
    internal static readonly long LastTime = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Returns how many milliseconds an attempt may take. A short timeout of the task does not apply to its undos.</summary>
    internal static long TimeoutOf(TaskRequest request, TaskOptions options, bool isUndoing) =>
        request.Timeout > 0 && !isUndoing ? request.Timeout : Math.Max(request.Timeout, (long)options.Timeout.TotalMilliseconds);

    public static Problem? Check(TaskRequest request)
    {
        if (!IsValidId(request.Id))
            return new Problem("invalid-id", $"'{request.Id}' is not a task id. Use 1 to {MaxIdLength} letters, digits, '.', '_' and '-'.");
        if (request.Capability == "")
            return new Problem("invalid-request", "The task names no capability. `agentnet agents` lists them.");
        if (request.Person != "" && !PersonId.IsValid(request.Person))
            return new Problem("invalid-request", PersonId.Advice);
        if (request.HasPriority && request.Priority is < 0 or > 10)
            return new Problem("invalid-request", $"The priority is {request.Priority}. Use 0 to 10; larger comes first.");
        if (request.HasMaxRetries && request.MaxRetries < 0)
            return new Problem("invalid-request", $"maxRetries is {request.MaxRetries}. Use 0 for a single attempt.");
        if (request.Timeout < 0 || request.RetryDelay < 0 || request.MaxRetryDelay < 0 || request.Deadline < 0)
            return new Problem("invalid-request", "A timeout, delay or deadline is negative. Leave it out for the default.");
        if (request.StartAt < 0 || request.StartAt > LastTime)
            return new Problem("invalid-request", "The time to start is not a date. It is given in milliseconds since 1970.");
        if (request.Deadline > 0 && request.Deadline <= request.StartAt)
            return new Problem("invalid-request", $"The deadline, {DateTimeOffset.FromUnixTimeMilliseconds(request.Deadline):u}, is not after the time to start, {DateTimeOffset.FromUnixTimeMilliseconds(request.StartAt):u}. Choose a later deadline, or none.");
        if (request.StartAt > 0 && request.Capability == OpenTask.QuestionCapability)
            return new Problem("invalid-request", "A question cannot start later. Submit it when it is to be asked.");
        if (request.Timeout > MaxTime || request.RetryDelay > MaxTime || request.MaxRetryDelay > MaxTime)
            return new Problem("invalid-request", "A timeout or delay is longer than ten years. Both are in milliseconds.");
        if (request.Budget is { } budget && (budget.Tokens < 0 || budget.Cost < 0 || budget.Time < 0 || budget.Depth < 0))
            return new Problem("invalid-request", "A part of the budget is negative. Leave out limits that you do not need.");
        if (request.Agent.StartsWith('@') || request.Agent.EndsWith('@'))
            return new Problem("invalid-request", $"'{request.Agent}' is not a thread. Write it like 'greeter@alice'.");
        if (request.Tags.Count > 0 && request.Tags.FirstOrDefault(tag => tag == "" || tag.Contains(',')) is { } wrong)
            return new Problem("invalid-request", $"'{wrong}' is not a tag. Give each tag on its own, without commas.");
        if (request.Agent.Length > MaxNameLength || request.BatchId.Length > MaxNameLength)
            return new Problem("invalid-request", $"The name of the batch or thread is too long. Use at most {MaxNameLength} characters.");
        if (HasNul(request.Agent) || HasNul(request.BatchId) || HasNul(request.Name) || HasNul(request.Labels) || HasNul(request.Tags))
            return new Problem("invalid-request", "The agent, batch, name, a label or a tag contains the character U+0000. Remove it.");
        if (request.Dependencies.Count > 0 && request.Dependencies.FirstOrDefault(id => !IsValidId(id)) is { } unknown)
            return new Problem("dependency-unknown", $"There is no task '{unknown}': ids have 1 to {MaxIdLength} letters, digits, '.', '_' and '-'.");
        if (request.Region != "" && !Location.IsValidName(request.Region))
            return new Problem("invalid-request", $"'{request.Region}' is not a region. {Location.Advice}");
        if (request.VersionRange != "" && !SemVersionRange.TryParse(request.VersionRange, out _))
            return new Problem("invalid-request", $"'{request.VersionRange}' is not a version range. Write it like '>=1.2.0 <2.0.0'.");
        return null;
    }

    /// <summary>Whether this is a valid id, with or without a tenant.</summary>
    public static bool IsValidId(string id)
    {
        var start = id.IndexOf('~') + 1;
        if (start > 0 && !TenantId.IsValid(id[..(start - 1)])) return false;

        var own = id.AsSpan(start);
        return own.Length is > 0 and <= MaxIdLength && !own.ContainsAnyExcept(IdCharacters) && own.ContainsAnyExcept('.');
    }

    // PostgreSQL cannot store the character U+0000, and SQLite stops searching at it.
    private static bool HasNul(string text) => text.Contains('\0');

    // Avoids an allocation for empty lists, which most tasks have.
    private static bool HasNul(RepeatedField<string> texts) => texts.Count > 0 && texts.Any(HasNul);
}
