using System.CommandLine;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Workers;

namespace AgentNet.Cli.Commands;

internal static class WorkersCommand
{
    public static CliCommand Create()
    {
        var name = new Argument<string?>("NAME") { Description = "Only this worker", Arity = ArgumentArity.ZeroOrOne };
        var command = new CliCommand("workers", "Lists the workers whose programs the nodes start, and why the programs have ended", "agentnet workers")
        {
            name,
            CreateLogs(),
            CreateVerb("restart", "Starts the programs of a worker again, each after its running tasks", hasForce: true),
            CreateVerb("pause", "Ends the programs of a worker after their running tasks, and starts none until it is resumed", hasForce: true),
            CreateVerb("resume", "Starts the programs of a paused worker", hasForce: false),
        };
        command.SetAction(async context =>
        {
            if (context.Get(name) is not null)
            {
                var worker = await context.GetAsync<HostedWorkerResource>($"/v1/workers/{context.GetId(name!)}");
                context.Print(worker, () => Write(context, [worker]));
                return ExitCode.Done;
            }

            var all = await context.GetAsync<HostedWorkersResource>("/v1/workers");
            context.Print(all, () => Write(context, all.Workers));
            return LogsCommand.TellOfSilent(context, all.SilentNodes);
        });
        return command;
    }

    private static CliCommand CreateLogs()
    {
        var name = new Argument<string>("NAME") { Description = "The worker" };
        var command = new CliCommand("logs", "Shows what the program of a worker has printed, on all nodes", "agentnet workers logs countdown --follow") { name };
        LogsCommand.Follow(command, context => $"/v1/workers/{context.GetId(name)}/logs");
        return command;
    }

    private static CliCommand CreateVerb(string verb, string description, bool hasForce)
    {
        var name = new Argument<string>("NAME") { Description = "The worker" };
        var force = new Option<bool>("--force") { Description = "End the programs at once. Their tasks begin again, at no cost in retries" };
        var command = new CliCommand(verb, description, $"agentnet workers {verb} countdown") { name };
        if (hasForce) command.Add(force);
        command.SetAction(async context =>
        {
            var query = hasForce && context.Get(force) ? "?force=true" : "";
            var worker = await context.PostAsync<HostedWorkerResource>($"/v1/workers/{context.GetId(name)}/{verb}{query}");
            context.Print(worker, () =>
            {
                Write(context, [worker]);
                if (worker.Paused) context.Tell($"Its tasks wait until you run: agentnet workers resume {worker.Name}");
            });
        });
        return command;
    }

    private static void Write(CommandContext context, IReadOnlyList<HostedWorkerResource> workers)
    {
        var areLimited = workers.Any(worker => worker.Instances.Any(instance => instance.Limits is not null));
        context.PrintTable(
            ["WORKER", "NODE", "STATE", "TASKS", Column.Optional("PROCESSOR"), Column.Optional("MEMORY"), .. areLimited ? [Column.Optional("LIMITS")] : Array.Empty<Column>(), "LAST END"],
            workers.SelectMany(worker => worker.Instances.Count == 0 ? [ToRow(worker.Name, null)] : worker.Instances.Select(instance => ToRow(worker.Name, instance))));

        string?[] ToRow(string worker, WorkerInstanceResource? instance)
        {
            // Only Linux and container engines tell what a program uses.
            var isMeasured = instance?.MemoryBytes > 0;
            return
            [
                worker, instance?.Node, instance is null ? "waits for a node" : instance.Activity ?? Format.Word(instance.State), $"{instance?.Tasks}",
                isMeasured ? Format.Duration(instance!.ProcessorMs) : "", isMeasured ? Format.Size(instance!.MemoryBytes) : "",
                .. areLimited ? [instance?.Limits] : Array.Empty<string?>(), instance?.LastEnd,
            ];
        }
    }
}
