using System.CommandLine;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Messaging;
using AgentNet.Gateway.Signals;
using AgentNet.Signals;
using Microsoft.AspNetCore.WebUtilities;

namespace AgentNet.Cli.Commands;

/// <summary>Sends signals to tasks that wait for them, and lists what is kept and what waits.</summary>
internal static class SignalCommand
{
    public static CliCommand Create()
    {
        var name = new Argument<string>("NAME") { Description = "What has happened, such as payment" };
        var key = new Argument<string>("KEY") { Description = "What it concerns, such as the number of an order; any text" };
        var input = JsonInput.CreateArgument();
        var all = new Option<bool>("--all") { Description = "Wake all tasks that wait for it, and not only one" };
        var keep = new Option<string?>("--keep") { HelpName = "TIME", Description = "How long tasks can still begin to wait for it, such as 2d (default 7d)" };
        var id = new Option<string?>("--id") { HelpName = "ID", Description = "The signal's id; sending it again under the same id has no effect" };
        var command = new CliCommand("signal", "Sends a signal, which wakes a task that waits for it", "agentnet signal payment 17 amount=80") { name, key, input, all, keep, id };
        command.SetAction(async context =>
        {
            var content = await JsonInput.ReadAsync(context.Get(input), () => Task.FromResult(""));
            var path = QueryHelpers.AddQueryString($"/v1/signals/{context.GetId(name)}/{context.GetId(key)}", new Dictionary<string, string?>
            {
                // With an id, the request can be repeated when a node dies.
                ["id"] = context.Get(id) ?? Guid.CreateVersion7().ToString("n"),
                ["forAll"] = context.Get(all) ? "true" : null,
                ["keepFor"] = context.Get(keep),
            });
            var sent = await context.PostAsync<SentSignal>(path, content);
            context.Print(sent, sent.Existing ? "Sent before. It is not sent again." : Explain(sent));
        });
        return command;
    }

    public static CliCommand CreateList()
    {
        var command = new CliCommand("signals", "Lists the signals that are kept, and the tasks that wait for others", "agentnet signals") { CreateDelete() };
        command.SetAction(async context =>
        {
            var kept = await context.GetAsync<SignalPageResource>("/v1/signals");
            var waiting = await context.GetAsync<WaitingTaskPageResource>("/v1/signals/waiting");
            context.Print(new { kept.Signals, waiting.Tasks }, () =>
            {
                if (kept.Signals.Count == 0) context.Out.WriteLine("No signal is kept.");
                else context.PrintTable(["KEPT", "FOR", "SENT", "UNTIL", Column.Optional("ID")], kept.Signals.Select(signal => new[]
                {
                    signal.Signal, signal.ForAll ? "all" : "one", Format.Time(signal.SentAt), Format.Time(signal.KeptUntil), signal.Id,
                }));
                context.Out.WriteLine();
                if (waiting.Tasks.Count == 0) context.Out.WriteLine("No task waits for a signal.");
                else context.PrintTable(["AWAITED", "TASK", "CAPABILITY", "UNTIL"], waiting.Tasks.Select(task => new[]
                {
                    string.Join(", ", task.Signals), task.TaskId, task.Capability, Format.Time(task.Until),
                }));
            });
            if (kept.NextPageToken is not null || waiting.NextPageToken is not null) context.Tell("There are more. GET /v1/signals and /v1/signals/waiting return all pages.");
        });
        return command;
    }

    private static CliCommand CreateDelete()
    {
        var id = new Argument<string>("ID") { Description = "The id of a kept signal, as `agentnet signals` lists it" };
        var command = new CliCommand("delete", "Deletes a signal that is kept", "agentnet signals delete order-17-paid") { id };
        command.SetAction(async context => context.Print(await context.SendAsync<DeletedResource>(HttpMethod.Delete, $"/v1/signals/{context.GetId(id)}"), "Deleted."));
        return command;
    }

    private static string Explain(SentSignal sent) => sent.Starts is { } started ? $"Starts {string.Join(", ", started)}. {ExplainWaits(sent)}" : ExplainWaits(sent);

    private static string ExplainWaits(SentSignal sent) => (sent.Wakes, sent.KeptUntil) switch
    {
        (0, { } until) => $"No task waits for it yet. It is kept until {Format.Time(until)}.",
        (var count, null) => $"Wakes {Count(count)}.",
        (var count, { } until) => $"Wakes {Count(count)}, and those that begin to wait for it until {Format.Time(until)}.",
    };

    private static string Count(int tasks) => tasks == 1 ? "1 task" : $"{tasks} tasks";
}
