using System.CommandLine;
using AgentNet.AI.Evaluation.Replays;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Gateway.Tasks;
using Spectre.Console;

namespace AgentNet.Cli.Commands.Replays;

internal static class ReplayCommand
{
    private const string Model = "Model";
    private const string Instructions = "Instructions";
    private const string Build = "Build";
    private const string Strategy = "Strategy";

    private static readonly string[] Changes = [Model, Instructions, Build, Strategy];

    public static CliCommand Create()
    {
        var id = new Argument<string>("id") { Arity = ArgumentArity.ZeroOrOne, Description = "An earlier replay to show again, by its id or a unique prefix" };
        var capability = new Option<string?>("--capability") { HelpName = "NAME", Description = "The capability whose completed tasks are replayed" };
        var since = new Option<string?>("--since") { HelpName = "TIME", Description = "The age of the oldest task. The default is 7d" };
        var limit = new Option<int?>("--limit")
        {
            HelpName = "N",
            Description = "How many tasks, the newest first. The default is 100, and 10000 for a strategy",
            CustomParser = Number.Between(1, BalancingComparer.MaxTasks),
        };
        var set = new Option<string[]>("--set")
        {
            HelpName = "NAME=VALUE",
            Description = "What to change: Model=NAME, Instructions=TEXT or @FILE, Build=current; may be repeated. Strategy=NAME simulates balancing",
        };
        var budget = BudgetOption.Create("");
        budget.Description = "The limit of the whole replay: tokens=500000 or cost=2, and also minutes=10; may be repeated";
        var html = new Option<string?>("--html") { HelpName = "FILE", Description = "Writes a page with the differences" };
        var command = new CliCommand(
            "replay",
            "Asks another model, or with other instructions, what stored tasks have asked, and compares the answers. No tool runs",
            "agentnet replay --capability support --since 7d --set Model=small --budget cost=2")
        {
            id, capability, since, limit, set, budget, html,
        };
        command.SetAction(async context =>
        {
            var changes = ReadChanges(context.Get(set) ?? []);
            if (context.Get(id) is not null)
            {
                if (((Option[])[capability, since, limit, set, budget]).FirstOrDefault(option => context.Typed.GetResult(option) is not null) is { } extra)
                    throw Invalid($"{extra.Name} is for a new replay. Leave out either that or the id.");
                return await TaskPrefix.RunAsync(context, id, change: null, found => ShowAsync(context, found, context.Get(html)));
            }

            var name = context.Get(capability) ?? throw Invalid("Name the tasks to replay, as in: --capability support");
            if (changes.TryGetValue(Strategy, out var strategy))
            {
                if (changes.Count > 1 || context.Get(budget) is [_, ..] || context.Get(html) is not null)
                    throw Invalid("A strategy is only simulated, without a model. Leave out other changes, --budget and --html.");

                var comparison = await context.GetAsync<BalancingComparison>(
                    "/v1/balancing/simulation",
                    [("capability", name), ("strategy", strategy), ("since", context.Get(since)), ("limit", context.Get(limit)?.ToString())]);
                context.Print(comparison, () => BalancingTable.Print(context, comparison));
                return ExitCode.Done;
            }

            var body = new
            {
                Capability = name,
                Budget = BudgetOption.Read(context.Get(budget)),
                Since = context.Get(since),
                Limit = context.Get(limit),
                Model = changes.GetValueOrDefault(Model),
                Instructions = changes.GetValueOrDefault(Instructions),
                CurrentBuild = changes.ContainsKey(Build),
            };
            var started = await context.PostOnceAsync<ReplayReport>("/v1/replays", body);
            if (!context.WantsJson) context.Tell($"Replaying {ReplayTable.CountOf(started.Tasks.Count)} as {started.Id}. No tool runs.");
            return await ShowAsync(context, started.Id, context.Get(html));
        });
        return command;
    }

    private static AgentNetException Invalid(string message) => new("invalid-input", message);

    private static Dictionary<string, string> ReadChanges(string[] typed)
    {
        var changes = new Dictionary<string, string>();
        foreach (var change in typed)
        {
            if (change.Split('=', 2) is not [var key, { Length: > 0 } value]
                || Changes.FirstOrDefault(known => known.Equals(key, StringComparison.OrdinalIgnoreCase)) is not { } name)
            {
                throw Invalid($"'{change}' is not a change. Write NAME=VALUE, with one of these names: {string.Join(", ", Changes)}.");
            }

            if (name == Build && value != "current") throw Invalid($"Build is '{value}'. Only the running build can answer: use Build=current.");
            if (!changes.TryAdd(name, name == Instructions && value is ['@', .. var file] ? File.ReadAllText(file) : value))
                throw Invalid($"{name} is set twice. Start one replay for each value.");
        }

        return changes;
    }

    private static async Task<int> ShowAsync(CommandContext context, string id, string? page)
    {
        var report = await context.GetAsync<ReplayReport>($"/v1/replays/{id}");
        if (!report.HasEnded)
        {
            await (context.IsWatched ? context.Error.Status().StartAsync("Replaying", status => WaitAsync(context, id, status)) : WaitAsync(context, id, null));
            report = await context.GetAsync<ReplayReport>($"/v1/replays/{id}");
        }

        if (report.Problem is { } problem && report.Tasks.All(task => task.Outcome == ReplayOutcome.NotRun))
            throw new CommandException(ExitCode.Refused, problem.Code, problem.Message);

        var differs = report.Tasks.Any(task => task.Outcome is ReplayOutcome.Changed or ReplayOutcome.UnrecordedCall or ReplayOutcome.Failed);
        context.Print(report, () => ReplayTable.Print(context, report));
        if (page is not null) await File.WriteAllTextAsync(page, ReplayPage.Write(report), context.CancellationToken);
        else if (!context.WantsJson && differs) context.Tell($"Read the differences with: agentnet replay {report.Id} --html replay.html");
        return differs ? ExitCode.Failed : report.Tasks.All(task => task.Outcome == ReplayOutcome.Same) ? ExitCode.Done : ExitCode.Partial;
    }

    private static async Task WaitAsync(CommandContext context, string id, StatusContext? status)
    {
        try
        {
            while (await context.GetAsync<TaskResource>($"/v1/tasks/{id}?wait=1") is { FinishedAt: null } open)
                status?.Status(Markup.Escape($"Replaying: {open.Progress?.Message ?? "waiting to start"}"));
        }
        catch (OperationCanceledException)
        {
            var advice = $"The replay continues. See it with `agentnet replay {id}`, or stop it with `agentnet task {id} --cancel`.";
            throw new CommandException(ExitCode.Interrupted, "interrupted", advice);
        }
    }
}
