using System.CommandLine;
using System.Text;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Cli.Output;
using AgentNet.Durable.Operations;
using AgentNet.Gateway.Cluster;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;
using AgentNet.Tasks.Waits;

namespace AgentNet.Cli.Commands.Tasks;

internal static class TaskCommand
{
    private const int MaxInputLength = 500;

    public static CliCommand Create()
    {
        var id = new Argument<string?>("ID")
        {
            Description = "The task's id, or a unique prefix such as chat-5f0c12 or order-1...; by default the newest task that is not a sub-task",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var wait = new Option<bool>("--wait") { Description = "Wait for its end and print the result" };
        var cancel = new Option<bool>("--cancel") { Description = "Cancel the task and its sub-tasks" };
        var reason = new Option<string?>("--reason") { HelpName = "TEXT", Description = "The reason for cancelling" };
        var priority = new Option<int?>("--priority") { HelpName = "N", Description = "Change its priority while it waits: 0 to 10, larger first", CustomParser = Number.Between(0, 10) };
        var start = new Option<bool>("--start") { Description = "Start it now, although it was to start later" };
        var timeline = new Option<bool>("--timeline") { Description = "Show everything that happened to the task: when, where and why" };
        var history = new Option<bool>("--history") { Description = "List its calls, steps and waits, or its stages, with their numbers" };
        var steps = new Option<bool>("--steps") { Description = "Show its prompts, answers, arguments, results and stack traces; --step N shows all of one" };
        var step = new Option<string?>("--step") { HelpName = "NUMBER", Description = "Show all of one step, by its number or name" };
        var input = new Option<bool>("--input") { Description = "Print only its input, of any size" };
        var export = new Option<bool>("--export") { Description = "Print its history with all content, as a file for tests that replay it" };
        var command = new CliCommand("task", "Shows a task, waits for it, or cancels it", "agentnet task answer --wait")
        {
            id, wait, cancel, reason, priority, start, timeline, history, steps, step, input, export,
        };
        command.Validators.Add(typed =>
        {
            Option[] actions = [wait, cancel, priority, start, timeline, history, steps, step, input, export];
            var given = actions.Where(option => typed.GetResult(option) is { Implicit: false }).ToList();
            if (given is [var other, .., var last] && actions.IndexOf(last) >= actions.IndexOf(history))
                typed.AddError($"Use {last.Name} without {other.Name}.");
        });
        command.SetAction(RunAsync);
        return command;

        async Task<int> RunAsync(CommandContext context)
        {
            var change = context.Get(cancel) ? "Cancel" : context.Get(start) ? "Start" : context.Get(priority) is null ? null : "Change the priority of";
            return context.Get(id) is null
                ? await RunForAsync(context, await FindNewestAsync(context, changes: change is not null))
                : await TaskPrefix.RunAsync(context, id!, change, found => RunForAsync(context, found));
        }

        async Task<int> RunForAsync(CommandContext context, string taskId)
        {
            var path = $"/v1/tasks/{taskId}";
            if (context.Get(cancel))
            {
                var cancelled = await context.PostAsync<CancelledResource>($"{path}/cancel", new CancelBody(context.Get(reason)));
                var undoes = !context.WantsJson && (await context.GetAsync<TaskResource>(path)).IsUndoing == true;
                context.Print(cancelled, undoes ? "The task undoes its work, and then ends." : cancelled.Cancelled == 0 ? "The task had already ended." : "Cancelled.");
                return ExitCode.Done;
            }

            if (context.Get(history)) return await PrintHistoryAsync(context, path);
            if (context.Get(steps)) return await StepOutput.PrintAllAsync(context, path);
            if (context.Get(step) is { } chosen) return await StepOutput.PrintOneAsync(context, path, chosen);
            if (context.Get(input) || context.Get(export))
            {
                var content = context.Get(input) ? context.GetContentAsync($"{path}/input") : context.GetContentAsync($"{path}/export", HttpMethod.Post);
                context.Out.WriteLine(Encoding.UTF8.GetString(await content));
                return ExitCode.Done;
            }

            var task = context.Get(priority) is { } changed ? await context.PostAsync<TaskResource>($"{path}/priority", new PriorityBody(changed)) : await context.GetAsync<TaskResource>(path);
            if (context.Get(start)) task = await context.PostAsync<TaskResource>($"{path}/start");
            if (context.Get(wait)) return await context.PrintEndAsync(await context.WaitForEndAsync(task));

            var cluster = await context.GetAsync<ClusterResource>("/v1/cluster");
            var waits = await WaitingReason.FindAsync(context, task);
            var asked = context.Get(timeline) ? (await context.GetAsync<TaskPageResource>("/v1/tasks", ("parent", task.Id))).Tasks : [];
            context.Print(task, () =>
            {
                if (context.Get(timeline)) context.PrintTable(["TIME", "WHAT", "AGENT", Column.Optional("NODE"), Column.Optional("EPOCH"), "WHY"], TimelineOf(task, asked, cluster));
                else context.PrintFields(FieldsOf(task, cluster, waits));
            });
            return ExitCode.Done;
        }
    }

    private static async Task<int> PrintHistoryAsync(CommandContext context, string path)
    {
        var history = await context.GetAsync<TaskHistoryResource>($"{path}/history");
        context.Print(history, () => context.PrintTable(
            ["NUMBER", "KIND", "NAME", "STATE", "NOTE"],
            history.Operations.Select(one => new[] { one.Number > 0 ? $"{one.Number}" : "", one.Kind, one.Name, one.State, one.Note ?? one.TaskId })));
        return ExitCode.Done;
    }

    /// <summary>Returns the newest task that is not a sub-task. To change a task, its id is required.</summary>
    private static async Task<string> FindNewestAsync(CommandContext context, bool changes) =>
        changes ? throw new AgentNetException("invalid-request", "Say which task: agentnet task ID --cancel")
        : (await context.GetAsync<TaskPageResource>("/v1/tasks")).Tasks.FirstOrDefault(task => task.ParentId is null)?.Id
            ?? throw new CommandException(ExitCode.Refused, "unknown-task", "There are no tasks yet. Try: agentnet ask calculate expression=\"6*7\"");

    private static IEnumerable<(string Name, string? Value)> FieldsOf(TaskResource task, ClusterResource cluster, string? waits) =>
    [
        ("id", task.Id),
        ("name", task.Name),
        ("capability", task.Capability),
        ("state", waits is null ? TaskOutput.StateOf(task) : $"{TaskOutput.StateOf(task)}: {waits}"),
        ("undo", task.IsUndoing == true ? "the task undoes its work, and then ends" : null),
        ("input", InputOf(task)),
        ("progress", task is { FinishedAt: null, Progress: { } progress } ? $"{progress.Fraction:P0} {progress.Message}" : null),
        ("question", task.AsksPersonSince is { } asked ? $"waits for an answer since {Format.Time(asked)}: agentnet inbox" : null),
        ("submitted by", task.Client),
        ("priority", task.FinishedAt is null ? $"{task.Priority}" : null),
        ("agent", task.AgentId is null ? null : $"{task.AgentId} on {Format.NodeOf(task.Node, cluster)}{(task.Attempts[^1].Choice is { } choice ? $": {choice}" : "")}"),
        ("used", task.Usage is null ? null : UsageOf(task.Usage, task.Budget)),
        ("by member", UsageByMember(task)),
        ("may use", task.Only is null ? null : task.Only.Count == 0 ? "nothing" : $"only {string.Join(", ", task.Only)}"),
        ("untrusted", task.Untrusted is null ? null : $"has read {string.Join(", ", task.Untrusted)}"),
        ("region", task.Region),
        ("refused", RefusalsOf(task)),
        ("failed tools", FailedToolsOf(task)),
        .. WarningsOf(task).Where(step => task.IsHeld != true || task.Problem?.Message.StartsWith(step.What, StringComparison.Ordinal) != true)
            .Select(step => ("warning", (string?)$"{step.What} ({TaskStep.FindWarningCode(step.Name)})")).Distinct(),
        ("attempts", task.Attempt > 1 ? $"{task.Attempt}, of which {CountFailures(task)} failed and {task.Crashes} died with their process" : null),
        ("next attempt", task.RetryAt is null || task.AsleepSince is not null ? null : Format.Time(task.RetryAt)),
        ("submitted", Format.Time(task.SubmittedAt)),
        ("finished", task.FinishedAt is null ? null : $"{Format.Time(task.FinishedAt)}, after {Format.Duration((task.FinishedAt - task.SubmittedAt)!.Value.TotalMilliseconds)}"),
        ("asked for by", task.ParentId),
        ("retry of", task.RetryOf is [var failed, ..] ? $"{failed}{(task.RetryFrom is { } step ? $", from {step}" : "")}" : null),
        ("retried as", task.RetriedAs),
        ("waits for", task.Dependencies is null ? null : string.Join(", ", task.Dependencies)),
        ("person", task.Person),
        ("labels", task.Labels is null ? null : string.Join(", ", task.Labels.Select(label => $"{label.Key}={label.Value}"))),
        ("problem", task.Problem is null ? null : $"{task.Problem.Message} ({task.Problem.Code})"),
        ("result", task.Result is null ? task.ResultPath is null ? null : $"agentnet task {task.Id} --wait" : Format.Result(task.Result.Utf8.Span)),
        ("", Authorship.Of(task) is { } author ? $"({author})" : null),
        ("next", task switch
        {
            { IsHeld: true, IsUndoing: true } => $"agentnet retry {task.Id}, with --skip-undo or --give-up if the undo cannot succeed",
            { HeldFor: "call-changed" } => $"update the program, or: agentnet retry {task.Id}, with --reuse or --again",
            { MayDropCall: true } => $"update the program, or drop the call: agentnet retry {task.Id} --again",
            { HeldFor: "stored-data-mismatch" } => "run a version of the program that accepts the stored data",
            { IsHeld: true } => $"update the program, or see what going on would do: agentnet retry {task.Id} --reuse --dry-run",
            { Capability: ".message", State: TaskState.Failed or TaskState.TimedOut } => $"agentnet deadletters resend {task.Id}",
            { Capability: ['.', ..] } => null,
            { ParentId: null, RetriedAs: null, Problem.Code: "signal-mismatch" } when TaskOutput.HasFailed(task) =>
                $"send a correct signal, then: agentnet retry {task.Id} --from NAME/KEY",
            { ParentId: null, RetriedAs: null } when TaskOutput.HasFailed(task) => $"agentnet retry {task.Id}",
            _ => null,
        }),
    ];

    /// <summary>Undos have retries of their own, so the counter of a task begins again with them. The last attempt has the state of its task.</summary>
    private static int CountFailures(TaskResource task) =>
        Math.Max(task.Failures, task.Attempts.SkipLast(task.FinishedAt is null ? 0 : 1).Count(run => run.Outcome is TaskState.Failed or TaskState.TimedOut));

    private static string? InputOf(TaskResource task) =>
        task.Input is { Utf8.Length: <= MaxInputLength } input ? Encoding.UTF8.GetString(input.Utf8.Span)
        : task.InputPath is null ? null
        : $"agentnet task {task.Id} --input";

    private static IEnumerable<StepResource> WarningsOf(TaskResource task) => (task.Steps ?? []).Where(step => TaskStep.FindWarningCode(step.Name) is not null);

    /// <summary>Returns what the task tried to use although it may not.</summary>
    private static string? RefusalsOf(TaskResource task) =>
        task.Steps?.Where(step => TaskStep.IsRefusal(step.Name)).Select(step => step.What).Distinct().ToList() is { Count: > 0 } refused
            ? $"{string.Join(", ", refused)}: the task may not use this"
            : null;

    /// <summary>The model gets a result for a tool that throws, so the task usually completes.</summary>
    private static string? FailedToolsOf(TaskResource task) =>
        task.Steps?.Where(step => step.IsFailed == true).Select(step => step.What).Distinct().ToList() is { Count: > 0 } failed
            ? $"{string.Join(", ", failed)}: agentnet task {task.Id} --steps"
            : null;

    private static string UsageOf(UsageResource used, BudgetBody? budget = null)
    {
        var tokens = $"{used.InputTokens + used.OutputTokens:N0}{(budget?.Tokens is { } most ? $" of {most:N0}" : "")} tokens";
        return used.Cost == 0 && budget?.Cost is null ? tokens : $"{tokens}, cost {used.Cost:0.00##}{(budget?.Cost is { } limit ? $" of {limit:0.00##}" : "")}";
    }

    private static string? UsageByMember(TaskResource task)
    {
        var members = (task.Steps ?? []).Where(step => step is { Member: not null, Usage: not null }).GroupBy(step => step.Member, step => step.Usage!)
            .Select(used => $"{used.Key}: {UsageOf(new(used.Sum(one => one.InputTokens), used.Sum(one => one.OutputTokens), used.Sum(one => one.Cost)))}")
            .ToList();
        return members.Count == 0 ? null : string.Join("; ", members) + StepText.DescribeLimit(task.Steps!.Count);
    }

    private static string OutcomeOf(AttemptResource attempt) => attempt switch
    {
        { Problem.Code: TaskDeclinedException.Code or TaskPostponedException.Code or "held" } => attempt.Problem.Code,
        { Outcome: null, Problem.Code: "cancelled" or "parent-ended" } => "stopped",
        { IsLate: not true, Outcome: { } outcome } => Format.Word(outcome),

        // All others have a reason.
        { Problem: null } => "sleeps",
        _ => "given to another agent",
    };

    private static IEnumerable<string?[]> TimelineOf(TaskResource task, IEnumerable<TaskResource> asked, ClusterResource cluster)
    {
        var events = new List<(DateTimeOffset At, string What, AttemptResource? Attempt, string? Why)> { (task.SubmittedAt!.Value, "submitted", null, null) };
        foreach (var attempt in task.Attempts)
        {
            if (attempt.AssignedAt is { } assigned) events.Add((assigned, "assigned", attempt, attempt.Choice));
            if (attempt.StartedAt is { } started) events.Add((started, "started", attempt, null));
            if (attempt.AwaySince is { } away) events.Add((away, "worker away", attempt, "the task waits for it"));
            if (attempt.EndedAt is { } ended)
                events.Add((ended, OutcomeOf(attempt), attempt, attempt.Problem?.Message));
            if (attempt.IsLate == true) events.Add((attempt.EndedAt ?? task.FinishedAt ?? attempt.AssignedAt!.Value, "late result, not applied", attempt, null));
        }

        foreach (var step in task.Steps ?? [])
        {
            var attempt = task.Attempts.LastOrDefault(attempt => attempt.AssignedAt <= step.StartedAt);
            var took = step.EndedAt is { } end ? Format.Duration((end - step.StartedAt!.Value).TotalMilliseconds) : "not ended";
            var member = step.Member is null ? "" : $"{step.Member}: ";
            if (TaskStep.IsRefusal(step.Name)) events.Add((step.StartedAt!.Value, step.Name, attempt, "the task may not use this"));
            else if (TaskStep.FindWarningCode(step.Name) is { } warning) events.Add((step.StartedAt!.Value, "warning", attempt, $"{step.What} ({warning})"));
            else if (TaskStep.IsUndo(step.Name)) events.Add((step.StartedAt!.Value, step.Name, attempt, step.What));
            else if (TaskStep.IsUntrusted(step.Name)) events.Add((step.StartedAt!.Value, "marked", attempt, step.What));
            else if (step.IsFailed == true) events.Add((step.StartedAt!.Value, $"{member}{step.What} failed", attempt, $"{took}, see --steps"));
            else if (step.Usage is null) events.Add((step.StartedAt!.Value, $"{member}used {step.What}", attempt, took));
            else events.Add((step.StartedAt!.Value, $"{member}asked {step.What}", attempt, $"{took}, {UsageOf(step.Usage)}"));
        }

        // Only the beginning and end of sub-tasks are shown here. Each has its own timeline.
        foreach (var other in asked)
        {
            events.Add((other.SubmittedAt!.Value, $"asked for {other.Capability}", other.Attempts.LastOrDefault(), other.FinishedAt is { } end
                ? $"{TaskOutput.StateOf(other)} after {Format.Duration((end - other.SubmittedAt.Value).TotalMilliseconds)}, see task {other.Id}"
                : $"{TaskOutput.StateOf(other)}, see task {other.Id}"));
        }


        // Only the time of day is shown, so a time in a hundred years would look like one of today.
        if (task.RetryAt is { } retry && SignalRules.EndOfWait(retry, DateTimeOffset.UtcNow) is not null)
            events.Add((retry, task.AsleepSince is null ? "next attempt" : "wakes", null, WaitingReason.OfSleep(task)));
        if (task.FinishedAt is { } finished && task.Attempts.LastOrDefault()?.EndedAt != finished) events.Add((finished, Format.Word(task.State), null, task.Problem?.Message));
        return events.OrderBy(one => one.At).Select(one => new[]
        {
            $"{one.At.ToLocalTime():HH:mm:ss.fff}",
            one.What,
            one.Attempt?.AgentId,
            Format.NodeOf(one.Attempt?.Node, cluster),
            $"{one.Attempt?.Epoch}",
            one.Why,
        });
    }
}
