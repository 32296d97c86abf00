using System.CommandLine;
using System.Text.RegularExpressions;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>Finds a task by the beginning of its id. See docs/ai/steps.md.</summary>
internal static partial class TaskPrefix
{
    private const int MaxRead = 100;
    private const int MaxListed = 10;
    private const int MinDigits = 6;

    /// <summary>Runs a command for the task with this id, or else for the only task whose id it abbreviates.</summary>
    /// <param name="change">What the command does to the task, such as "Cancel"; null if it only reads.</param>
    /// <param name="run">Gets the id for use in a path.</param>
    public static async Task<int> RunAsync(CommandContext context, Argument<string> id, string? change, Func<string, Task<int>> run, Kind? kind = null)
    {
        kind ??= Kind.AnyTask;
        try
        {
            return await run(context.GetId(id));
        }
        catch (AgentNetHttpException unknown) when (unknown.Code == kind.UnknownCode)
        {
            if (await FindAsync(context, context.Get(id), kind) is not { } task) throw;

            if (change is not null && (context.WantsJson || !await context.ConfirmAsync($"{change} {Describe(task)}?")))
                throw new CommandException(ExitCode.Refused, "confirmation-needed", $"Nothing has changed. Name the {kind.Name} by its whole id: {task.Id}");

            return await run(Uri.EscapeDataString(task.Id));
        }
    }

    /// <summary>Returns the whole id for a filter that only reads. A text that abbreviates no id stays as it is, since its task may be deleted.</summary>
    public static async Task<string?> ExpandAsync(CommandContext context, string? typed) =>
        typed is null ? null : (await FindAsync(context, typed, Kind.AnyTask, isFilter: true))?.Id ?? typed;

    /// <summary>
    /// Whether a prefix cannot be meant as an id of its own. A script that asks for the missing "order-1" must not get "order-17", but no script
    /// asks for a part of a generated id. A user's application knows the id of their task without its last part, which stands for the user.
    /// </summary>
    internal static bool Abbreviates(string prefix, string id) => Generated().Matches(id).Any(part =>
        prefix.Length >= part.Index + MinDigits
        && (prefix.Length < part.Index + part.Length || (prefix.Length == part.Index + part.Length && MarkOfPerson().IsMatch(id[prefix.Length..]))));

    /// <summary>Whether an id has a part only within a longer number that a program has chosen, as "order-170" has "order-17".</summary>
    internal static bool CutsNumber(string part, string id) => Regex.Matches(id, Regex.Escape(part)).All(found =>
        IsInNumber(id, found.Index) || IsInNumber(id, found.Index + found.Length));

    private static bool IsInNumber(string id, int cut) =>
        cut > 0 && cut < id.Length && char.IsAsciiDigit(id[cut - 1]) && char.IsAsciiDigit(id[cut])
        && !Generated().Matches(id).Concat(HashOfCall().Matches(id)).Any(part => cut > part.Index && cut < part.Index + part.Length);

    /// <summary>Returns null if the node's own error says it all.</summary>
    private static async Task<TaskResource?> FindAsync(CommandContext context, string typed, Kind kind, bool isFilter = false)
    {
        var prefix = typed.EndsWith('…') ? typed[..^1] : typed.EndsWith("...", StringComparison.Ordinal) ? typed[..^3] : typed;
        if (prefix == "" || await SearchAsync(context, prefix) is not { Tasks: [_, ..] } page || page.Tasks.Any(task => task.Id == typed)) return null;

        var found = page.Tasks.Where(task => kind.Includes(task) && !page.Tasks.Any(other => IsNamedAfter(task, other))).ToList();
        var isMeant = prefix != typed || found.Exists(task => Abbreviates(prefix, task.Id));
        if (found.Count == 0 || (isFilter && !isMeant)) return null;

        var isUnique = found.Count == 1 && page.NextPageToken is null;
        if (isMeant && isUnique) return found[0];

        var list = string.Concat(found.Take(MaxListed).Select(task => $"\n  {Describe(task)}"))
            + (found.Count > MaxListed || page.NextPageToken is not null ? "\n  and more" : "");
        if (isMeant) throw new CommandException(ExitCode.Refused, "ambiguous-task", $"Several ids begin with '{prefix}':{list}\nType more of the id.");

        var advice = isUnique ? $"Type the whole id, or mark the prefix with three dots: {prefix}..." : "Type the whole id.";
        throw new CommandException(ExitCode.Refused, kind.UnknownCode, $"There is no {kind.Name} '{typed}'. These ids begin with it:{list}\n{advice}");
    }

    /// <summary>Retries, and the tasks that report a question, take their ids from another task.</summary>
    private static bool IsNamedAfter(TaskResource task, TaskResource other) => task.RetryOf?.Contains(other.Id) == true
        || (task.Capability.StartsWith('.') && task.Id.StartsWith($"{other.Id}.", StringComparison.Ordinal));

    private static async Task<TaskPageResource?> SearchAsync(CommandContext context, string prefix)
    {
        try
        {
            return await context.GetAsync<TaskPageResource>("/v1/tasks", ("idPrefix", prefix), ("pageSize", $"{MaxRead}"));
        }
        catch (AgentNetHttpException refused) when (refused.StatusCode is not null)
        {
            // Nodes of earlier releases do not know the parameter.
            return null;
        }
    }

    private static string Describe(TaskResource task) =>
        SafeText.OfLine($"{task.Id} ({task.Capability}, {TaskOutput.StateOf(task)}{(task.Title is null ? "" : $": {task.Title}")})");

    [GeneratedRegex("[0-9a-f]{24,}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex Generated();

    [GeneratedRegex(@"\.[0-9a-f]{16}\b")]
    private static partial Regex HashOfCall();

    [GeneratedRegex("^-p[0-9a-f]{24}$")]
    private static partial Regex MarkOfPerson();

    /// <summary>The tasks that a command takes.</summary>
    /// <param name="UnknownCode">The node's error for an id that names none of them.</param>
    internal sealed record Kind(string Name, string UnknownCode, Func<TaskResource, bool> Includes)
    {
        public static Kind AnyTask { get; } = new("task", "unknown-task", _ => true);
    }
}
