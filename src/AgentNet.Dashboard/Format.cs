using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Dashboard;

/// <summary>Formats values for people.</summary>
internal static partial class Format
{
    /// <summary>Returns a name in words, such as "in progress".</summary>
    public static string Word(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()).Replace('-', ' ');

    public static string Word(TaskState state) => TaskStateName.Of(state);

    public static string Word(AgentStatus status) => status switch
    {
        AgentStatus.Inactive => "paused",
        AgentStatus.Maintenance => "draining",
        _ => Word((Enum)status),
    };

    /// <summary>Returns the name of a conversation as its person knows it: "support@main", without their hash and tenant. Others keep their names.</summary>
    public static string Agent(string id) => PersonId.FindInAgent(id) is not "" and var mark
        ? WithShortIds(PersonId.RemoveFromAgent(mark, TenantId.RemoveFromAgent(TenantId.TenantOf(id), id)))
        : id;

    /// <summary>Abbreviates the hashes in a sentence. Those in commands stay, since people copy them.</summary>
    public static string WithShortIds(string text) => CommandOrHashEnd().Replace(text, found => found.Value[0] == '`' ? found.Value : "…");

    /// <summary>Returns "3 attempts" for a task that was tried again, and otherwise null. Waking from a sleep does not count.</summary>
    public static string? Attempts(TaskInfo task) =>
        Math.Max(task.Failures, 1 + task.Attempts.SkipLast(1).Count(attempt => !attempt.HasPaused)) is > 1 and var count ? $"{count} attempts" : null;

    /// <summary>Returns the names of the tools that have thrown in a task, or null.</summary>
    public static string? FailedTools(TaskInfo task) =>
        task.Steps.Where(step => step.Failed).Select(step => step.What).Distinct().ToList() is [_, ..] tools ? string.Join(", ", tools) : null;

    public static string Duration(TimeSpan time) => Duration(time.TotalMilliseconds);

    public static string Duration(double milliseconds) => milliseconds switch
    {
        < 1000 => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, milliseconds):0} ms"),
        < 60_000 => string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0.0} s"),
        < 3_600_000 => $"{(int)milliseconds / 60_000} min {(int)milliseconds / 1000 % 60} s",
        < 86_400_000 => $"{(long)milliseconds / 3_600_000} h {(long)milliseconds / 60_000 % 60} min",
        _ => $"{(long)milliseconds / 86_400_000} d {(long)milliseconds / 3_600_000 % 24} h",
    };

    public static string Rate(double perSecond) => perSecond switch
    {
        0 => "0",
        < 10 => perSecond.ToString("0.0", CultureInfo.InvariantCulture),
        _ => perSecond.ToString("N0", CultureInfo.InvariantCulture),
    };

    [GeneratedRegex("`[^`]*`|(?<=[0-9a-f]{6})[0-9a-f]{16,}")]
    private static partial Regex CommandOrHashEnd();
}
