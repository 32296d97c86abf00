using System.Globalization;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>The position at which a page of tasks begins. The tasks are divided into windows in the order of their submission, and sorted by their last change within each.</summary>
/// <param name="Before">The window contains tasks with lower numbers than this; 0 for the newest window.</param>
/// <param name="ChangedAt">When the last task of the previous page changed; 0 at the beginning of a window.</param>
/// <param name="Number">The number of that task.</param>
internal sealed record ListPosition(long Before = 0, long ChangedAt = 0, long Number = 0)
{
    /// <summary>The number of tasks in a window.</summary>
    public const int Window = 1000;

    /// <summary>Returns null for a token that no page has returned.</summary>
    public static ListPosition? Parse(string token)
    {
        if (token == "") return new ListPosition();

        var parts = token.Split('.').Select(part => long.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1).ToList();
        return parts.Contains(-1) ? null : parts switch { [var before] => new(before), [var before, var at, var number] => new(before, at, number), _ => null };
    }

    public ListPosition After(TaskInfo last) => new(Before, TaskView.ChangedAt(last), last.Number);

    public bool IsBefore(TaskInfo task) => ChangedAt == 0 || (TaskView.ChangedAt(task), task.Number).CompareTo((ChangedAt, Number)) < 0;

    public override string ToString() => ChangedAt == 0 ? $"{Before}" : $"{Before}.{ChangedAt}.{Number}";
}
