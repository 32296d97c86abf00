using AgentNet.Cli.Output;
using AgentNet.Common;
using AgentNet.Gateway.Tasks;
using AgentNet.Retries;

namespace AgentNet.Cli.Commands.Retries;

/// <summary>Shows what a retry does, and asks before it repeats finished work.</summary>
internal static class RetryOutput
{
    public const string Repeats = "Finished, and done again";
    public const string Remains = "Finished after the failure, and not undone";
    public const string StaysDone = "Stays done, without its undo";
    public const string FromAdvice = "If that work has undone an earlier step, as a refund does, repeat that step with --from.";

    private const int MaxListed = 20;

    /// <summary>Retries one task, unless this is a dry run or the user declines.</summary>
    public static async Task<RetryPlan> RetryAsync(this CommandContext context, string id, RetryBody body)
    {
        var path = $"/v1/tasks/{id}/retry";
        var plan = await context.PostAsync<RetryPlan>(path, body with { DryRun = true });
        if (body.DryRun || plan.Existing) return plan;

        // The node refuses a task whose dependencies have failed, so there is nothing to ask.
        var asks = plan is { NeedsConfirmation: true, FailedDependencies: [] };
        if (asks && !context.WantsJson) ListOperations(plan, withKept: false).ForEach(context.Tell);
        if (asks && !body.Confirm) await ConfirmAsync(context, $"Retry {plan.TaskId}?");
        return await context.PostAsync<RetryPlan>(path, body with { Confirm = asks });
    }

    /// <exception cref="CommandException">The user declines, or there is no terminal.</exception>
    public static async Task ConfirmAsync(CommandContext context, string question)
    {
        if (context.WantsJson || !await context.ConfirmAsync(question))
        {
            throw new CommandException(
                ExitCode.Refused, "confirmation-needed", "Nothing has changed. --dry-run shows what would be repeated or not undone, and --yes confirms it.");
        }
    }

    public static string Describe(RetryPlan plan, bool isDryRun, bool givesUp = false) => plan switch
    {
        { Existing: true } => $"{plan.TaskId} was retried already, as {plan.RetryId}.",
        { FailedDependencies: [_, ..] failed } => $"{plan.TaskId} depends on {string.Join(", ", failed)}, which must be retried first.",
        _ when givesUp => isDryRun ? $"{plan.TaskId} would end without any more undos." : $"{plan.TaskId} has ended without any more undos.",
        { IsHeld: true } => isDryRun ? $"{plan.TaskId} would go on." : $"{plan.TaskId} goes on.",
        _ => isDryRun ? $"{plan.TaskId} would continue as {plan.RetryId}." : $"{plan.TaskId} continues as {plan.RetryId}.",
    };

    public static List<string> ListOperations(RetryPlan plan, bool withKept) =>
    [
        .. List("Finished, and kept", withKept ? [.. plan.Kept.Select(LineOf)] : []),
        .. List("Undone, and done again", withKept ? [.. plan.Undone.Select(LineOf)] : []),
        .. List(StaysDone, [.. plan.NotUndone.Select(LineOf)]),
        .. List(Repeats, [.. plan.Again.Select(LineOf)]),
        .. List(Remains, [.. plan.AfterFailure.Select(LineOf)]),
        .. plan.AfterFailure.Count > 0 ? [FromAdvice] : Array.Empty<string>(),
    ];

    public static IEnumerable<string> List(string title, List<string> lines)
    {
        if (lines.Count == 0) yield break;

        yield return $"{title}:";
        foreach (var line in lines.Take(MaxListed)) yield return $"  {SafeText.OfLine(line)}";
        if (lines.Count > MaxListed) yield return $"  and {lines.Count - MaxListed} more, which --json shows";
    }

    private static string LineOf(TaskOperation operation) =>
        (operation.Number > 0 ? $"{operation.Number} " : "") + $"{operation.Kind} {operation.Name}"
        + (operation is { Number: 0, TaskId: { } task } ? $" ({task})" : "") + (operation.Note is { } note ? $": {note}" : "");
}
