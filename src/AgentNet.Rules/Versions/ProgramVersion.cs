using AgentNet.Messages;

namespace AgentNet.Versions;

/// <summary>One version of a program.</summary>
internal sealed record ProgramVersion(string Service, string Version)
{
    /// <summary>Returns the version that has begun a task and keeps it, or null if any version may continue the task.</summary>
    public static ProgramVersion? Keeping(TaskInfo task) =>
        LastRunOf(task) is { Route: { KeepsTask: true } route } last ? new(route.Service, last.Version) : null;

    /// <summary>Returns the last attempt that has reached the code of a version.</summary>
    public static Attempt? LastRunOf(TaskInfo task)
    {
        for (var index = task.Attempts.Count - 1; index >= 0; index--)
            if (task.Attempts[index] is { Version.Length: > 0, Problem: not { Code: VersionRoute.NotInVersion } } attempt) return attempt;
        return null;
    }

    public static ProgramVersion Parse(string text) => new(text[..text.LastIndexOf(' ')], text[(text.LastIndexOf(' ') + 1)..]);

    public override string ToString() => $"{Service} {Version}";
}
