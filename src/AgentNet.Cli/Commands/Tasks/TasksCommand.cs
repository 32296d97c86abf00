using System.CommandLine;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Tasks;
using AgentNet.Tasks;

namespace AgentNet.Cli.Commands.Tasks;

internal static class TasksCommand
{
    private const int MaxNoteLength = 160;
    private const int MaxPages = 50;

    public static CliCommand Create()
    {
        var filters = new TaskFilters("running,failed");
        var limit = new Option<int?>("--limit") { HelpName = "N", Description = "How many to show, up to 1000", DefaultValueFactory = _ => 20, CustomParser = Number.Between(1, 1000) };
        var watch = new Option<bool>("--watch") { Description = "Print each event of a task, until Ctrl+C; may be combined with --run" };
        var token = new PageOption();
        var command = new CliCommand("tasks", "Lists tasks, the newest first", "agentnet tasks --state failed,timed-out") { filters.All, limit, token, watch };
        command.Validators.Add(typed =>
        {
            if (typed.GetValue(watch) && filters.All.Any(filter => filter != filters.Run && typed.GetResult(filter) is { Implicit: false }))
                typed.AddError("--watch shows the events of all tasks. Use it alone, or with --run.");
        });
        command.SetAction(async context =>
        {
            var run = await TaskPrefix.ExpandAsync(context, context.Get(filters.Run));
            if (context.Get(watch))
            {
                await TaskWatch.RunAsync(context, run);
                return;
            }

            var chosen = Array.ConvertAll(filters.Read(context), filter => filter.Name == "run" ? (filter.Name, run) : filter);
            var page = await FindAsync(context, chosen, context.Get(limit)!.Value, context.Get(token));
            Column[] input = page.Tasks.Any(task => task.Title is not null) ? [Column.Optional("INPUT")] : [];
            context.Print(page, () => context.PrintTable(
                ["ID", "STATE", "CAPABILITY", Column.Optional("SUBMITTED"), .. input, "NOTE"], page.Tasks.Select(task => ToRow(task, input.Length > 0))));
            if (context.IsWatched) PageOption.SuggestNext(context, page.NextPageToken);
        });
        return command;
    }

    /// <summary>The node filters by the states of the API. A table also takes the names that it shows, and may need several pages for them.</summary>
    private static async Task<TaskPageResource> FindAsync(CommandContext context, (string Name, string? Value)[] filters, int limit, string? token)
    {
        var words = (Array.Find(filters, filter => filter.Name == "state").Value ?? "").Split(',', StringSplitOptions.TrimEntries);
        var hasNames = !context.WantsJson && words.Any(word => TaskStateName.FindOpenStates(word) is not []);
        if (hasNames)
        {
            var states = words.SelectMany(word => TaskStateName.FindOpenStates(word).Select(state => Format.Word(state)).DefaultIfEmpty(word));
            filters = [.. filters.Where(filter => filter.Name != "state"), ("state", string.Join(',', states.Distinct()))];
            if (words is [TaskStateName.Held]) filters = [.. filters.Where(filter => filter.Name != "held"), ("held", "true")];
        }

        var found = new List<TaskResource>();
        for (var pages = 1; ; pages++)
        {
            var page = await context.GetAsync<TaskPageResource>("/v1/tasks", [("pageSize", $"{limit - found.Count}"), ("pageToken", token), .. filters]);
            if (!hasNames) return page;

            found.AddRange(page.Tasks.Where(task => words.Contains(TaskOutput.StateOf(task)) || words.Contains(Format.Word(task.State))));
            token = page.NextPageToken;
            if (token is null || found.Count == limit || pages == MaxPages) return new TaskPageResource(found, token);
        }
    }

    private static string?[] ToRow(TaskResource task, bool hasInput)
    {
        var note = task.Problem?.Message ?? WaitingReason.OfSleep(task) ?? (task.FinishedAt is null ? task.Progress?.Message : null) ?? "";
        if (task.RetriedAs is { } retry) note = $"retried as {retry}. {note}";
        if (note.Length > MaxNoteLength) note = note[..MaxNoteLength] + "...";
        string?[] input = hasInput ? [task.Title] : [];
        return [task.Id, TaskOutput.StateOf(task), task.Capability, Format.Time(task.SubmittedAt), .. input, note];
    }
}
