using System.CommandLine;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Commands.Retries;

internal static class RetryCommand
{
    public static CliCommand Create()
    {
        var id = new Argument<string?>("ID")
        {
            Description = "The id of the failed or held task, or a unique prefix; left out to choose many by filters", Arity = ArgumentArity.ZeroOrOne,
        };
        var from = new Option<string?>("--from") { HelpName = "STEP", Description = "Do this step, call or stage again, and all after it: its name or number" };
        var reuse = new Option<bool>("--reuse") { Description = "For a held task: the call whose input has changed gets the earlier result" };
        var again = new Option<bool>("--again") { Description = "For a held task: the call whose input has changed runs again" };
        var skipUndo = new Option<bool>("--skip-undo") { Description = "For a task that is held at an undo: go on without that one" };
        var giveUp = new Option<bool>("--give-up") { Description = "For a task that is undoing its work: end it without any more undos" };
        var budget = BudgetOption.Create("A new budget instead of what is left");
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be kept and repeated, and change nothing" };
        var yes = new Option<bool>("--yes") { Description = "Do not ask before finished work is done again" };
        var wait = new Option<bool>("--wait") { Description = "Wait for the end, and print the result or how many have completed" };
        var filters = new TaskFilters("failed,timed-out (the default) or cancelled");
        var command = new CliCommand("retry", "Continues failed or held tasks, and keeps their finished work", "agentnet retry --state failed --dry-run")
        {
            id, from, reuse, again, skipUndo, giveUp, budget, dryRun, yes, wait, filters.All,
        };
        command.Validators.Add(typed =>
        {
            var (hasId, hasFilter) = (typed.GetResult(id) is { Tokens.Count: > 0 }, filters.All.Any(IsGiven));
            if (hasId && hasFilter)
                typed.AddError("Name one task by its ID, or many by filters, but not both.");
            else if (!hasId && !hasFilter)
                typed.AddError("Say which tasks: an ID, or a filter such as --state failed or --held.");
            else if (IsGiven(reuse) && IsGiven(again))
                typed.AddError("A call either gets its earlier result or runs again. Use --reuse or --again.");
            else if (hasFilter && !IsGiven(filters.Held) && (IsGiven(reuse) || IsGiven(again)))
                typed.AddError("--reuse and --again are for held tasks. Add --held.");
            else if ((IsGiven(skipUndo) || IsGiven(giveUp)) && ((Option[])[skipUndo, giveUp, from, reuse, again, budget]).Count(IsGiven) > 1)
                typed.AddError("Use either --skip-undo or --give-up, without --from, --reuse, --again and --budget.");
            else if (hasFilter && !IsGiven(filters.Held) && (IsGiven(skipUndo) || IsGiven(giveUp)))
                typed.AddError("--skip-undo and --give-up are for one task, or for held ones. Add --held.");
            else if (IsGiven(filters.Held) && (IsGiven(from) || IsGiven(budget)))
                typed.AddError("--from and --budget are for failed tasks. Leave them out with --held.");
            else if (IsGiven(filters.Run) && !IsGiven(filters.Held))
                typed.AddError("The failed tasks of a run are retried through the run. Give its id without --run.");
            else if (IsGiven(dryRun) && IsGiven(wait))
                typed.AddError("--dry-run starts nothing to wait for. Leave out --wait.");

            bool IsGiven(Option option) => typed.GetResult(option) is { Implicit: false };
        });
        command.SetAction(async context =>
        {
            // An unset variable in a script must not widen a filter to all tasks.
            var values = filters.Read(context).Append((Name: "from", Value: context.Get(from)));
            if (values.FirstOrDefault(option => option.Value?.Trim(' ', ',') == "").Name is { } empty)
                throw new AgentNetException("invalid-request", $"--{empty} is empty. Give it a value, or leave it out.");

            var body = new RetryBody(
                context.Get(from), context.Get(reuse), context.Get(again), context.Get(yes), context.Get(dryRun), BudgetOption.Read(context.Get(budget)))
            {
                SkipUndo = context.Get(skipUndo),
                GiveUp = context.Get(giveUp),
            };
            return context.Get(id) is null
                ? await new BulkRetry(context, body).RunAsync(filters, context.Get(wait))
                : await TaskPrefix.RunAsync(context, id!, body.DryRun ? null : "Retry", found => RetryOneAsync(context, found, body, context.Get(wait)));
        });
        return command;
    }

    private static async Task<int> RetryOneAsync(CommandContext context, string id, RetryBody body, bool waits)
    {
        var plan = await context.RetryAsync(id, body);
        if (waits)
        {
            if (!context.WantsJson) context.Tell(RetryOutput.Describe(plan, isDryRun: false, body.GiveUp));
            return await context.PrintEndAsync(await context.WaitForEndAsync(await context.GetAsync<TaskResource>($"/v1/tasks/{plan.RetryId}")));
        }

        var retry = plan.Existing ? await context.GetAsync<TaskResource>($"/v1/tasks/{plan.RetryId}") : null;
        context.Print(plan, () =>
        {
            if (body.DryRun) RetryOutput.ListOperations(plan, withKept: true).ForEach(context.Out.WriteLine);
            context.Out.WriteLine(RetryOutput.Describe(plan, body.DryRun, body.GiveUp));
            if (retry is not null && TaskOutput.SuggestRetry(retry) is { } next) context.Tell($"That task has not completed either. {next}");
            else if (!body.DryRun && !body.GiveUp) context.Tell($"See its result with: agentnet task {plan.RetryId} --wait");
        });
        return retry is not null && TaskOutput.HasFailed(retry) ? ExitCode.Failed : ExitCode.Done;
    }
}
